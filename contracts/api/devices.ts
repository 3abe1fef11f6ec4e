import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { TAG_PATTERN } from '../../core/detection/rules/rule-parts.ts';
import { reportIntervalSchema } from '../operations/device.ts';
import { calibrationSchema } from './calibrations.ts';
import {
  correctedField,
  singleLineSchema,
  staleSchema,
  timestampSchema,
  namedRefSchema,
  pageSchemaOf,
  pageQuerySchema,
  geoJsonPointSchema,
  repeatableQueryParam,
} from './common.ts';
import { maintenanceSchema } from './maintenance.ts';
import { metricDisplayFields, metricMergeSchema } from './metrics.ts';
import { firmwareFilterSchema, reportedStatusSchema } from './reported-status.ts';
import { lowBatterySchema, sensorHealthSchema, sensorProblemSchema } from './sensor-health.ts';

/** `/v1/devices` */

/**
 * `online`: seen within three reporting intervals, or five seconds. `late`: its readings arrive more than a minute old.
 * `silent`: offline. `disabled`: disabled by an operator.
 */
export const deviceStateSchema = z.enum(['online', 'late', 'silent', 'disabled']);
export type DeviceState = z.infer<typeof deviceStateSchema>;

/** Accepts the same ids as `parseDeviceId`. */
export const deviceIdSchema = z
  .string()
  .regex(
    /^[A-Za-z0-9][A-Za-z0-9:._-]{0,127}$/,
    'must be up to 128 letters, digits and : . _ -, starting with a letter or digit',
  );
const tagSchema = z.string().regex(TAG_PATTERN, 'must be letters, digits and _ . -, at most 64');

const deviceSummary = {
  id: z.string(),
  /** Display name; null if the device has none. */
  name: z.string().nullable(),
  state: deviceStateSchema,
  /** Last-seen time; null if the device has never sent a message. */
  heard_at: timestampSchema.nullable(),
  position: geoJsonPointSchema.nullable(),
  /** The current maintenance period; omitted if there is none. `state` still says whether the device is sending. */
  maintenance: maintenanceSchema.optional(),
};

/** Query of `GET /v1/devices/map`, which lists devices by id with only the fields that a map needs. */
export const mapDevicesQuerySchema = pageQuerySchema;
export const mapDeviceSchema = z.object(deviceSummary);
export type MapDevice = z.infer<typeof mapDeviceSchema>;
export const mapDevicesSchema = pageSchemaOf(mapDeviceSchema);

/**
 * Query of `GET /v1/devices`. Sorted by state (offline, late, online, disabled), then name. Excludes retired devices by
 * default.
 */
export const devicesQuerySchema = pageQuerySchema.extend({
  zone: z.string().optional(),
  tag: z.string().optional(),
  /** Substring of the device's name, id, site or a tag. */
  text: z.string().max(100).optional(),
  state: deviceStateSchema.optional(),
  /** Only devices not seen since this time. */
  silent_since: timestampSchema.optional(),
  retired: z.stringbool().optional(),
  /** Only devices that are, or are not, in maintenance. */
  maintenance: z.stringbool().optional(),
  ...firmwareFilterSchema.shape,
  ...correctedField,
});

export const deviceListItemSchema = z.object({
  ...deviceSummary,
  class: z.enum(['fixed', 'mobile']),
  /** Highest CAP status of alerts about this device. */
  status: capStatusSchema,
  zones: z.array(namedRefSchema),
  site: z.string().nullable(),
  /** The id of the site with that name; null if there is none, or if it is not among the caller's zones. */
  site_id: z.string().nullable(),
  tags: z.array(z.string()),
  /** How far the device clock is behind the server; negative if ahead, null if unknown. */
  behind_ms: z.number().nullable(),
  /** Error code of the latest rejection, if no message was accepted since. Explains why a sending device is offline. */
  refused: z.string().nullable(),
  /** What was wrong with that message; omitted if `refused` is null. */
  refused_detail: z.string().optional(),
  /** For a late device, the age of its readings on arrival. */
  late_by_s: z.number().nullable(),
  /** Sensor faults, and rules that keep skipping the device's readings. Omitted if there are none. */
  problems: z.array(sensorProblemSchema).optional(),
  /** Omitted unless the battery is low. */
  low_battery: lowBatterySchema.optional(),
  /** Omitted unless the device has reported a status. */
  reported_status: reportedStatusSchema.optional(),
});
export type DeviceListItem = z.infer<typeof deviceListItemSchema>;

