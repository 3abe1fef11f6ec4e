import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { TAG } from '../../core/detection/rules/rule-parts.ts';
import { reportIntervalSchema } from '../operations/device.ts';
import { lineSchema, momentSchema, namedSchema, pageOf, pageQuerySchema, pointSchema, severalOf } from './parts.ts';
import { sensorHealthSchema, sensorProblemSchema } from './sensor-health.ts';

/** `/v1/devices` */

/**
 * `online`: seen within three reporting intervals, or five seconds. `late`: what comes is more than a minute old. `silent`: none of
 * these. `disabled`: an operator has switched it off.
 */
export const deviceStateSchema = z.enum(['online', 'late', 'silent', 'disabled']);
export type DeviceState = z.infer<typeof deviceStateSchema>;

/** Ids are those of `parseDeviceId`. */
export const deviceIdSchema = z.string().regex(/^[A-Za-z0-9][A-Za-z0-9:._-]{0,127}$/, 'letters, digits and : . _ -');
const tagSchema = z.string().regex(TAG, 'letters, digits and _ . -, at most 64');

const deviceSummary = {
  id: z.string(),
  /** Null for one that has no name but its id. */
  name: z.string().nullable(),
  state: deviceStateSchema,
  /** Null for one that was never heard. */
  heard_at: momentSchema.nullable(),
  position: pointSchema.nullable(),
};

/** `GET /v1/devices/map`: what a map of all of them needs, in the order of ids; with an `ETag`. */
export const mapDevicesQuerySchema = pageQuerySchema;
export const mapDeviceSchema = z.object(deviceSummary);
export type MapDevice = z.infer<typeof mapDeviceSchema>;
export const mapDevicesSchema = pageOf(mapDeviceSchema);

/** `GET /v1/devices`: silent ones first, then late, online and disabled ones, each by name. Retired ones only when asked for. */
export const devicesQuerySchema = pageQuerySchema.extend({
  zone: z.string().optional(),
  tag: z.string().optional(),
  /** Part of a name, an id or a tag. */
  text: z.string().max(100).optional(),
  state: deviceStateSchema.optional(),
  /** Those that were not heard since. */
  silent_since: momentSchema.optional(),
  retired: z.stringbool().optional(),
});

export const listedDeviceSchema = z.object({
  ...deviceSummary,
  class: z.enum(['fixed', 'mobile']),
  /** What alerts about it are at most. */
  status: capStatusSchema,
  zones: z.array(namedSchema),
  tags: z.array(z.string()),
  /** How far its clock is behind ours; negative when it is ahead, null when nobody knows. */
  behind_ms: z.number().nullable(),
  /** Code of the refusal since which nothing was accepted: why it is silent although it sends. */
  refused: z.string().nullable(),
  /** Of a late one: how old what comes from it is. */
  late_by_s: z.number().nullable(),
  /** Sensor faults, and rules that keep skipping its readings. Left out when there are none. */
  problems: z.array(sensorProblemSchema).optional(),
});
export type ListedDevice = z.infer<typeof listedDeviceSchema>;

const deviceOverviewSchema = listedDeviceSchema.extend({
  /** The newest stored reading of the device's first numeric metric, if any. */
  latest: z.object({ metric: z.string(), value: z.number(), unit: z.string().nullable(), at: momentSchema }).optional(),
  /** The most severe active alert about the device, if any. Actual alerts take precedence over exercises and tests. */
  alert: z
    .object({ id: z.string(), headline: z.string(), severity: severitySchema, status: capStatusSchema })
    .optional(),
});
export type DeviceOverview = z.infer<typeof deviceOverviewSchema>;

/** `counts` are those of all states, by the other members of the query. */
export const devicesSchema = pageOf(deviceOverviewSchema).extend({
  counts: z.object({ online: z.int(), late: z.int(), silent: z.int(), disabled: z.int() }),
});
export type Devices = z.infer<typeof devicesSchema>;

/** `GET /v1/devices/activity?device=a&device=b`: how strong each was lately, for small plots. */
export const activityQuerySchema = z.object({ device: severalOf(deviceIdSchema, 100) });
export const activitySchema = z.object({
  items: z.array(
    z.object({
      device: z.string(),
      /** What `peaks` are of: the magnitude of its acceleration without gravity, or else its first metric that is a number. */
      measure: z.string(),
      unit: z.string().nullable(),
      /** Of the first one. */
      from: momentSchema,
      step_s: z.number(),
      /** The largest in each step; null where nothing came. */
      peaks: z.array(z.number().nullable()),
    }),
  ),
});
export type Activity = z.infer<typeof activitySchema>['items'][number];

const validity = {
  not_before: momentSchema.nullable(),
  not_after: momentSchema.nullable(),
  revoked_at: momentSchema.nullable(),
  created_at: momentSchema,
};

