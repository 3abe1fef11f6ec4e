import { z } from 'zod';
import { capStatusSchema, endReasonSchema, severitySchema } from '../../core/alerts/alert.ts';
import { formulaResultSchema } from '../../core/alerts/formula-result.ts';
import { createZonedCalendar } from '../../core/time/zoned-calendar.ts';
import { alertStateSchema, excursionSchema } from './alerts.ts';
import { calibrationSchema } from './calibrations.ts';
import { repeatableQueryParam, singleLineSchema, timestampSchema } from './common.ts';
import { deviceIdSchema } from './devices.ts';
import { maintenanceSchema } from './maintenance.ts';
import { displayUnitField, labelsSchema } from './metrics.ts';
import { voidSchema } from './voids.ts';
import { erasedDeviceSchema } from './erasure.ts';

/** Records: `/v1/readings/export` and `/v1/readings/report`. */

export const MAX_EXPORT_DEVICES = 2000;
export const MAX_REPORT_DEVICES = 100;
export const MAX_REPORT_DAYS = 366;
const MAX_METRICS = 64;

export const timeZoneNameSchema = z
  .string()
  .max(64)
  .refine((name) => createZonedCalendar(name) !== undefined, 'is not the name of a time zone, such as Europe/Budapest');
const timeZoneSchema = timeZoneNameSchema.default('UTC');

const dateSchema = z.iso.date().refine((date) => date >= '1972', 'must be in 1972 or later');
export const boundSchema = z.union([dateSchema, timestampSchema], {
  error: ({ input }) =>
    input === undefined ? 'is missing' : 'must be a date such as 2026-11-22, or a time such as 2026-11-22T10:00:00Z',
});
const metricsSchema = repeatableQueryParam(z.string().max(64), MAX_METRICS).optional();
const zoneSchema = z.string().min(1).max(64).optional();

export const readingsExportSchema = z.strictObject({
  /** Defaults to all devices, including retired ones. */
  device: repeatableQueryParam(deviceIdSchema, MAX_EXPORT_DEVICES).optional(),
  /** Only the devices that are now in the site or zone with this id. */
  zone: zoneSchema,
  /** Defaults to all metrics. */
  metric: metricsSchema,
  /** A time, or the first day in `time_zone`. */
  from: boundSchema,
  /** A time (exclusive), or the last day in `time_zone` (inclusive). Defaults to now. */
  to: boundSchema.optional(),
  time_zone: timeZoneSchema,
  /** `semicolon` also writes decimal commas, for spreadsheets in regions that use them. */
  separator: z.enum(['comma', 'semicolon']).default('comma'),
});
export type ReadingsExportQuery = z.output<typeof readingsExportSchema>;

export const downloadLinkSchema = z.object({
  /** Path that downloads the export once, without an `Authorization` header. */
  url: z.string(),
  expires_at: timestampSchema,
  /** Set if the period starts before this time: older readings are past their retention period. */
  retained_from: timestampSchema.nullable(),
});

export const SEISMIC_FORMATS = ['miniseed', 'stationxml', 'quakeml'] as const;
export type SeismicFormat = (typeof SEISMIC_FORMATS)[number];
export const alertExportSchema = z.strictObject({ format: z.enum(SEISMIC_FORMATS) });
export const alertDownloadLinkSchema = downloadLinkSchema.extend({
  /** Set if the waveforms' period has not ended yet. */
  recording_until: timestampSchema.nullable(),
  /** Whether the file has only the triggered stations, because the others around the earthquake are not listed yet. */
  stations_pending: z.boolean(),
});

export const downloadQuerySchema = z.object({ ticket: z.string().max(100) });

export const reportQuerySchema = z.strictObject({
  /** Required without `zone`. */
  device: repeatableQueryParam(deviceIdSchema, MAX_REPORT_DEVICES).optional(),
  /** Only the devices that are now in the site or zone with this id, except those retired before the period. */
  zone: zoneSchema,
  /** Defaults to all numeric metrics. A device that has none of them is listed without metrics. */
  metric: metricsSchema,
  /** First and last day in `time_zone`, both inclusive. */
  from: dateSchema,
  to: dateSchema,
  time_zone: timeZoneSchema,
  /** Readings this far apart have a gap between them. Defaults to three reporting intervals. */
  gap_minutes: z.coerce.number().int().min(2).max(43_200).optional(),
  /** Only the metrics that rules watch, except diagnostics such as the battery; for a device with none, temperatures. */
  watched: z.stringbool().optional(),
  /** Adds `chart` to each metric. */
  chart: z.stringbool().optional(),
});
export type ReportQuery = z.output<typeof reportQuerySchema>;

export const premisesSchema = z.object({ name: singleLineSchema(120), address: singleLineSchema(240) });
export type Premises = z.infer<typeof premisesSchema>;

