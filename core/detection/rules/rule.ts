import { z } from 'zod';
import { severitySchema } from '../../alerts/alert.ts';
import { formulaRuleSchema } from './formula-rule.ts';
import { checkLimitFields, LIMIT_PERIOD_S, limitFields, limitPeriodSchema, type LimitPeriod } from './limit-fields.ts';
import {
  absenceScopeSchema,
  ANY_METRIC,
  deviceScopeSchema,
  conditionFields,
  thresholdFields,
  commonRuleFields,
  deviceRuleFields,
  numericRuleFields,
  rangeFields,
  ruleIdSchema,
  unitSchema,
  withThresholdChecks,
  zoneIdSchema,
} from './rule-parts.ts';

const numericLimitFields = {
  ...limitFields,
  /** Somebody has set the distance to `clear_limit`, so it stays when the limit is set again. */
  fixed_margin: z.boolean().optional(),
};

/** Compares each value with the limits. */
const thresholdRuleSchema = withThresholdChecks(
  z.strictObject({
    kind: z.literal('threshold'),
    ...numericRuleFields,
    ...thresholdFields,
    ...rangeFields,
    ...numericLimitFields,
  }),
).superRefine(checkLimitFields);
export type ThresholdRule = z.infer<typeof thresholdRuleSchema>;

/** Compares the change per second with the limits. */
const rateRuleSchema = withThresholdChecks(
  z.strictObject({
    kind: z.literal('rate'),
    ...numericRuleFields,
    ...thresholdFields,
    /** The change is measured over at least this long, in event time. */
    over_s: z.number().min(0.1).max(86_400),
    /** The metric only increases, like a meter. A decrease is a counter reset and is excluded from the rate. */
    counter: z.boolean().optional(),
    /** The sensor reports every change, so a value holds until the next, and silence brings the rate to zero. */
    sends_changes: z.boolean().optional(),
    /** Measures a counter's consumption in the last hour or 24 hours, from its first reading on, and words it as an amount. */
    per: limitPeriodSchema.optional(),
    ...numericLimitFields,
  }),
)
  .refine(
    ({ per, counter, when, over_s: overS, sends_changes: isStepped, scope }) =>
      per === undefined ||
      (counter === true &&
        when === 'above' &&
        overS === LIMIT_PERIOD_S[per] &&
        isStepped !== true &&
        scope.metrics.length === 1),
    {
      path: ['per'],
      error:
        'needs one metric, counter: true, when: above, over_s 3600 for hour or 86400 for day, and no sends_changes',
    },
  )
  .refine(({ per, limit_for: level }) => level === undefined || per !== undefined, {
    path: ['limit_for'],
    error: 'a rate rule is a limit only with per',
  })
  .superRefine(checkLimitFields);
export type RateRule = z.infer<typeof rateRuleSchema>;
export type ConsumptionRule = RateRule & { readonly per: LimitPeriod };

/**
 * Compares the deviation of a metric, or of the vector magnitude of several, from its baseline with the limits.
 * `sta_lta` is the ratio of the mean energies of a short and a long window; `z_score` is the distance from the moving
 * mean in standard deviations.
 */
const deviationRuleSchema = withThresholdChecks(
  z.strictObject({
    kind: z.literal('deviation'),
    ...numericRuleFields,
    ...thresholdFields,
    when: thresholdFields.when.default('above'),
    measure: z.enum(['sta_lta', 'z_score']),
    /** Time constant of the short window. Only for `sta_lta`. */
    short_s: z.number().min(0.01).max(3600).optional(),
    /** Time constant of the baseline. The rule measures nothing for this long after the first reading. */
    long_s: z.number().min(0.1).max(604_800),
    /** Cut-off frequency of a second-order high-pass filter on the input. */
    highpass_hz: z.number().positive().max(1000).optional(),
    /**
     * Lower bound of the noise level, in the rule's unit, so that a very quiet sensor does not become arbitrarily
     * sensitive.
     */
    noise_floor: z.number().positive(),
    /** Bursts shorter than this, such as electrical spikes, cannot reach the limit. Only for `sta_lta`. */
    spike_s: z.number().nonnegative().max(60).default(0),
  }),
)
  .refine(({ measure, short_s: shortS }) => (measure === 'sta_lta') === (shortS !== undefined), {
    path: ['short_s'],
    error: 'sta_lta requires short_s, and z_score does not allow it',
  })
  .refine(({ short_s: shortS, long_s: longS }) => shortS === undefined || shortS < longS, {
    path: ['long_s'],
    error: 'the long window must be longer than the short one',
  })
  .refine(({ spike_s: spikeS, short_s: shortS = 0 }) => spikeS === 0 || spikeS < shortS, {
    path: ['spike_s'],
    error: 'a spike must be shorter than the short window',
  })
  .refine(({ measure, when }) => measure !== 'sta_lta' || when === 'above', {
    path: ['when'],
    error: 'sta_lta supports only above',
  });
export type DeviationRule = z.infer<typeof deviationRuleSchema>;

