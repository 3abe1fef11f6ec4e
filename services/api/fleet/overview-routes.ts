import {
  overviewSchema,
  sensorTilesQuerySchema,
  sensorTilesSchema,
  stationTracesQuerySchema,
  stationTracesSchema,
} from '../../../contracts/api/overview.ts';
import type { DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { FleetRoster } from '../../../control/fleet/overview/fleet-roster.ts';
import { loadOverview } from '../../../control/fleet/overview/load-overview.ts';
import { SensorTileService } from '../../../control/fleet/overview/sensor-tiles.ts';
import { StationTraceService } from '../../../control/fleet/overview/station-traces.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';

const COMMON = { method: 'GET', tag: 'Devices', needs: 'viewer', scope: 'zone' } as const;

export function addOverviewRoutes(operations: OperationRouter, given: DeviceDetailStores): void {
  const stores = { ...given, roster: new FleetRoster(given) };
  const tiles = new SensorTileService(stores);
  const traces = new StationTraceService(stores);

  operations.addShared({
    ...COMMON,
    path: '/v1/overview',
    summary: 'Count stations and slow sensors, and get the state of the setup checklist',
    reply: overviewSchema,
    handle: async ({ actor }) => successResult(await loadOverview(stores, actor)),
  });

  operations.addShared({
    ...COMMON,
    path: '/v1/overview/sensors',
    summary: 'List slow sensors with latest values, allowed bands and 24 hours of history, worst first',
    query: sensorTilesQuerySchema,
    reply: sensorTilesSchema,
    handle: async ({ actor }, { query }) => successResult(await tiles.list(actor, query)),
  });

  operations.addShared({
    ...COMMON,
    path: '/v1/overview/traces',
    summary: 'Get the last minute of ground motion of each station, faulty stations first',
    query: stationTracesQuerySchema,
    reply: stationTracesSchema,
    handle: async ({ actor }, { query }) => successResult(await traces.list(actor, query)),
  });
}
