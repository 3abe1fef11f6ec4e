import { createHash } from 'node:crypto';
import type { FastifyReply } from 'fastify';
import { z } from 'zod';
import { deviceScopeQuerySchema, deviceScopeSummarySchema } from '../../../contracts/api/device-scope.ts';
import {
  deviceActivityQuerySchema,
  deviceActivitySchema,
  deviceClockSchema,
  deviceIdSchema,
  deviceSchema,
  devicesQuerySchema,
  deviceListResponseSchema,
  mapDevicesQuerySchema,
  mapDevicesSchema,
  readingsQuerySchema,
  readingsResponseSchema,
  deviceRejectionsSchema,
  type Device,
  type MapDevice,
} from '../../../contracts/api/devices.ts';
import { maintenancePeriodsQuerySchema, maintenancePeriodsSchema } from '../../../contracts/api/maintenance.ts';
import { listMaintenancePeriods } from '../../../control/fleet/devices/maintenance-periods.ts';
import { loadDeviceRejectionStats } from '../../../control/fleet/devices/device-rejections.ts';
import {
  loadDeviceDetails,
  type VersionedDevice,
  type DeviceDetailStores,
} from '../../../control/fleet/devices/load-device-details.ts';
import { loadDeviceClockStatus } from '../../../control/fleet/devices/device-clock.ts';
import { loadRecentDevicePeaks } from '../../../control/fleet/devices/load-activity.ts';
import { loadSeries } from '../../../control/fleet/devices/load-series.ts';
import { listMapDevices, searchDevices } from '../../../control/fleet/devices/search-devices.ts';
import { summariseDeviceScope } from '../../../control/fleet/devices/summarise-scope.ts';
import type { Outcome } from '../../../control/outcome.ts';
import type { OperationRouter } from '../http/operation.ts';
import { setVersionEtag } from '../http/versions.ts';

const TAG = 'Devices';
/** A leading `~` addresses a device whose id is also the name of a route, such as `map`. */
export const deviceIdParamsSchema = z.object({
  id: z
    .string()
    .overwrite((segment) => segment.replace(/^~/, ''))
    .check(...(deviceIdSchema.def.checks ?? [])),
});

export function addDeviceRoutes(operations: OperationRouter, stores: DeviceDetailStores): void {
  const common = { method: 'GET', tag: TAG, needs: 'viewer', scope: 'zone' } as const;

  operations.addShared({
    ...common,
    path: '/v1/devices',
    summary: 'List devices, those with problems first',
    query: devicesQuerySchema,
    reply: deviceListResponseSchema,
    handle: async ({ actor }, { query }) => await searchDevices(stores, actor, query),
  });

  operations.addShared({
    ...common,
    path: '/v1/devices/map',
    summary: 'List the position and state of all devices',
    query: mapDevicesQuerySchema,
    reply: mapDevicesSchema,
    etag: ({ items, next }) => mapEtag(items, next),
    handle: async ({ actor }, { query }) => {
      const page = await listMapDevices(stores, actor, query);
      if (!page.ok) return page;

      return { ok: true, value: { items: [...page.value.items], next: page.value.next } };
    },
  });

  operations.addShared({
    ...common,
    path: '/v1/devices/activity',
    summary: 'Get recent peak values of devices, for sparklines',
    query: deviceActivityQuerySchema,
    reply: deviceActivitySchema,
    handle: async ({ actor }, { query }) => {
      return { ok: true, value: { items: [...(await loadRecentDevicePeaks(stores, actor, query.device))] } };
    },
  });

  operations.add({
    ...common,
    path: '/v1/device-scope',
    summary: 'Count the devices that a scope selects, and list their metrics and tags',
    query: deviceScopeQuerySchema,
    reply: deviceScopeSummarySchema,
    handle: async ({ actor }, { query }) => ({ ok: true, value: await summariseDeviceScope(stores, actor, query) }),
  });

  operations.add({
    ...common,
    path: '/v1/devices/:id',
    summary: 'Get a device with its keys, metrics and rules',
    params: deviceIdParamsSchema,
    reply: deviceSchema,
    handle: async ({ actor }, { params: { id }, reply }) =>
      withDeviceEtag(reply, await loadDeviceDetails(stores, actor, id)),
  });

  operations.add({
    ...common,
    path: '/v1/devices/:id/readings',
    summary: 'Get readings of a device, downsampled to fit the time range',
    params: deviceIdParamsSchema,
    query: readingsQuerySchema,
    reply: readingsResponseSchema,
    handle: async ({ actor }, { params: { id }, query }) => await loadSeries(stores, actor, id, query),
  });

  operations.add({
    ...common,
    path: '/v1/devices/:id/clock',
    summary: 'Get the clock offset of a device',
    params: deviceIdParamsSchema,
    reply: deviceClockSchema,
    handle: async ({ actor }, { params: { id } }) => await loadDeviceClockStatus(stores, actor, id),
  });

  operations.add({
    ...common,
    path: '/v1/devices/:id/refusals',
    summary: 'List the recently rejected messages of a device',
    params: deviceIdParamsSchema,
    reply: deviceRejectionsSchema,
    handle: async ({ actor }, { params: { id } }) => await loadDeviceRejectionStats(stores, actor, id),
  });

  operations.add({
    ...common,
    path: '/v1/maintenance-periods',
    summary: 'List past and current maintenance periods of devices, newest first',
    query: maintenancePeriodsQuerySchema,
    reply: maintenancePeriodsSchema,
    handle: async ({ actor }, { query }) => {
      const page = await listMaintenancePeriods(stores, actor, query);
      return page.ok ? { ok: true, value: { items: [...page.value.items], next: page.value.next } } : page;
    },
  });
}

export function withDeviceEtag(reply: FastifyReply, described: Outcome<VersionedDevice>): Outcome<Device> {
  if (!described.ok) return described;
  setVersionEtag(reply, described.value.version);
  return { ok: true, value: described.value.device };
}

/**
 * Weak ETag that ignores the last-seen time of online devices, which changes constantly and is not shown on the map.
 */
function mapEtag(devices: readonly MapDevice[], next: string | null): string {
  const shown = devices.map((device) => (device.state === 'online' ? { ...device, heard_at: null } : device));
  return `W/"${createHash('sha256')
    .update(JSON.stringify([shown, next]))
    .digest('base64url')
    .slice(0, 22)}"`;
}
