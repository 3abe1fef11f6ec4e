import { z } from 'zod';
import { severitySchema } from '../../core/alerts/alert.ts';
import { weeklyScheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { limitLevelSchema, limitPeriodSchema } from '../../core/detection/rules/limit-fields.ts';
import { METRIC_NAME_PATTERN, UNIT_ADVICE } from '../../core/detection/rules/rule-parts.ts';
import { isKnownUnit, suggestUnit } from '../../core/telemetry/unit-conversion.ts';
import { pageQuerySchema, pageSchemaOf, singleLineSchema } from './common.ts';

const MAX_DURATION_S = 30 * 86_400;
export const MAX_INSTRUCTION_LENGTH = 300;

const target = {
  site: z.string().max(200).optional().describe('The id of a site. Without site and device: all devices.'),
  device: z.string().max(200).optional(),
};
const stateSchema = z.enum(['on', 'off']);
// Unlike the messages about a rule's fields, these continue the field's name.
const metricNameSchema = z
  .string()
  .regex(
    METRIC_NAME_PATTERN,
    'must be one name, without wildcards: a letter or digit, then up to 63 of those or _ . -',
  );
export const unitSchema = z.string().refine(isKnownUnit, {
  error: ({ input }) => {
    const suggestion = suggestUnit(String(input));
    return `is not a known unit: ${suggestion === undefined ? UNIT_ADVICE : `write ${suggestion}`}`;
  },
});

const limitFieldsSchema = z.strictObject({
  metric: metricNameSchema.optional(),
  offline: z
    .literal(true)
    .optional()
    .describe('In place of metric: alert when a device goes offline, or a watched value stops.'),
  ...target,
  above: z.number().optional().describe('Alert above this value.'),
  below: z.number().optional().describe('Alert below this value.'),
  per: limitPeriodSchema
    .nullish()
    .describe('For a counter: `above` limits the consumption in any hour or 24 hours. Null limits the reading itself.'),
  state: stateSchema.optional().describe('Alert while an on/off value is in this state.'),
  exempt: z.literal(true).optional().describe('Replace the limits further up, and watch nothing.'),
  unit: unitSchema.optional().describe('Defaults to that of the replaced limit, or else to the one that devices send.'),
  margin: z
    .number()
    .min(0)
    .nullish()
    .describe("How far the value must come back for the alert to end, in the limit's unit. Null restores the default."),
  duration_s: z
    .number()
    .min(0)
    .max(MAX_DURATION_S)
    .optional()
    .describe('The delay. Defaults to that of the replaced limit, or else to 0; for offline, to 300.'),
  severity: severitySchema.optional(),
  headline: z.string().trim().min(1).max(160).optional(),
  instruction: singleLineSchema(MAX_INSTRUCTION_LENGTH)
    .nullish()
    .describe('What to do. Messages and CAP documents carry it. Null removes it.'),
  override_rules: z
    .boolean()
    .optional()
    .describe('For this device, also replace ordinary rules that have a range, or one limit that the new one allows.'),
});
export type LimitInput = z.infer<typeof limitFieldsSchema>;

/** Each entry is a field, whether it is wrong, and why. The first that is wrong is reported. */
function contradictionsOf(input: LimitInput): readonly (readonly [keyof LimitInput, boolean, string])[] {
  const has = (...fields: (keyof LimitInput)[]): boolean => fields.some((field) => input[field] !== undefined);
  const { above = Infinity, below = -Infinity } = input;
  const isConsumption = typeof input.per === 'string';
  const without = (fields: (keyof LimitInput)[], other: keyof LimitInput) =>
    fields.map(
      (field) => [field, has(field) && has(other), `cannot be combined with ${other}: leave out one`] as const,
    );
  return [
    ['metric', !has('metric', 'offline'), 'is missing: name the value to watch, such as humidity, or use offline'],
    ...without(['device'], 'site'),
    ...without(['metric', 'above', 'below', 'state', 'per', 'unit', 'margin', 'override_rules'], 'offline'),
    ...without(['above', 'below', 'state', 'per', 'unit', 'margin', 'duration_s', 'instruction'], 'exempt'),
    ...without(['above', 'below', 'per', 'unit', 'margin'], 'state'),
    ['below', isConsumption && has('below'), 'cannot be combined with per: consumption has only an upper limit'],
    ['above', isConsumption && (input.above ?? -1) < 0, 'must be given with per, and must not be negative'],
    ['above', !has('above', 'below', 'state', 'exempt', 'offline'), 'is missing: give above, below or both, or state'],
    ['below', below >= above, `must be less than above (${above}): they name what alerts, so below is the lower limit`],
    ['exempt', has('exempt') && !has('site', 'device'), 'needs a site or a device. For all devices, remove the limit'],
    ['override_rules', input.override_rules === true && !has('device'), 'needs a device'],
    ['duration_s', has('offline') && (input.duration_s ?? 1) < 1, 'must be at least 1 second for offline'],
  ];
}

/** Body of `PUT /v1/limits` and of its check. */
export const limitInputSchema = limitFieldsSchema.superRefine((input, context) => {
  const [field, , message] = contradictionsOf(input).find(([, isWrong]) => isWrong) ?? [];
  if (field !== undefined) context.addIssue({ code: 'custom', path: [field], message });
});

export const limitSchema = z.object({
  rule: z.string().describe('The id of the rule that holds the limit.'),
  limit_for: limitLevelSchema,
  site: z.string().nullable(),
  device: z.string().nullable(),
  metric: z.string().nullable().describe('Null for the offline switch.'),
  offline: z.boolean(),
  above: z.number().nullable(),
  below: z.number().nullable(),
  per: limitPeriodSchema.optional().describe('Present if the limit is on the consumption in any hour or 24 hours.'),
  recovers_below: z.number().optional().describe('An alert of `above` ends at or below this value.'),
  recovers_above: z.number().optional().describe('An alert of `below` ends at or above this value.'),
  margin: z.number().optional().describe('Present if somebody has set it.'),
  state: stateSchema.nullable(),
  exempt: z.boolean(),
  unit: z.string().nullable(),
  duration_s: z.number(),
  severity: severitySchema,
  headline: z.string(),
  instruction: z.string().optional().describe('What to do.'),
  enabled: z.boolean(),
  schedule: weeklyScheduleSchema.optional().describe('Present if it alerts only at certain hours.'),
  muted_until: z.iso
    .datetime()
    .optional()
    .describe('Present while it is muted for all of its devices, or for the one asked about.'),
  shared: z
    .boolean()
    .describe('It is an ordinary range rule with a list of devices, which counts as the limit of each.'),
  overrides: z.array(z.string()).describe('Ordinary rules that it also replaces for its device.'),
});
export type Limit = z.infer<typeof limitSchema>;

export const limitsQuerySchema = pageQuerySchema.extend({
  metric: z.string().max(64).optional(),
  site: target.site.describe('Only the limits that apply to this site: its own and the inherited ones.'),
  device: target.device.describe('Only the limits that apply to this device: its own and the inherited ones.'),
});
export type LimitsQuery = z.infer<typeof limitsQuerySchema>;
export const limitsSchema = pageSchemaOf(limitSchema);

export const savedLimitSchema = z.object({
  rule: z.string(),
  change: z.enum(['created', 'changed', 'none']),
  limit: limitSchema,
  replaces: z
    .array(z.object({ rule: z.string(), headline: z.string() }))
    .describe('The limit further up, and the ordinary rules, that no longer watch these devices.'),
  detects_silence: z.boolean().describe('Whether a rule alerts if the value stops.'),
  warnings: z.array(z.string()),
});
export type SavedLimit = z.infer<typeof savedLimitSchema>;
