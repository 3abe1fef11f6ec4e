import { systemStatusSchema } from '../../../contracts/api/platform.ts';
import type { DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { countDevicesByState } from '../../../control/system/count-devices.ts';
import { loadDemoInstallation } from '../../../control/system/demo/demo-manifest.ts';
import { readDemoSimulatorStatus, nextDemoQuakeMs } from '../../../control/system/demo/demo.ts';
import type { OperationRouter } from '../http/operation.ts';
import type { BroadcasterAuthModeDetector } from './alert-access.ts';

const TAG = 'Platform';

export function addPlatformStatusRoutes(
  operations: OperationRouter,
  stores: DeviceDetailStores,
  access: Pick<BroadcasterAuthModeDetector, 'needsToken'>,
): void {
  operations.addShared({
    method: 'GET',
    path: '/v1/platform',
    summary: 'Get device counts and platform status',
    tag: TAG,
    needs: 'viewer',
    scope: 'zone',
    reply: systemStatusSchema,
    handle: async ({ actor }) => {
      const [devices, needsToken, demo, installed] = await Promise.all([
        countDevicesByState(stores, actor),
        access.needsToken(),
        readDemoSimulatorStatus(stores),
        actor.role === 'admin' && actor.zones === null ? loadDemoInstallation(stores.database) : undefined,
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
