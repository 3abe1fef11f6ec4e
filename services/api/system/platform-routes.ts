import { platformApi } from '../../../contracts/api/endpoints/platform.ts';
import { nextSimulatedQuakeMs } from '../../../contracts/redis/demo.ts';
import type { SnapshotStores } from '../../../control/fleet/devices/fleet-snapshots.ts';
import { countDevicesByState } from '../../../control/system/count-devices.ts';
import { loadDemoInstallation } from '../../../control/system/demo/demo-manifest.ts';
import { readDemoSimulatorStatus } from '../../../control/system/demo/demo.ts';
import { getHealthMonitor } from '../../../control/system/health/monitor.ts';
import { toHealthResponse, toPlatformProblems, toProbeStatus } from '../../../control/system/health/present.ts';
import { successResult } from '../../../core/result.ts';
import { readAnonymousAccessReports } from '../../../platform/redis/anonymous-access.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addPlatformRoutes(operations: OperationRouter, stores: SnapshotStores): void {
  const monitor = getHealthMonitor(stores);
  operations.bind(platformApi, {
    getStatus: async ({ actor }) => {
      const [devices, exposures, demo, installed] = await Promise.all([
        countDevicesByState(stores, actor),
        readAnonymousAccessReports(stores.redis).catch(() => []),
        readDemoSimulatorStatus(stores),
        actor.role === 'admin' && actor.zones === null ? loadDemoInstallation(stores.database) : undefined,
      ]);
      const now = new Date();
      const simulated = demo && {
        devices: demo.devices,
        next_quake_at:
          demo.stations_paused === true ? null : new Date(nextSimulatedQuakeMs(demo, now.getTime())).toISOString(),
      };
      return successResult({
        now: now.toISOString(),
        devices,
        alerts_need_token: !exposures.some((each) => each.service === 'broadcaster' && each.mode === true),
        demo: simulated ?? null,
        demo_state: installed?.state,
      });
    },
    getHealth: async ({ actor, query }) => successResult(toHealthResponse(await monitor.report(actor), query.language)),
    listProblems: async ({ actor }) => successResult({ items: toPlatformProblems(await monitor.report(actor)) }),
    getProbe: async ({ actor }) => successResult(toProbeStatus(await monitor.report(actor))),
  });
}
