import { createHash } from 'node:crypto';
import type { PageOf } from '../../../contracts/api/common.ts';
import type { MapDevice } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import type { Actor } from '../../../control/actor.ts';
import { retireDevice } from '../../../control/fleet/devices/change-device.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { loadDeviceClockStatus } from '../../../control/fleet/devices/device-clock.ts';
import { loadDeviceRejectionStats } from '../../../control/fleet/devices/device-rejections.ts';
import type { SnapshotStores } from '../../../control/fleet/devices/fleet-snapshots.ts';
import { loadRecentDevicePeaks } from '../../../control/fleet/devices/load-activity.ts';
import { loadDeviceDetails, type DeviceDetailStores } from '../../../control/fleet/devices/load-device-details.ts';
import { loadSeries } from '../../../control/fleet/devices/load-series.ts';
import { listMaintenancePeriods } from '../../../control/fleet/devices/maintenance-periods.ts';
import { listMapDevices, searchDevices } from '../../../control/fleet/devices/search-devices.ts';
import { summariseDeviceScope } from '../../../control/fleet/devices/summarise-scope.ts';
import { listTextStates } from '../../../control/fleet/readings/list-text-states.ts';
import { changeMetric } from '../../../control/fleet/metrics/change-metric.ts';
import { eraseDevice, previewErasure } from '../../../control/fleet/erasure/erase-device.ts';
import { successResult } from '../../../core/result.ts';
import type { OperationRouter } from '../http/operation.ts';
import { andThen, mapOutcome, whenProjected } from '../http/outcomes.ts';
import { setVersionEtag } from '../http/versions.ts';
import { addRequestedDevice, applyDeviceUpdate } from './device-changes.ts';
import { ingestAddressForDevices, type IngestUrls } from './ingest-address.ts';
import { listDeviceCalibrations } from '../../../control/fleet/calibrations/list-calibrations.ts';
import { recordCalibration } from '../../../control/fleet/calibrations/record-calibration.ts';

export function addDeviceRoutes(
  operations: OperationRouter,
  stores: DeviceDetailStores & SnapshotStores,
  config: IngestUrls,
): void {
  const find = (actor: Actor, id: string, corrected?: boolean) =>
    mapOutcome(loadDeviceDetails(stores, actor, id, corrected), ({ device, version }) => ({ ...device, version }));

  operations.bind(devicesApi, {
    list: ({ actor, query }) => searchDevices(stores, actor, query),
    add: ({ actor, body, once, reply }) =>
      once(async () => {
        const added = await addRequestedDevice(stores, actor, body);
        if (!added.ok) return added;
        const { id, secrets, warnings } = added.value;
        return await mapOutcome(loadDeviceDetails(stores, actor, id), ({ device, version }) => {
          setVersionEtag(reply, version);
          void reply.header('location', `/v1/devices/${encodeURIComponent(id)}`);
          return { device, ...secrets, warnings };
        });
      }),
    getIngestAddress: ({ request }) =>
      Promise.resolve(successResult(ingestAddressForDevices(request.headers.host, config))),
    listOnMap: async ({ actor, query }) => {
      const page = await listMapDevices(stores, actor, query);
      return page.ok ? { ...page, etag: mapEtag(page.value) } : page;
    },
    getActivity: async ({ actor, query }) =>
      successResult({ items: await loadRecentDevicePeaks(stores, actor, query.device) }),
    getScope: async ({ actor, query }) => successResult(await summariseDeviceScope(stores, actor, query)),
    get: ({ actor, params, query }) => find(actor, params.id, query.corrected),
    update: ({ actor, params: { id }, query, body, expectedVersion }) =>
      andThen(applyDeviceUpdate(stores, actor, id, body, expectedVersion), ({ warnings }) =>
        mapOutcome(find(actor, id, query.corrected), (device) => ({ ...device, warnings })),
      ),
    retire: ({ actor, params: { id }, query }) =>
      andThen(whenProjected(stores, retireDevice(stores, actor, id)), () => find(actor, id, query.corrected)),
    previewErasure: ({ actor, params }) => previewErasure(stores, actor, params.id),
    erase: ({ actor, params, body, once }) =>
      once(() => whenProjected(stores, eraseDevice(stores, actor, params.id, body))),
    getReadings: ({ actor, params, query }) => loadSeries(stores, actor, params.id, query),
    listTextStates: ({ actor, params, query }) => listTextStates(stores, actor, params, query),
    changeMetric: ({ actor, params, body }) => changeMetric(stores, actor, params.id, params.metric, body),
    getClock: ({ actor, params }) => loadDeviceClockStatus(stores, actor, params.id),
    listRejections: ({ actor, params }) => loadDeviceRejectionStats(stores, actor, params.id),
    listCalibrations: ({ actor, params }) => listDeviceCalibrations(stores, actor, params.id),
    calibrate: ({ actor, params, body, once }) =>
      once(() => whenProjected(stores, recordCalibration(stores, actor, params.id, body))),
    listMaintenance: ({ actor, query }) => listMaintenancePeriods(stores, actor, query),
    applyAction: ({ actor, body: { devices, ...action } }) =>
      whenProjected(stores, changeDevices(stores, actor, devices, action)),
  });
}

/**
 * Weak ETag that ignores the last-seen time of online devices, which changes constantly and is not shown on the map.
 */
function mapEtag({ items, next }: PageOf<MapDevice>): string {
  const shown = items.map((device) => (device.state === 'online' ? { ...device, heard_at: null } : device));
  return `W/"${createHash('sha256')
    .update(JSON.stringify([shown, next]))
    .digest('base64url')
    .slice(0, 22)}"`;
}
