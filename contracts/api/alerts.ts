import { z } from 'zod';
import {
  capStatusSchema,
  endReasonSchema,
  evidenceSchema,
  severitySchema,
  transitionKindSchema,
} from '../../core/alerts/alert.ts';
import { formulaResultSchema } from '../../core/alerts/formula-result.ts';
import { shakingSchema, warningHistorySchema } from '../../core/seismology/shaking-schema.ts';
import {
  singleLineSchema,
  timestampSchema,
  namedRefSchema,
  pageSchemaOf,
  pageQuerySchema,
  geoJsonPointSchema,
  repeatableQueryParam,
  tokenNameField,
} from './common.ts';
import { causeFields, concernField } from './alert-causes.ts';
import { displayUnitField, labelsSchema } from './metrics.ts';
import { limitPeriodSchema } from '../../core/detection/rules/limit-fields.ts';

/** `/v1/alerts` */

export const alertStateSchema = z.enum(['active', 'cleared', 'cancelled']);

/** Query of `GET /v1/alerts`, which lists the newest alerts first. */
export const alertsQuerySchema = pageQuerySchema.extend({
  state: alertStateSchema.optional(),
  acknowledged: z.stringbool().optional(),
  /** Defaults to `Actual`, `Exercise` and `Test`. */
  status: repeatableQueryParam(capStatusSchema, 3).optional(),
  severity: repeatableQueryParam(severitySchema, 5).optional(),
  zone: z.string().optional(),
  rule: z.string().optional(),
  device: z.string().optional(),
  from: timestampSchema.optional(),
  to: timestampSchema.optional(),
  /** With `from`: also the alerts that began earlier and had not ended by then. */
  overlapping: z.stringbool().optional(),
  /** Case-insensitive search in the headline, cause, rule id, device, site and nearest place. */
  text: z.string().trim().max(100).optional(),
  /** Only the alerts of the incident with this id. */
  incident: z.uuid().optional(),
  /**
   * `incident` keeps only each incident's newest matching alert. `state`, `acknowledged`, `from` and `to` then apply to that.
   * `cause` also keeps one alert for an outage or a recurrence, which is `active` until it ends or settles.
   */
  group: z.enum(['incident', 'cause']).optional(),
});

/** Query of `GET /v1/alerts/days`, which counts the matching alerts per day. */
export const dailyAlertCountsQuerySchema = alertsQuerySchema.omit({ limit: true, after: true }).extend({
  /** IANA time zone that defines the day boundaries. */
  time_zone: z.string().max(64).default('UTC'),
});
export const dailyAlertCountsSchema = z.object({
  /** Days that have alerts, newest first. */
  items: z.array(z.object({ day: z.iso.date(), alerts: z.partialRecord(severitySchema, z.int()) })),
});
export type DailyAlertCounts = z.infer<typeof dailyAlertCountsSchema>;

/** How many stations triggered for a quorum alert, and how many were required. */
export const quorumSummarySchema = z.object({
  votes: z.int(),
  needed: z.int(),
  /** Sustained strong motion raised the alert, which needs fewer sites than the rule's quorum. */
  strong_motion: z.literal(true).optional(),
  /** Number of online stations in range, including those that triggered. */
  listening: z.int().nullable(),
  /** Maximum distance of a contributing station, in metres. */
  within_m: z.number(),
  /**
   * Seconds from the origin time (or the first trigger) to the trigger that completed the quorum. Rounded to whole
   * seconds if a station is hidden.
   */
  took_s: z.number().nullable(),
});

const warnedPlaceSchema = z.object({
  id: z.string(),
  name: z.string(),
  position: geoJsonPointSchema,
  /** True for a place that an operator defined; false for a town from the gazetteer. */
  named: z.boolean(),
  /** Expected intensity (MMI) by the current estimate, which may have fallen below III since the warning. */
  intensity: z.number(),
  /** S-wave arrival time; null until the epicentre is estimated. */
  arrives_at: timestampSchema.nullable(),
  /** In `/v1/public`: the S wave arrived over 5 s before this place was warned. Show no countdown. */
  warned_late: z.literal(true).optional(),
});
export type WarnedPlace = z.infer<typeof warnedPlaceSchema>;