/** Alerts when a device that has sent one of the metrics before sends none for `absent_s`, by the server's clock. */
const absenceRuleSchema = z
  .strictObject({
    kind: z.literal('absence'),
    ...deviceRuleFields,
    scope: absenceScopeSchema,
    absent_s: z.number().min(1).max(2_592_000),
    /** Alerts when any one of the metrics stops, instead of all. */
    per_metric: z.boolean().optional(),
    /** Probes that `per_metric` ignores, as `<device>/<metric>`. */
    removed_probes: z.array(z.string().regex(/^[^/\s]+\/[^/\s]+$/, 'write <device>/<metric>')).optional(),
    ...limitFields,
  })
  .refine(
    ({ scope: { metrics }, per_metric: isPerMetric }) =>
      !metrics.includes(ANY_METRIC) || (metrics.length === 1 && isPerMetric === true),
    {
      path: ['scope', 'metrics'],
      error: `${ANY_METRIC} must be the only metric, and needs per_metric: true`,
    },
  )
  .refine(({ scope, limit_for: level }) => level === undefined || scope.metrics.includes(ANY_METRIC), {
    path: ['limit_for'],
    error: `an absence rule is a limit only with the metric ${ANY_METRIC}`,
  })
  .superRefine(checkLimitFields);
export type AbsenceRule = z.infer<typeof absenceRuleSchema>;

/** Alerts when a device reports a position inside, or outside, a zone. */
const geofenceRuleSchema = z.strictObject({
  kind: z.literal('geofence'),
  ...deviceRuleFields,
  ...conditionFields,
  scope: deviceScopeSchema.default({}),
  zone: zoneIdSchema,
  when: z.enum(['inside', 'outside']),
});
export type GeofenceRule = z.infer<typeof geofenceRuleSchema>;

export type FormulaRule = z.infer<typeof formulaRuleSchema>;

/** Per-device rules, which are evaluated by the worker that owns the device's shard. */
export const deviceRuleSchema = z.discriminatedUnion('kind', [
  thresholdRuleSchema,
  rateRuleSchema,
  deviationRuleSchema,
  absenceRuleSchema,
  geofenceRuleSchema,
  formulaRuleSchema,
]);
export type DeviceRule = z.infer<typeof deviceRuleSchema>;

const waveSchema = z
  .strictObject({
    fast_m_s: z.number().positive(),
    slow_m_s: z.number().positive(),
    depths_m: z.array(z.number().nonnegative()).min(1).max(5).default([10_000]),
  })
  .refine(({ fast_m_s: fast, slow_m_s: slow }) => slow <= fast, {
    path: ['slow_m_s'],
    error: 'the slow wave must not be faster than the fast one',
  });

/**
 * Alerts when at least `k` healthy devices, one per site and owner, trigger within a window, and they are at least
 * `fraction` of the devices that should have triggered.
 */
export const quorumRuleSchema = z.strictObject({
  kind: z.literal('quorum'),
  ...commonRuleFields,
  /** Ids of the rules whose triggers are votes in this quorum. */
  triggers: z.array(ruleIdSchema).min(1).max(16),
  k: z.int().min(2).max(100),
  /** Minimum share of triggered devices among those that should have triggered. */
  fraction: z.number().min(0).max(1).default(0),
  /** Maximum distance of a vote from the origin or, without a wave, from the first vote. */
  within_m: z.number().positive().max(2_000_000),
  /** Coincidence window: maximum time between two votes, in addition to the wave's travel time between them. */
  window_s: z.number().nonnegative().max(86_400),
  clock_uncertainty_s: z.number().nonnegative().max(60).default(0.1),
  /** Without a wave, the event is assumed to occur everywhere at once and has no origin. */
  wave: waveSchema.optional(),
  /** Unit of the level peaks and of reported values. Defaults to the metric's primary SenML unit. */
  unit: unitSchema.optional(),
  /** Additional severities, by the peak amplitude that half of `k` devices have reached. */
  levels: z
    .array(z.strictObject({ severity: severitySchema, peak: z.number().positive() }))
    .max(5)
    .default([]),
  /** Severities by the regional intensity (MMI) of an earthquake. They replace `levels` once it is estimated. */
  intensity_levels: z
    .array(z.strictObject({ severity: severitySchema, intensity: z.number().min(2).max(10) }))
    .min(1)
    .max(5)
    .optional(),
  /** Also alerts when independent sites measure sustained ground motion of this intensity (MMI), with or without onsets. */
  strong_motion: z.strictObject({ intensity: z.number().min(3).max(10).default(3) }).optional(),
  /** Adapts `k`, `fraction` and `window_s` to the station spacing. The configured values apply to sparse networks. */
  adaptive: z.boolean().optional(),
  /** The alert clears this long after the last trigger. */
  clear_after_s: z.number().positive().max(86_400).default(60),
  /** A device with more than `triggers` false triggers within `within_s` cannot vote. */
  quarantine: z
    .strictObject({ triggers: z.int().min(1).max(100), within_s: z.number().positive().max(604_800) })
    .default({ triggers: 5, within_s: 600 }),
});
export type QuorumRule = z.infer<typeof quorumRuleSchema>;

export const ruleSchema = z.discriminatedUnion('kind', [deviceRuleSchema, quorumRuleSchema]);
export type Rule = z.infer<typeof ruleSchema>;