export const newReviewSchema = z.strictObject({
  ...reportQuerySchema.pick({ from: true, to: true, time_zone: true }).shape,
  /** Each device's `digest` and the names of its metrics, from the report that was reviewed. */
  devices: z
    .array(
      z.strictObject({
        id: deviceIdSchema,
        metrics: z.array(z.string().max(64)).max(MAX_METRICS),
        digest: z.hash('sha256'),
      }),
    )
    .min(1)
    .max(MAX_REPORT_DEVICES),
  note: singleLineSchema(500).optional(),
});
export type NewReview = z.output<typeof newReviewSchema>;

/** All values include the calibration offset that was in force at their time. */
const summary = {
  readings: z.int(),
  min: z.number().nullable(),
  max: z.number().nullable(),
  /** Time-weighted mean: each minute's average counts until the next reading. Gaps do not count. */
  mean: z.number().nullable(),
  /** Mean kinetic temperature (ΔH/R = 10,000 K), weighted like the mean. Null unless the unit is a temperature. Not for judging an excursion: see `mkt_24h`. */
  mkt: z.number().nullable(),
  /**
   * Time outside `limits`: each minute with a reading outside them and, if its mean is outside, the time until the next
   * reading. Before `retained_from.minutes`, whole hours. Gaps do not count. Null without limits or readings.
   */
  out_of_range_s: z.number().nullable(),
};
const bandSchema = z.object({ min: z.number().nullable(), max: z.number().nullable() });

const reportDaySchema = z.object({
  date: z.iso.date(),
  /** `partial`: the day has a gap, is partly past retention, or has not ended. `expired`: it is past retention. */
  coverage: z.enum(['complete', 'partial', 'none', 'expired']),
  ...summary,
  /** Only hourly statistics remain, and the day does not start on a whole UTC hour: its bounds are up to 45 min off. */
  approximate: z.boolean(),
  /** Present if it differs from `out_of_range_s`: the figure in `digest`, which compares exempt time with the next limits. */
  digest_out_of_range_s: z.number().optional(),
});
export type ReportDay = z.infer<typeof reportDaySchema>;

/** What a void hides in the report's period, and no earlier void does. Where only hourly statistics remain, its bounds are widened to whole hours. */
const reportVoidSchema = voidSchema.omit({ device: true, metric: true, unit: true }).extend({
  readings: summary.readings,
  min: summary.min,
  max: summary.max,
  out_of_range_s: summary.out_of_range_s,
});
export type ReportVoid = z.infer<typeof reportVoidSchema>;

const reportMetricSchema = z.object({
  metric: z.string(),
  unit: z.string().nullable(),
  ...displayUnitField,
  ...summary,
  /** Whether an enabled rule can alert on the metric's values, at the time of the report. */
  watched: z.boolean(),
  /** The values that no enabled threshold rule alerts on at the time of the report; null if there is no such rule. */
  band: bandSchema.nullable(),
  /** The limits during the period, oldest first. `assumed`: no rule is on record, so the next rule's limits are used. */
  limits: z.array(bandSchema.extend({ from: timestampSchema, to: timestampSchema, assumed: z.boolean() })),
  /** When the device or its site was exempt, and no other rule set limits. A minute that one touches is never out of range. */
  exemptions: z.array(z.object({ from: timestampSchema, to: timestampSchema })).optional(),
  /** The part of `out_of_range_s` that is in none of the device's excursions. */
  out_of_range_without_alert_s: z.number(),
  /** Calibrations in force during the period, oldest first. One is `overdue` if it was used after its due date. */
  calibrations: z.array(calibrationSchema.extend({ overdue: z.boolean() })),
  /** If none was in force: one that was recorded later, and whose dates overlap the period. Its offset is not applied. */
  later_calibration: calibrationSchema.optional(),
  /** The lowest and highest value in each step from the start of the period; null without readings. */
  chart: z.object({ step_s: z.int(), ranges: z.array(z.array(z.number()).length(2).nullable()) }).optional(),
  /** The part of each calendar month that `days` covers. */
  months: z.array(z.object({ month: z.string(), ...summary })),
  /** The days in service: from the device's creation or its first reading, whichever is earlier, until it was retired. */
  days: z.array(reportDaySchema),
  /** The metric that it was merged into, or whose name it had until its unit was corrected. Its limits apply if this one has none. */
  continued_as: z.object({ metric: z.string(), after: z.enum(['merge', 'unit-correction']) }).optional(),
  /** Readings this far apart always have a gap between them. */
  gap_minutes: z.number(),
  /** Deleted readings, oldest first. The figures leave them out, and the time for which they would count is a gap. */
  voids: z.array(reportVoidSchema),
  /** Whole minutes in which no reading counts. */
  gaps: z.array(z.object({ from: timestampSchema, to: timestampSchema })),
});
export type ReportMetric = z.infer<typeof reportMetricSchema>;

export const consumptionFields = {
  consumption: z.number().nullable().describe('In `unit`. Null before the first reading, and after the last.'),
  estimated: z.boolean().describe('A gap in the readings crosses its start or end, or needed readings have expired.'),
};

const reportMeterSchema = z.object({
  metric: z.string(),
  label: z.string().optional(),
  unit: z.string().nullable(),
  ...displayUnitField,
  ...consumptionFields,
  days: z.array(z.object({ date: z.iso.date(), ...consumptionFields })),
});
export type ReportMeter = z.infer<typeof reportMeterSchema>;

