import { demoDoorOpeningSchema, demoRemovalSchema } from '../demo.ts';
import { declareEndpoints } from '../endpoint.ts';
import { demoQuakeSchema } from '../platform.ts';

const { operator, admin } = declareEndpoints('Platform', 'global');

export const demoApi = {
  previewRemoval: admin('GET /v1/demo', 'Preview what removing the demo would delete', { reply: demoRemovalSchema }),
  remove: admin('DELETE /v1/demo', 'Remove the demo; its data is deleted in the background', {
    reply: demoRemovalSchema,
    status: 202,
  }),
  startQuake: operator('POST /v1/demo/quakes', 'Start a simulated earthquake now', {
    reply: demoQuakeSchema,
    status: 202,
  }),
  openFridgeDoor: operator('POST /v1/demo/door-openings', "Open the simulated fridge's door, which closes by itself", {
    reply: demoDoorOpeningSchema,
    status: 202,
  }),
};
