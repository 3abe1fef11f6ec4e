import { demoRemovalSchema } from '../../../contracts/api/demo.ts';
import { demoQuakeSchema } from '../../../contracts/api/platform.ts';
import { startDemoQuake } from '../../../control/system/demo/demo.ts';
import { previewDemoRemoval, removeDemo } from '../../../control/system/demo/remove-demo.ts';
import type { Stores } from '../../../control/stores.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addDemoRoutes(operations: OperationRouter, stores: Stores): void {
  operations.add({
    method: 'GET',
    path: '/v1/demo',
    summary: 'Preview what removing the demo would delete',
    tag: 'Platform',
    needs: 'admin',
    scope: 'global',
    reply: demoRemovalSchema,
    handle: ({ actor }) => previewDemoRemoval(stores, actor),
  });

  operations.add({
    method: 'DELETE',
    path: '/v1/demo',
    summary: 'Remove the demo; its data is deleted in the background',
    tag: 'Platform',
    needs: 'admin',
    scope: 'global',
    reply: demoRemovalSchema,
    status: 202,
    handle: ({ actor }) => removeDemo(stores, actor),
  });

  operations.add({
    method: 'POST',
    path: '/v1/demo/quakes',
    summary: 'Start a simulated earthquake now',
    tag: 'Platform',
    needs: 'operator',
    scope: 'global',
    reply: demoQuakeSchema,
    status: 202,
    handle: async ({ actor }) => {
      const started = await startDemoQuake(stores, actor);
      return started.ok ? { ok: true, value: { begins_at: new Date(started.value).toISOString() } } : started;
    },
  });
}
