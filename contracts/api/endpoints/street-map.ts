import { declareEndpoints } from '../endpoint.ts';
import { streetMapResponseSchema, streetMapSchema } from '../street-map.ts';

const { viewer, admin } = declareEndpoints('Platform', 'global');
const reply = streetMapResponseSchema;

export const streetMapApi = {
  get: viewer('GET /v1/street-map', 'Get the street map of the console', { scope: 'zone', reply }),
  set: admin('PUT /v1/street-map', 'Set the street map from a raster tile template or a style URL', {
    body: streetMapSchema,
    reply,
  }),
  remove: admin('DELETE /v1/street-map', 'Return to the offline map', { reply }),
};