const reportActionSchema = z.object({
  kind: z.enum(['acknowledged', 'released', 'cancelled', 'comment', 'cause']),
  at: timestampSchema,
  /** Username, or `token:<id>`. */
  by: z.string(),
  /** Current name of the account or token. */
  name: z.string().nullable(),
  text: z.string().nullable(),
});
export type ReportAction = z.infer<typeof reportActionSchema>;

const reportExcursionSchema = excursionSchema.extend({
  /** The last of the alerts that covered it, which also gives `headline` and `state`. */
  alert: z.string(),
  headline: z.string(),
  severity: severitySchema,
  status: capStatusSchema,
  state: alertStateSchema,
  /** When that alert was cancelled. `ended_at` is then the recovery that later readings show, if any, or the same time with `ended_by_rule_change`. */
  cancelled_at: timestampSchema.nullable(),
  /** It was cancelled because monitoring ended, as in maintenance, and not as a false alarm. */
  unmonitored: z.boolean(),
  /** Why that alert ended. Absent while it is active. */
  end_reason: endReasonSchema.optional(),
  /** Present for a formula's alert, which has no `metric`. Its `measure` is `boolean` for a condition, and otherwise `score`. */
  formula: formulaResultSchema.pick({ text: true, unit: true }).optional(),
  /** Present for a formula's alert from before release 0.7.0. Reports left those out, so the device's `digest` still does. */
  not_in_digest: z.literal(true).optional(),
  /** Present if its alert is part of an outage, or of a recurrence of three crossings or more: the id of that. */
  group: z.string().optional(),
  /** Present if it went on under other limits than `threshold`: those, in order and in `unit`. */
  later_thresholds: z.array(z.number()).optional(),
  /** Present if its metric's unit was corrected later: the name that its readings have now. */
  stored_as: z.string().optional(),
  /** Present if the excursion had ended when its readings arrived, so that nobody could react to it. */
  past: z.literal(true).optional(),
  /** For a temperature in `metrics`: the MKT of the 24 hours that include it, of which readings cover `covered_s`. */
  mkt_24h: z
    .object({ value: z.number().nullable(), from: timestampSchema, to: timestampSchema, covered_s: z.number() })
    .optional(),
  /** What people did about it, oldest first. */
  actions: z.array(reportActionSchema),
});
export type ReportExcursion = z.infer<typeof reportExcursionSchema>;

const reportDeviceSchema = z.object({
  id: z.string(),
  name: z.string().nullable(),
  site: z.string().nullable(),
  created_at: timestampSchema,
  retired_at: timestampSchema.nullable(),
  /** The period ended before the device was added, and before its first reading. */
  before_service: z.boolean(),
  metrics: z.array(reportMetricSchema),
  /** The counters among the chosen metrics, watched or not. They are not part of `digest`. */
  meters: z.array(reportMeterSchema).optional(),
  /** How often the device was checked in the period, about once a minute, and found online. Absent if never. Not part of `digest`. */
  uptime: z.object({ samples: z.int(), online: z.int() }).optional(),
  /** Only of the metrics whose names cannot spell what their sensor calls them. */
  labels: labelsSchema.optional(),
  /** Every excursion that overlaps the period, oldest first, once however many alerts covered it. */
  excursions: z.array(reportExcursionSchema),
  /** Periods in which the device raised no alerts, oldest first. */
  maintenance: z.array(maintenanceSchema),
  /** Periods in which one of the device's current rules was muted for it, oldest first. */
  mutes: z.array(z.object({ rule: z.string(), headline: z.string(), from: timestampSchema, to: timestampSchema })),
  /** Hardware replacements in the period, from the audit log, oldest first. */
  replacements: z.array(z.object({ at: timestampSchema, by: z.string() })),
  /** SHA-256 of the daily values, gaps and excursions. */
  digest: z.string(),
  /** Reviews of the same days, from the audit log, oldest first. `changed`: the figures now have another digest. */
  reviews: z.array(
    reportActionSchema
      .pick({ at: true, by: true, name: true })
      .extend({ note: z.string().nullable(), metrics: z.array(z.string()), changed: z.boolean() }),
  ),
});
export type ReportDevice = z.infer<typeof reportDeviceSchema>;

export const reportSchema = z.object({
  from: timestampSchema,
  /** End of the last day, or the time of the report if that is earlier. */
  to: timestampSchema,
  time_zone: z.string(),
  generated_at: timestampSchema,
  premises: premisesSchema.nullable(),
  /** Each is set if the period starts before it: older records of that kind are past their retention period. */
  retained_from: z.object({
    /** Before this time, statistics and gaps come from hourly values. */
    minutes: timestampSchema.nullable(),
    statistics: timestampSchema.nullable(),
    alerts: timestampSchema.nullable(),
  }),
  devices: z.array(reportDeviceSchema),
  /** The erased devices of the caller's zones, or of `zone`, that were in service during the period. */
  erased_devices: z.array(erasedDeviceSchema),
});
export type Report = z.infer<typeof reportSchema>;