const deviceOverviewSchema = deviceListItemSchema.extend({
  /** The newest stored reading of the device's first numeric metric, or of another if it has stopped sending that one. */
  latest: z
    .object({
      metric: z.string(),
      ...metricDisplayFields,
      value: z.number(),
      unit: z.string().nullable(),
      at: timestampSchema,
      /** Present if the device has no numeric metric and `value` is a boolean as 0 or 1. */
      boolean: z.literal(true).optional(),
    })
    .optional(),
  /** The most severe active alert about the device, if any. Actual alerts take precedence over exercises and tests. */
  alert: z
    .object({ id: z.string(), headline: z.string(), severity: severitySchema, status: capStatusSchema })
    .optional(),
});
export type DeviceOverview = z.infer<typeof deviceOverviewSchema>;

/** `counts` has the number of devices per state, applying every filter except `state`. */
export const deviceListResponseSchema = pageSchemaOf(deviceOverviewSchema).extend({
  counts: z.object({ online: z.int(), late: z.int(), silent: z.int(), disabled: z.int() }),
  /** How many of the counted devices, and of the offline ones, are in maintenance; omitted if none is. */
  in_maintenance: z.int().optional(),
  silent_in_maintenance: z.int().optional(),
  /** What the devices report to run, regardless of the filters for firmware and state; omitted if none does. */
  firmware_in_use: z.array(z.object({ board: z.string(), firmware: z.string() })).optional(),
});
export type DeviceListResponse = z.infer<typeof deviceListResponseSchema>;

/** Query of `GET /v1/devices/activity?device=a&device=b`, which returns recent peak values for sparklines. */
export const deviceActivityQuerySchema = z.object({ device: repeatableQueryParam(deviceIdSchema, 100) });
export const deviceActivitySchema = z.object({
  items: z.array(
    z.object({
      device: z.string(),
      /** The quantity in `peaks`: acceleration magnitude without gravity, or else the first numeric metric. */
      measure: z.string(),
      unit: z.string().nullable(),
      /** Start time of the first step. */
      from: timestampSchema,
      step_s: z.number(),
      /** Maximum value per step; null for a step without data. */
      peaks: z.array(z.number().nullable()),
    }),
  ),
});
export type DeviceActivity = z.infer<typeof deviceActivitySchema>['items'][number];

const validity = {
  not_before: timestampSchema.nullable(),
  not_after: timestampSchema.nullable(),
  revoked_at: timestampSchema.nullable(),
  created_at: timestampSchema,
};

/** Response of `GET /v1/devices/{id}`, sent with an `ETag`. */
export const deviceSchema = deviceListItemSchema.extend({
  altitude_m: z.number().nullable(),
  owner: z.string().nullable(),
  /** The gateway that signs for the device; absent if the device signs for itself. */
  gateway: z.string().optional(),
  created_at: timestampSchema,
  retired_at: timestampSchema.nullable(),
  /** When the hardware was last replaced; omitted if it never was. */
  replaced_at: timestampSchema.optional(),
  keys: z.array(z.object({ id: z.string(), thumbprint: z.string(), ...validity })),
  api_keys: z.array(z.object({ id: z.string(), ...validity })),
  metrics: z.array(
    z.object({
      name: z.string(),
      ...metricDisplayFields,
      unit: z.string().nullable(),
      /** Time of the metric's latest reading. */
      at: timestampSchema.nullable(),
      value: z.union([z.number(), z.string(), z.boolean()]).nullable(),
      stale: staleSchema,
      per_s: z.number().nullable(),
    }),
  ),
  /** Omitted if there are none. A merged metric is not in `metrics` until it is sent again. */
  merges: z.array(metricMergeSchema).optional(),
  /** Rules that apply to the device. */
  rules: z.array(z.object({ id: z.string(), headline: z.string() })),
  /** Uptime from 0 to 1 over the last 30 days, or since the device's first reading. */
  availability: z.number().min(0).max(1).nullable(),
  /** Set by an operator; null when it is learned. The device is offline after three intervals. */
  report_interval_s: z.number().nullable().optional(),
  learned_interval_s: z.number().nullable().optional(),
  /** SEED station code in miniSEED, StationXML and QuakeML. It never changes. */
  station_code: z.string().optional(),
  /** Sensor health; omitted before the device's first message. */
  health: sensorHealthSchema.optional(),
});
export type Device = z.infer<typeof deviceSchema>;

/**
 * Query of `GET /v1/devices/{id}/readings`. Returns up to 5,000 points per page: raw readings or rollups, depending on
 * the range.
 */