/** The period in which the condition of a single-device alert held. */
export const excursionSchema = z.object({
  /**
   * What `threshold`, `value` and `peak` are: a reading in `unit`, a boolean as 0 or 1, a rate in `unit` per second, a
   * deviation score, or seconds of silence. A geofence (`position`) has none of them.
   */
  measure: z.enum(['value', 'boolean', 'rate', 'score', 'silence', 'position']),
  /** The metric that raised the alert; null for a geofence. */
  metric: z.string().nullable(),
  /** For a rule with `per_metric`, the silent probes. After the alert, those of its start and its end. */
  silent_metrics: z.array(z.string()).optional(),
  /** For an offline switch: the time of the device's last message. Present if it is offline, or was at the alert's start or end. */
  offline_since: timestampSchema.optional(),
  /** For the active alert of an offline switch: the device goes on without the values in `silent_metrics`. */
  still_reporting: z.literal(true).optional(),
  unit: z.string().nullable(),
  /** Never in a webhook's body. */
  ...displayUnitField,
  /** Of the device's metrics, if any has one. Never in a webhook's body. */
  labels: labelsSchema.optional(),
  /** The side of the threshold, or of the zone, that raised the alert; null if unknown. */
  condition: z.enum(['above', 'below', 'beyond', 'inside', 'outside']).nullable(),
  /** The threshold that was crossed, as it was when the alert was raised. */
  threshold: z.number().nullable(),
  /** For a rate, the seconds over which it is measured. Absent for a counter, whose resets are excluded. */
  window_s: z.number().optional(),
  /** For a limit on consumption, its sliding window. A rate times the window's seconds is the amount used in it. */
  per: limitPeriodSchema.optional(),
  /** The value that raised the alert; for a past alert, the most extreme one. */
  value: z.number().nullable(),
  /** When the threshold was crossed, or the device was last seen. `began_at` is later by the rule's hold time. */
  started_at: timestampSchema,
  /** Present if readings are missing before `started_at`: the time of the last one. The value crossed the threshold in that gap. */
  started_after: timestampSchema.optional(),
  /** Present if an edit of its rule, or a move to a wider one, ended the alert without a recovery under its limits. */
  ended_by_rule_change: z.literal(true).optional(),
  /** Present if the alert of a range was resolved by a value beyond the opposite limit. */
  ended_beyond_other_limit: z.literal(true).optional(),
  /** The last reading before a gap in which the value recovered. `ended_at` and `duration_s` are then upper bounds. */
  ended_after: timestampSchema.optional(),
  /** When the value recovered; null while the alert is active, and if it was cancelled without `ended_by_rule_change`. */
  ended_at: timestampSchema.nullable(),
  duration_s: z.number().nullable(),
  /** The most extreme reading or rate so far; null for other measures, and if the readings are not stored. */
  peak: z.object({ metric: z.string(), value: z.number(), at: timestampSchema }).nullable(),
});
export type Excursion = z.infer<typeof excursionSchema>;

/** The period in which a formula's result was beyond its limit. Its peak is the worst result, if detection recorded one. */
const formulaExcursionSchema = excursionSchema
  .pick({
    condition: true,
    threshold: true,
    started_at: true,
    ended_by_rule_change: true,
    ended_beyond_other_limit: true,
    ended_at: true,
    duration_s: true,
    peak: true,
  })
  .extend({
    /** The result that raised the alert. */
    raised: formulaResultSchema,
    /** The result in the newest evidence. For a resolved alert, that is the result that resolved it. */
    latest: formulaResultSchema,
  });
export type FormulaExcursion = z.infer<typeof formulaExcursionSchema>;

