import { demoApi } from '../../../contracts/api/endpoints/demo.ts';
import type { Stores } from '../../../control/stores.ts';
import { openDemoFridgeDoor, startDemoQuake } from '../../../control/system/demo/demo.ts';
import { previewDemoRemoval, removeDemo } from '../../../control/system/demo/remove-demo.ts';
import type { OperationRouter } from '../http/operation.ts';
import { mapOutcome } from '../http/outcomes.ts';

export function addDemoRoutes(operations: OperationRouter, stores: Stores): void {
  operations.bind(demoApi, {
    previewRemoval: ({ actor }) => previewDemoRemoval(stores, actor),
    remove: ({ actor }) => removeDemo(stores, actor),
    startQuake: ({ actor }) =>
      mapOutcome(startDemoQuake(stores, actor), (atMs) => ({ begins_at: new Date(atMs).toISOString() })),
    openFridgeDoor: ({ actor }) =>
      mapOutcome(openDemoFridgeDoor(stores, actor), (atMs) => ({ closes_at: new Date(atMs).toISOString() })),
  });
}
