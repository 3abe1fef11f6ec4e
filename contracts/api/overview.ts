import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { correctedField, namedRefSchema, staleSchema, timestampSchema } from './common.ts';
import { deviceStateSchema } from './devices.ts';
import { maintenanceSchema } from './maintenance.ts';
import { metricDisplayFields } from './metrics.ts';
import { lowBatterySchema, sensorProblemSchema } from './sensor-health.ts';

/** `pending`: begun, but without effect yet. */
const setupStepSchema = z.enum(['todo', 'pending', 'done']);

const setupSchema = z.object({
  /** `pending` until a device has sent a reading. Demo devices and rules do not count. */
  device: setupStepSchema,
  /** `pending` while no rule that raises alerts is enabled. The offline switch does not count. */
  rule: setupStepSchema,
  /** `pending` while no enabled route uses an enabled channel. */
  channel: setupStepSchema,
  /** `done` once a test was delivered through one of `channels`. */
  test_alert: setupStepSchema,
  /** `done` once a report is scheduled. Present if the installation monitors a cold store. */
  report: setupStepSchema.optional(),
  /** Enabled channels that an enabled route uses. */
  channels: z.array(namedRefSchema),
});
export type SetupProgress = z.infer<typeof setupSchema>;

/** `GET /v1/overview/town` */
export const townSetupSchema = z.object({
  /** The first named place, preferably one that lies in a zone. */
  town: namedRefSchema.extend({ zone: z.string().nullable() }).nullable(),
  /** `off`: no rule detects real earthquakes. `far`: no station is within 300 km of the town. `stopped`: see health. */
  stations: z.enum(['off', 'few', 'untrusted', 'far', 'stopped', 'done']),
  siren: z.enum(['todo', 'failing', 'done']),
  has_drill: z.boolean(),
});
export type TownSetup = z.infer<typeof townSetupSchema>;

export const monitorsSchema = z.enum(['sensors', 'cold-store', 'earthquakes']);
export type Monitors = z.infer<typeof monitorsSchema>;

/** Body and response of `PUT /v1/overview/monitors`. */
export const monitorsChoiceSchema = z.object({ monitors: monitorsSchema });

export const overviewSchema = z.object({
  /** Devices that stream ground motion. */
  stations: z.int(),
  /** Devices that send anything else. */
  sensors: z.int(),
  /** Devices that have not sent a reading. */
  unreported: z.int(),
  /** Mobile devices, which are also counted above. */
  mobile: z.int(),
  detects_earthquakes: z.boolean(),
  /** Present while all devices and rules are the demo's, for callers with access to all zones. */
  only_demo: z.literal(true).optional(),
  /** Present while there are stations or earthquake rules, and all of them are the demo's. */
  only_demo_network: z.literal(true).optional(),
  /** What the installation is used for. Present once an admin has chosen it. */
  monitors: monitorsSchema.optional(),
  /** Sensors that wait to be adopted. Present if there are any, for operators with access to all zones. */
  new_sensors: z.int().optional(),
  /** Null unless the caller is a global admin. */
  setup: setupSchema.nullable(),
});
export type Overview = z.infer<typeof overviewSchema>;

/** These lists are sorted by live state, so they are paged by position instead of by cursor. */
const rankedQuery = (defaultLimit: number, maxLimit: number) =>
  z.object({
    limit: z.coerce.number().int().min(1).max(maxLimit).default(defaultLimit),
    offset: z.coerce.number().int().min(0).max(1_000_000).default(0),
    /** Substring of the device's name, id, site or a tag. */
    text: z.string().max(100).optional(),
  });

const deviceFields = {
  id: z.string(),
  name: z.string().nullable(),
  state: deviceStateSchema,
  maintenance: maintenanceSchema.nullable(),
  problems: z.array(sensorProblemSchema),
  /** Omitted unless the battery is low. */
  low_battery: lowBatterySchema.optional(),
};

const groupingSchema = z.enum(['site', 'tag']).default('site');
const zoneFilterSchema = z.string().max(200).optional().describe('Id of a site or zone');

export const STATUS_HOURS = 24;

/** What a device did in an hour, the most important first: an alert of a severity, an exercise or test, and so on. */
export const hourStatusSchema = z.enum([
  'extreme',
  'severe',
  'moderate',
  'minor',
  'unknown',
  'exercise',
  'maintenance',
  'offline',
  'ok',
  'none',
]);
export type HourStatus = z.infer<typeof hourStatusSchema>;

export const sensorGroupsQuerySchema = rankedQuery(100, 100).extend({
  group_by: groupingSchema,
  zone: zoneFilterSchema,
});
export type SensorGroupsQuery = z.infer<typeof sensorGroupsQuerySchema>;

/** A device in maintenance counts only as that. One that is disabled, or has never sent a reading, is only in `devices`. */
const sensorCountsSchema = z.object({
  devices: z.int(),
  online: z.int(),
  offline: z.int(),
  maintenance: z.int(),
  /** Their active alerts. */
  alerts: z.int(),
});
export type SensorCounts = z.infer<typeof sensorCountsSchema>;

const sensorGroupSchema = sensorCountsSchema.extend({
  /** The `site` or a tag of its devices; null for those that have none. */
  name: z.string().nullable(),
  /** The worst alert of each hour, otherwise `ok`; `none` before its first device was added. */
  hours: z.array(hourStatusSchema),
});
export type SensorGroup = z.infer<typeof sensorGroupSchema>;