export const alertSchema = z.object({
  id: z.string(),
  version: z.int(),
  state: alertStateSchema,
  severity: severitySchema,
  status: capStatusSchema,
  headline: z.string(),
  rule: z.object({ id: z.string(), kind: z.string(), version: z.int() }),
  /** The device that the alert is about; null for a quorum alert. */
  device: namedRefSchema.nullable(),
  /** The name of that device's current site. Absent if it is in none. */
  site: z.string().optional(),
  position: geoJsonPointSchema.nullable(),
  /** Nearest town or named place, fixed across all versions of an earthquake; null far out at sea. */
  near: z.object({ name: z.string(), distance_m: z.number() }).nullable(),
  zones: z.array(namedRefSchema),
  /** Event time. */
  began_at: timestampSchema,
  /** When the platform published the alert. */
  raised_at: timestampSchema,
  updated_at: timestampSchema,
  ended_at: timestampSchema.nullable(),
  acknowledged: z
    .object({
      /** Username of the operator who acknowledged the alert, `token:<id>`, or the name of an ntfy channel. */
      by: z.string(),
      ...tokenNameField,
      /** The alert's `raised_at` if it kept the acknowledgement at a handover, except with `group=incident`. */
      at: timestampSchema,
      /** When the acknowledgement expires; null if it lasts until the alert ends. */
      until: timestampSchema.nullable(),
    })
    .nullable(),
  /** Cause recorded by an operator, such as "lorry"; null if not recorded. */
  cause: z.object({ text: z.string(), by: z.string(), ...tokenNameField, at: timestampSchema }).nullable(),
  agreement: quorumSummarySchema.nullable(),
  /**
   * The largest value in the newest evidence, and its device. For a resolved alert, that is the reading that resolved it.
   * Null for a formula's alert.
   */
  strongest: z.object({ device: namedRefSchema, value: z.number(), unit: z.string().nullable() }).nullable(),
  /** Absent for a quorum alert, and for a formula's. */
  excursion: excursionSchema.optional(),
  /** Takes the place of `excursion` in a formula's alert. */
  formula: formulaExcursionSchema.optional(),
  /** Estimated epicentre and origin time, if the quorum rule models a wave. `slow_m_s` is the S-wave speed. */
  wave: z
    .object({
      origin: geoJsonPointSchema,
      at: timestampSchema,
      depth_m: z.number(),
      error_m: z.number(),
      fast_m_s: z.number(),
      slow_m_s: z.number(),
    })
    .nullable(),
  /** Magnitude and intensity rings of an earthquake. Absent if they were not estimated. */
  shaking: shakingSchema.omit({ warned_zones: true }).optional(),
  warning_history: warningHistorySchema.optional(),
  /** With `shaking`: a selection of warned places. Named places first, then towns, each in order of arrival. */
  places: z.array(warnedPlaceSchema).optional(),
  /** Marks the read-only public view of an earthquake outside the caller's zones whose shaking reaches them. */
  warned_only: z.literal(true).optional(),
  /**
   * The event had ended before its readings arrived. People were notified; streams, CAP and machine webhooks were not.
   */
  past: z.literal(true).optional(),
  /** Present if the alert was cancelled because monitoring ended, as in maintenance, and not as a false alarm. */
  unmonitored: z.literal(true).optional(),
  /** Id of the alert that maintenance cancelled, and that this one continues. */
  continues: z.string().optional(),
  /** With `unmonitored`: id of the alert that took this one over when the limits changed. Not in webhooks. */
  replaced_by: z.string().optional(),
  /** Id of the alert that this one took over when the limits changed. Until `began_at`, that alert's limit applied. */
  replaces: z.string().optional(),
  /** Id of the incident's first alert, which may be this one. Absent in the public view. */
  incident: z.string().optional(),
  /** Id of the incident's previous alert: one that was taken over, ended by maintenance, or cancelled and then worsened. */
  follows: z.string().optional(),
  /** Why the alert ended. Absent while it is active, and in the public view. */
  end_reason: endReasonSchema.optional(),
  /** With `group`: the earliest start of the incident's alerts that the caller may see. */
  incident_started_at: timestampSchema.optional(),
  /** With `group`: the number of those alerts. */
  incident_alerts: z.int().optional(),
  ...concernField,
  ...causeFields,
});
export type Alert = z.infer<typeof alertSchema>;
export const alertsSchema = pageSchemaOf(alertSchema);

/** Why a nearby station did not count towards the quorum. */
export const noTriggerReasonSchema = z.enum([
  /** The station was offline; `since` is its last-seen time. */
  'silent',
  'disabled',
  /** The station's readings arrived too late to count. */
  'late',
  /** The station's clock is off by `behind_ms`. */
  'clock',
  /** The wave had not reached the station, or the station is outside the rule's radius. */
  'too-far',
  /** The wave passed the station without triggering it. */
  'not-felt',
  /** The station is excluded because it triggers too often. */
  'quarantined',
  /** Another station at the same site or with the same owner was already counted. */
  'same-site',
  'same-owner',
  'no-position',
]);
export type NoTriggerReason = z.infer<typeof noTriggerReasonSchema>;

/**
 * Evidence of one station near an alert. Stations outside the caller's zones have only `vote.order` or
 * `no_vote.reason`: their `vote.at` is the alert's `began_at`, `vote.peak` is 0, and every other field is null.
 */
