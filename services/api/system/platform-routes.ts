import { systemStatusSchema } from '../../../contracts/api/platform.ts';
import type { DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { countDevices } from '../../../control/system/count-devices.ts';
import { loadDemoRecord } from '../../../control/system/demo/demo-manifest.ts';
import { readDemoStatus, nextDemoQuakeMs } from '../../../control/system/demo/demo.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { BroadcasterAuthCheck } from './alert-access.ts';

const TAG = 'Platform';

export function addPlatformRoutes(
  operations: OperationRouter,
  stores: DeviceDetailStores,
  access: Pick<BroadcasterAuthCheck, 'needsToken'>,
): void {
  operations.add({
    method: 'GET',
    path: '/v1/platform',
    summary: 'Get device counts and platform status',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    reply: systemStatusSchema,
    handle: async ({ actor }) => {
      const [devices, needsToken, demo, installed] = await Promise.all([
        countDevices(stores, actor),
        access.needsToken(),
        readDemoStatus(stores),
        actor.role === 'admin' && actor.zones === null ? loadDemoRecord(stores.database) : undefined,
      ]);
      const now = new Date();
      const simulated = demo && {
        devices: demo.devices,
        next_quake_at: new Date(nextDemoQuakeMs(demo, now.getTime())).toISOString(),
      };
      return {
        ok: true,
        value: {
          now: now.toISOString(),
          devices,
          alerts_need_token: needsToken,
          demo: simulated ?? null,
          demo_state: installed?.state,
        },
      };
    },
  });
}
