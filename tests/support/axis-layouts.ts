import type { NumericReading } from '../../core/detection/engine/reading-evaluation.ts';
import { RULE_TEMPLATES } from '../../core/detection/rules/rule-templates.ts';
import { ruleSchema, type Rule } from '../../core/detection/rules/rule.ts';

export const AXES = ['acc_x', 'acc_y', 'acc_z'];
export const shippedRules = (trigger: object = {}): readonly Rule[] =>
  (RULE_TEMPLATES.find(({ id }) => id === 'earthquake-sparse')?.rules ?? []).map((rule) =>
    ruleSchema.parse({ version: 1, ...rule, ...(rule['kind'] === 'deviation' && trigger) }),
  );

/** Turns the readings of one aligned message into the messages that a device sends. */
export type Layout = (readings: readonly NumericReading[]) => readonly (readonly NumericReading[])[];
export const aligned: Layout = (readings) => [readings];
export const separate: Layout = (readings) => AXES.map((axis) => readings.filter(({ metric }) => metric === axis));
export const skewed = (readings: readonly NumericReading[]): readonly NumericReading[] =>
  readings.map((reading) => ({ ...reading, timeUs: reading.timeUs + 1000 * AXES.indexOf(reading.metric) }));
export const LAYOUTS: Readonly<Record<string, Layout>> = {
  'in separate messages': separate,
  'a millisecond apart': (readings) => [skewed(readings)],
  'in separate messages, last axis first, and a millisecond apart': (readings) =>
    separate(skewed(readings)).toReversed(),
};
