import { overviewApi } from '../../../contracts/api/endpoints/overview.ts';
import type { CoverageService } from '../../../control/fleet/coverage/coverage-service.ts';
import type { DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { WaitingSensorCounter } from '../../../control/fleet/gateways/new-sensors.ts';
import { FleetRoster } from '../../../control/fleet/overview/fleet-roster.ts';
import { loadOverview } from '../../../control/fleet/overview/load-overview.ts';
import { setMonitors } from '../../../control/fleet/overview/monitors.ts';
import { listSensorGroups } from '../../../control/fleet/overview/sensor-groups.ts';
import { SensorTileService } from '../../../control/fleet/overview/sensor-tiles.ts';
import { StationTraceService } from '../../../control/fleet/overview/station-traces.ts';
import { StatusSpanReader } from '../../../control/fleet/overview/status-hours.ts';
import { loadTownSetup } from '../../../control/fleet/overview/town-setup.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

export function addOverviewRoutes(
  operations: OperationRouter,
  given: DeviceDetailStores,
  coverage: CoverageService,
): void {
  const stores = { ...given, roster: new FleetRoster(given), spans: new StatusSpanReader(given.database) };
  const tiles = new SensorTileService(stores);
  const traces = new StationTraceService(stores);
  const waiting = new WaitingSensorCounter(stores);
  operations.bind(overviewApi, {
    getCoverage: async ({ actor }) => successResult(await coverage.find(actor)),
    getPlanBasis: async ({ actor }) => successResult(await coverage.findPlanBasis(actor)),
    get: async ({ actor }) => successResult(await loadOverview(stores, waiting, actor)),
    setMonitors: ({ actor, body }) => setMonitors(stores, actor, body.monitors),
    getTown: async () => successResult(await loadTownSetup(stores)),
    listGroups: async ({ actor, query }) => successResult(await listSensorGroups(stores, actor, query)),
    listSensors: async ({ actor, query }) => successResult(await tiles.list(actor, query)),
    listTraces: async ({ actor, query }) => successResult(await traces.list(actor, query)),
  });
}
