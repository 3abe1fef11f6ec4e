import { demoQuakeSchema } from '../../../contracts/api/platform.ts';
import { shakeDemo } from '../../../control/demo/demo.ts';
import type { Stores } from '../../../control/stores.ts';
import type { Operations } from '../http/operation.ts';

export function addDemoRoutes(operations: Operations, stores: Pick<Stores, 'redis'>): void {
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
      const shaken = await shakeDemo(stores, actor);
      return shaken.ok ? { ok: true, value: { begins_at: new Date(shaken.value).toISOString() } } : shaken;
    },
  });
}