/** `GET /v1/overview/groups` */
export const sensorGroupsSchema = z.object({
  items: z.array(sensorGroupSchema),
  total: z.int(),
  /** The counts of all groups, with each device once. */
  all: sensorCountsSchema,
  has_tags: z.boolean(),
  /** Start of the first of the 24 `hours`. The last one is the current hour. */
  hours_from: timestampSchema,
});
export type SensorGroups = z.infer<typeof sensorGroupsSchema>;

export const sensorTilesQuerySchema = rankedQuery(48, 100).extend({
  /** Sort key among devices in the same condition, and what `group` names. */
  group_by: groupingSchema,
  zone: zoneFilterSchema,
  group: z.string().max(1000).optional().describe('Only devices with this site or tag'),
  ungrouped: z.stringbool().optional().describe('Only devices without a site, or without a tag'),
  sort: z.enum(['condition', 'name']).default('condition'),
  recent: z.stringbool().optional().describe('Accepts a reply that was made for another caller up to 4 s ago'),
  all_metrics: z.stringbool().optional().describe('Lists every metric, in a fixed order, and adds `hours`'),
  ...correctedField,
});
export type SensorTilesQuery = z.infer<typeof sensorTilesQuerySchema>;

const bucketsSchema = z.array(z.number().nullable());

const tileMetricSchema = z.object({
  name: z.string(),
  ...metricDisplayFields,
  /** Unit of `value`, `band` and `history`. */
  unit: z.string().nullable(),
  /** The unit in which the metric's rules are written, if they name one. */
  rule_unit: z.string().nullable(),
  value: z.union([z.number(), z.string(), z.boolean()]).nullable(),
  at: timestampSchema.nullable(),
  stale: staleSchema,
  today: z
    .number()
    .nullable()
    .optional()
    .describe(
      "A counter's consumption since midnight in the installation's time zone. Null without a reading since then.",
    ),
  /** The values that no enabled threshold rule alerts on; null if there is no such rule. */
  band: z.object({ min: z.number().nullable(), max: z.number().nullable() }).nullable(),
  /** Whether an enabled rule can alert on the metric's values. */
  watched: z.boolean(),
  muted_until: timestampSchema.optional().describe('Present while a rule that watches it is muted for this device'),
  /** The last 24 hours, for up to two numeric metrics per device, or eight with `all_metrics`. A bucket without readings is null. */
  history: z.object({ from: timestampSchema, step_s: z.number(), min: bucketsSchema, max: bucketsSchema }).nullable(),
});
export type TileMetric = z.infer<typeof tileMetricSchema>;

const sensorTileSchema = z.object({
  ...deviceFields,
  site: z.string().nullable(),
  tags: z.array(z.string()),
  /** The most severe active alert. Actual alerts take precedence over exercises and tests. */
  alert: z
    .object({
      id: z.string(),
      headline: z.string(),
      severity: severitySchema,
      status: capStatusSchema,
      acknowledged: z.boolean(),
    })
    .nullable(),
  /** Id of the device's last alert, if an operator cancelled it and a value is outside its band. */
  cancelled_alert: z.string().nullable(),
  /** Up to four: first those outside their band, then watched ones; battery and signal levels last. See also `all_metrics`. */
  metrics: z.array(tileMetricSchema),
  /** With `all_metrics`: the status of each hour from `hours_from` on. */
  hours: z.array(hourStatusSchema).optional(),
  metric_count: z.int(),
  /** Whether an enabled rule can alert on any of its metrics, also one that is not shown, or on its position. */
  watched: z.boolean(),
});
export type SensorTile = z.infer<typeof sensorTileSchema>;

/** `GET /v1/overview/sensors`: devices other than stations, worst first. */
export const sensorTilesSchema = z.object({
  items: z.array(sensorTileSchema),
  total: z.int(),
  hours_from: timestampSchema.optional(),
});
export type SensorTiles = z.infer<typeof sensorTilesSchema>;

export const TRACE_STEP_MS = 200;
export const TRACE_WINDOW_MS = 60_000;

export const stationTracesQuerySchema = rankedQuery(24, 50).extend({
  /** `as_of` of the previous response. Omits the buckets that have not changed since. */
  since: timestampSchema.optional(),
  online_first: z.stringbool().optional().describe('Lists offline stations after those that send data'),
});
export type StationTracesQuery = z.infer<typeof stationTracesQuerySchema>;

const stationTraceSchema = z.object({
  ...deviceFields,
  /** The vertical component, if the station has one. */
  metric: z.string(),
  unit: z.string().nullable(),
  /** Time of the newest sample, by the station's clock; null if there is no recent one. */
  newest_at: timestampSchema.nullable(),
  /** Start of the first bucket, in Unix milliseconds. */
  from_ms: z.number(),
  min: bucketsSchema,
  max: bucketsSchema,
});
export type StationTrace = z.infer<typeof stationTraceSchema>;

/** `GET /v1/overview/traces`: the last minute of ground motion, faulty and offline stations first. */
export const stationTracesSchema = z.object({
  /** The traces contain what was admitted before this time. */
  as_of: timestampSchema,
  step_ms: z.number(),
  items: z.array(stationTraceSchema),
  total: z.int(),
});
export type StationTraces = z.infer<typeof stationTracesSchema>;