export const stationEvidenceSchema = z.object({
  id: z.string().nullable(),
  name: z.string().nullable(),
  position: geoJsonPointSchema.nullable(),
  /** Distance from the epicentre, or else from the alert's position. */
  distance_m: z.number().nullable(),
  /** The station's trigger; null if the station was not counted. */
  vote: z
    .object({
      order: z.int(),
      at: timestampSchema,
      peak: z.number(),
      unit: z.string().nullable(),
      /** The onset precedes the origin time, so it belongs to a local disturbance. Such triggers are numbered last. */
      before_origin: z.literal(true).optional(),
    })
    .nullable(),
  /** Why the station was not counted; null if it was. */
  no_vote: z
    .object({
      reason: noTriggerReasonSchema,
      since: timestampSchema.nullable(),
      behind_ms: z.number().nullable(),
      /** Set with the reason `disabled` if the station was in maintenance. */
      maintenance: z.boolean().optional(),
    })
    .nullable(),
});
export type StationEvidence = z.infer<typeof stationEvidenceSchema>;

/** Who caused a transition: detection or an operator. */
const actorSchema = z.union([
  z.object({ kind: z.literal('detection') }),
  z.object({ kind: z.literal('operator'), handle: z.string(), ...tokenNameField }),
]);

export const alertTransitionSchema = z.object({
  version: z.int(),
  kind: transitionKindSchema,
  severity: severitySchema,
  at: timestampSchema,
  decided_at: timestampSchema,
  actor: actorSchema,
  note: z.string().nullable(),
  /** True if this `updated` transition is an operator's acknowledgement. */
  acknowledges: z.boolean(),
  /** On a raise: whose acknowledgement the alert has kept from the one that it follows. */
  inherited_acknowledgement: z.object({ by: z.string(), ...tokenNameField }).optional(),
  evidence: evidenceSchema,
});
export type AlertTransition = z.infer<typeof alertTransitionSchema>;

export const commentSchema = z.object({
  id: z.string(),
  by: z.string(),
  ...tokenNameField,
  at: timestampSchema,
  text: z.string(),
});
export type AlertComment = z.infer<typeof commentSchema>;

/** Response of `GET /v1/alerts/{id}`, sent with an `ETag`. */
export const alertDetailsSchema = alertSchema.extend({
  transitions: z.array(alertTransitionSchema),
  witnesses: z.array(stationEvidenceSchema),
  comments: z.array(commentSchema),
  /** What to do, as the rule now says. Only while the alert is active, and its device is visible. */
  instruction: z.string().optional(),
  /** Present if the alert also concerns zones outside the caller's, so that the caller cannot cancel it. */
  spans_other_zones: z.literal(true).optional(),
  /** Seconds by which offline stations delayed the alert; null if unknown. */
  delay: z.object({ devices: z.array(namedRefSchema), s: z.number() }).nullable(),
});
export type AlertDetails = z.infer<typeof alertDetailsSchema>;

/**
 * Response of `GET /v1/alerts/{id}/waveforms`: readings around the alert with the baseline (such as gravity) removed.
 * Retained as long as the alert.
 */
export const waveformsSchema = z.object({
  /** False while readings from after the alert are still being stored. */
  complete: z.boolean(),
  items: z.array(
    z.object({
      device: z.string(),
      unit: z.string().nullable(),
      /** Added to the times below, as to the station's triggers, because its clock was this far behind. */
      clock_correction_ms: z.number().optional(),
      /**
       * Envelope of the entire recording: minimum and maximum across all metrics per step; null for a step without
       * data.
       */
      whole: z
        .object({
          from: timestampSchema,
          step_ms: z.number().positive(),
          min: z.array(z.number().nullable()),
          max: z.array(z.number().nullable()),
        })
        .nullable(),
      /**
       * For a triggered station, a few seconds around its trigger, one trace per metric; null for a missing reading.
       */
      near: z
        .object({
          from: timestampSchema,
          step_ms: z.number().positive(),
          traces: z.array(z.object({ metric: z.string(), values: z.array(z.number().nullable()) })),
        })
        .nullable(),
    }),
  ),
});
export type Waveforms = z.infer<typeof waveformsSchema>;
export type Waveform = Waveforms['items'][number];

export const acknowledgeAlertSchema = z.strictObject({
  /** When the acknowledgement expires; defaults to the end of the alert. */
  until: timestampSchema.optional(),
  note: singleLineSchema(200).optional(),
});
export const addCommentSchema = z.strictObject({ text: singleLineSchema(2000) });
/** Body of `PUT /v1/alerts/{id}/cause`. Null clears the cause. */
export const alertCauseSchema = z.strictObject({ text: singleLineSchema(100).nullable() });
/** Body of `POST /v1/alerts/{id}/cancellation`. The reason is sent to all subscribers. */
export const cancelAlertSchema = z.strictObject({ reason: singleLineSchema(200) });
