import { z } from 'zod';
import { deviceActionSchema } from '../../operations/device-action.ts';
import { deviceScopeQuerySchema, deviceScopeSummarySchema } from '../device-scope.ts';
import {
  addDeviceResponseSchema,
  addDeviceSchema,
  deviceActionResultSchema,
  deviceActivityQuerySchema,
  deviceActivitySchema,
  deviceClockSchema,
  deviceIdSchema,
  deviceListResponseSchema,
  deviceRejectionsSchema,
  deviceSchema,
  devicesQuerySchema,
  ingestAddressSchema,
  mapDevicesQuerySchema,
  mapDevicesSchema,
  readingsQuerySchema,
  readingsResponseSchema,
  updateDeviceSchema,
} from '../devices.ts';
import { declareEndpoints, withWarnings } from '../endpoint.ts';
import { erasedDeviceSchema, erasurePreviewSchema, newErasureSchema } from '../erasure.ts';
import { maintenancePeriodsQuerySchema, maintenancePeriodsSchema } from '../maintenance.ts';
import { changedMetricSchema, metricChangeSchema } from '../metrics.ts';
import { calibrationSchema, newCalibrationSchema } from '../calibrations.ts';
import { correctedField } from '../common.ts';
import { textStatesQuerySchema, textStatesSchema } from '../text-states.ts';

/** A leading `~` addresses a device whose id is also the name of a route, such as `map`. */
export const deviceParams = z.object({
  id: z
    .string()
    .overwrite((segment) => segment.replace(/^~/, ''))
    .check(...(deviceIdSchema.def.checks ?? [])),
});
export const metricParams = deviceParams.extend({ metric: z.string().max(200) });

/** Fits the largest number of devices with the longest ids. */
const MAX_ACTION_BYTES = 1_500_000;

const { viewer, operator, admin } = declareEndpoints('Devices');
const params = deviceParams;
const device = { params, query: z.object(correctedField), reply: deviceSchema, versioned: true } as const;

export const devicesApi = {
  list: viewer('GET /v1/devices', 'List devices, those with problems first', {
    query: devicesQuerySchema,
    reply: deviceListResponseSchema,
    shared: true,
  }),
  add: operator('POST /v1/devices', 'Add a device; without a public key, the response has an enrolment token', {
    body: addDeviceSchema,
    ...withWarnings(addDeviceResponseSchema),
    status: 201,
    secret: true,
  }),
  getIngestAddress: operator('GET /v1/ingest-address', 'Get the address to which devices send readings', {
    reply: ingestAddressSchema,
  }),
  listOnMap: viewer('GET /v1/devices/map', 'List the position and state of all devices', {
    query: mapDevicesQuerySchema,
    reply: mapDevicesSchema,
    shared: true,
  }),
  getActivity: viewer('GET /v1/devices/activity', 'Get recent peak values of devices, for sparklines', {
    query: deviceActivityQuerySchema,
    reply: deviceActivitySchema,
    shared: true,
  }),
  getScope: viewer('GET /v1/device-scope', 'Count the devices that a scope selects, and list their metrics and tags', {
    query: deviceScopeQuerySchema,
    reply: deviceScopeSummarySchema,
  }),
  get: viewer('GET /v1/devices/:id', 'Get a device with its keys, metrics and rules', device),
  update: operator('PATCH /v1/devices/:id', 'Update, disable or enable a device', {
    ...device,
    body: updateDeviceSchema,
    ...withWarnings(deviceSchema),
  }),
  retire: operator(
    'DELETE /v1/devices/:id',
    'Retire a device; its history is retained, and only an erasure frees its id',
    device,
  ),
  previewErasure: admin(
    'GET /v1/devices/:id/erasure',
    'Tell what erasing a device would delete, and what prevents it',
    {
      params,
      reply: erasurePreviewSchema,
    },
  ),
  erase: admin(
    'POST /v1/devices/:id/erasure',
    'Erase a device with its data, for good; its id is free once that has finished',
    {
      params,
      body: newErasureSchema,
      reply: erasedDeviceSchema,
      status: 202,
    },
  ),
  getReadings: viewer('GET /v1/devices/:id/readings', 'Get readings of a device, downsampled to fit the time range', {
    params,
    query: readingsQuerySchema,
    reply: readingsResponseSchema,
  }),
  listTextStates: viewer(
    'GET /v1/devices/:id/metrics/:metric/states',
    'List the periods in which a metric had each text',
    {
      params: metricParams,
      query: textStatesQuerySchema,
      reply: textStatesSchema,
    },
  ),
  changeMetric: operator('PATCH /v1/devices/:id/metrics/:metric', 'Label, hide or merge a metric; its name stays', {
    params: metricParams,
    body: metricChangeSchema,
    reply: changedMetricSchema,
  }),
  getClock: viewer('GET /v1/devices/:id/clock', 'Get the clock offset of a device', {
    params,
    reply: deviceClockSchema,
  }),
  listRejections: viewer('GET /v1/devices/:id/refusals', 'List the recently rejected messages of a device', {
    params,
    reply: deviceRejectionsSchema,
  }),
  listCalibrations: viewer('GET /v1/devices/:id/calibrations', 'List the calibrations of a device, oldest first', {
    params,
    reply: z.object({ items: z.array(calibrationSchema) }),
  }),
  calibrate: operator('POST /v1/devices/:id/calibrations', 'Record a calibration; its offset is never backdated', {
    params,
    body: newCalibrationSchema,
    reply: calibrationSchema.extend({ warnings: z.array(z.string()).optional() }),
    status: 201,
  }),
  listMaintenance: viewer(
    'GET /v1/maintenance-periods',
    'List past and current maintenance periods of devices, newest first',
    { query: maintenancePeriodsQuerySchema, reply: maintenancePeriodsSchema },
  ),
  applyAction: operator(
    'POST /v1/device-actions',
    'Start or end maintenance of devices, or update, enable, disable or retire them; all or nothing',
    { body: deviceActionSchema, maxBodyBytes: MAX_ACTION_BYTES, ...withWarnings(deviceActionResultSchema) },
  ),
};