export const readingsQuerySchema = z.object({
  from: timestampSchema,
  to: timestampSchema,
  /** Metric names; defaults to all numeric and boolean metrics. */
  metric: repeatableQueryParam(z.string().max(64), 16).optional(),
  /** Returns raw readings for a range of any length, in several pages, if no metric has more than about 3,000. */
  prefer_raw: z.stringbool().optional(),
  ...correctedField,
  after: z.string().max(500).optional(),
});
export const readingsResponseSchema = z.object({
  from: timestampSchema,
  to: timestampSchema,
  /** `step` aggregates raw readings into buckets of `step_s` seconds. */
  resolution: z.enum(['raw', 'step', 'minute', 'hour']),
  step_s: z.number().nullable(),
  series: z.array(
    z.object({
      metric: z.string(),
      ...metricDisplayFields,
      unit: z.string().nullable(),
      at_ms: z
        .array(z.number())
        .describe('Milliseconds after `from`, ascending. The first bucket may start before `from`.'),
      min: z.array(z.number().nullable()),
      max: z.array(z.number().nullable()),
      mean: z.array(z.number().nullable()),
      offsets: z
        .array(calibrationSchema.pick({ offset: true, in_force_from: true, ended_at: true }))
        .optional()
        .describe('With `corrected`, the calibrations of the metric, if it has any.'),
      boolean: z
        .object({ initial: z.number().nullable().describe('The last value before `from`; null if there is none.') })
        .optional()
        .describe(
          'Marks a boolean metric. Its points are readings of 0 or 1; unless `resolution` is `raw`, only the changes.',
        ),
    }),
  ),
  next: z.string().nullable(),
});
export type ReadingsResponse = z.infer<typeof readingsResponseSchema>;

export const deviceClockSchema = z.object({
  /** How far the device clock is behind the server; null if unknown. */
  behind_ms: z.number().nullable(),
  /** Recent offset samples, oldest first. Each includes network latency and up to one second of error. */
  samples: z.array(z.object({ behind_ms: z.number(), at: timestampSchema.nullable() })),
  updated_at: timestampSchema.nullable(),
  /** Tightest clock tolerance of the quorum rules that use the device; null if there are none. */
  tolerance_ms: z.number().nullable(),
});
export type DeviceClockStatus = z.infer<typeof deviceClockSchema>;

/** Response of `GET /v1/devices/{id}/refusals`: rejected messages grouped by error code, newest first. */
export const deviceRejectionsSchema = z.object({
  items: z.array(
    z.object({
      code: z.string(),
      /** Error detail of the latest rejection. */
      detail: z.string(),
      count: z.int(),
      first_at: timestampSchema,
      last_at: timestampSchema,
    }),
  ),
  /** Total number of accepted messages; null if unknown. */
  accepted: z.int().nullable(),
  /** Why the device's gateway dropped or doubts values, newest first. `detail` is the latest of `count` reasons of one kind. Omitted if it reports nothing. */
  gateway_drops: z
    .array(z.object({ code: z.string(), detail: z.string(), count: z.int(), last_at: timestampSchema }))
    .optional(),
});
export type DeviceRejections = z.infer<typeof deviceRejectionsSchema>;

const described = {
  name: singleLineSchema(100).nullable().optional(),
  status: capStatusSchema.optional(),
  tags: z.array(tagSchema).max(50).optional(),
  position: geoJsonPointSchema.nullable().optional(),
  site: singleLineSchema(100).nullable().optional(),
  owner: singleLineSchema(100).nullable().optional(),
};

/** Body of `POST /v1/devices`. Supports `Idempotency-Key`. */
export const addDeviceSchema = z.strictObject({
  /** If omitted, a free id is derived from `name`. */
  id: deviceIdSchema.optional(),
  ...described,
  class: z.enum(['fixed', 'mobile']).default('fixed'),
  /** PEM or a base64url point. If omitted, the response contains an enrolment token. */
  public_key: z.string().max(1000).optional(),
  key_id: z
    .string()
    .regex(/^[A-Za-z0-9_-]{1,32}$/)
    .default('1'),
});
/** Response of `POST /v1/devices`, the only one that contains these secrets. */
export const addDeviceResponseSchema = z.object({
  device: deviceSchema,
  api_key: z.string().nullable(),
  /** `te_<secret>`, for a device that was added without a key. */
  enrolment_token: z.string().nullable(),
  enrolment_expires_at: timestampSchema.nullable(),
});

/** Response of `GET /v1/ingest-address`. */
export const ingestAddressSchema = z.object({
  url: z.string(),
  is_configured: z
    .boolean()
    .describe('False if `url` is derived from the address of the API, and so may be wrong behind a proxy.'),
});
export type IngestAddress = z.infer<typeof ingestAddressSchema>;

/** Body of `PATCH /v1/devices/{id}`, with `If-Match`. Omitted fields stay unchanged; null clears a field. */
export const updateDeviceSchema = z.strictObject({
  ...described,
  report_interval_s: reportIntervalSchema.optional(),
  disabled: z.boolean().optional(),
  /** Restores a retired device, as enabled unless `disabled` is true. */
  retired: z.literal(false).optional(),
});
export type UpdateDeviceRequest = z.input<typeof updateDeviceSchema>;

/** Response of `POST /v1/device-actions`. Devices that were already in the requested state are not listed. */
export const deviceActionResultSchema = z.object({ changed: z.array(z.string()) });