/** `GET /v1/devices/{id}`, with an `ETag` */
export const deviceSchema = listedDeviceSchema.extend({
  altitude_m: z.number().nullable(),
  site: z.string().nullable(),
  owner: z.string().nullable(),
  created_at: momentSchema,
  retired_at: momentSchema.nullable(),
  keys: z.array(z.object({ id: z.string(), thumbprint: z.string(), ...validity })),
  api_keys: z.array(z.object({ id: z.string(), ...validity })),
  metrics: z.array(
    z.object({
      name: z.string(),
      unit: z.string().nullable(),
      /** Its newest reading. */
      at: momentSchema.nullable(),
      value: z.union([z.number(), z.string(), z.boolean()]).nullable(),
      per_s: z.number().nullable(),
    }),
  ),
  /** Rules that look at it. */
  rules: z.array(z.object({ id: z.string(), headline: z.string() })),
  /** Share of the last 30 days, or of its life, in which it was heard. */
  availability: z.number().min(0).max(1).nullable(),
  /** Set by an operator; null when it is learned. The device is offline after three intervals. */
  report_interval_s: z.number().nullable().optional(),
  learned_interval_s: z.number().nullable().optional(),
  /** Left out before its first message. */
  health: sensorHealthSchema.optional(),
});
export type Device = z.infer<typeof deviceSchema>;

/** `GET /v1/devices/{id}/readings`: at most 5,000 points a page, raw ones or those of rollups by the length asked for. */
export const readingsQuerySchema = z.object({
  from: momentSchema,
  to: momentSchema,
  /** All of its numbers unless told. */
  metric: severalOf(z.string().max(64), 16).optional(),
  after: z.string().max(500).optional(),
});
export const readingsSchema = z.object({
  from: momentSchema,
  to: momentSchema,
  /** `step`: raw readings, the smallest and the largest of each `step_s`. */
  resolution: z.enum(['raw', 'step', 'minute', 'hour']),
  step_s: z.number().nullable(),
  series: z.array(
    z.object({
      metric: z.string(),
      unit: z.string().nullable(),
      /** Milliseconds after `from`, growing. */
      at_ms: z.array(z.number()),
      min: z.array(z.number().nullable()),
      max: z.array(z.number().nullable()),
      mean: z.array(z.number().nullable()),
    }),
  ),
  next: z.string().nullable(),
});
export type Readings = z.infer<typeof readingsSchema>;

/** `GET /v1/devices/{id}/clock` */
export const clockSchema = z.object({
  /** Null when nobody knows. */
  behind_ms: z.number().nullable(),
  /** The newest samples, oldest first; each has up to a second and the way of the network in it. */
  samples: z.array(z.object({ behind_ms: z.number(), at: momentSchema.nullable() })),
  updated_at: momentSchema.nullable(),
  /** What quorums that the device votes in allow for; null when there is none. */
  tolerance_ms: z.number().nullable(),
});
export type Clock = z.infer<typeof clockSchema>;

/** `GET /v1/devices/{id}/refusals`: the newest first, one for each code. */
export const refusalsSchema = z.object({
  items: z.array(
    z.object({
      code: z.string(),
      /** Of the last one. */
      detail: z.string(),
      count: z.int(),
      first_at: momentSchema,
      last_at: momentSchema,
    }),
  ),
  /** Envelopes that were accepted in all; null when nobody knows. */
  accepted: z.int().nullable(),
});
export type Refusals = z.infer<typeof refusalsSchema>;

const described = {
  name: lineSchema(100).nullable().optional(),
  status: capStatusSchema.optional(),
  tags: z.array(tagSchema).max(50).optional(),
};

/** `POST /v1/devices`: a device with a key of its own; `Idempotency-Key` may be given. */
export const addDeviceSchema = z.strictObject({
  id: deviceIdSchema,
  ...described,
  class: z.enum(['fixed', 'mobile']).default('fixed'),
  position: pointSchema.nullable().optional(),
  site: lineSchema(100).nullable().optional(),
  owner: lineSchema(100).nullable().optional(),
  /** PEM, or the point as base64url. Without it the device can be enrolled by its token. */
  public_key: z.string().max(1000).optional(),
  key_id: z
    .string()
    .regex(/^[A-Za-z0-9_-]{1,32}$/)
    .default('1'),
});
/** Secrets are shown only here. */
export const addedDeviceSchema = z.object({
  device: deviceSchema,
  api_key: z.string().nullable(),
  /** `te_<secret>`, of a device that was added without a key. */
  enrolment_token: z.string().nullable(),
  enrolment_expires_at: momentSchema.nullable(),
});

/** `PATCH /v1/devices/{id}` with `If-Match`: what is left out stays as it is. */
export const changeDeviceSchema = z.strictObject({
  ...described,
  report_interval_s: reportIntervalSchema.optional(),
  disabled: z.boolean().optional(),
  /** Beside `disabled: false`: also one that was taken out of service for good. */
  retired: z.literal(false).optional(),
});
export type ChangeDevice = z.input<typeof changeDeviceSchema>;
