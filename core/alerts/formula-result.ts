import { z } from 'zod';
import type { Evidence } from './alert.ts';

/** A formula's result at one transition of its alert. */
export const formulaResultSchema = z.object({
  /** The formula. Null, with no inputs, if a process of release 0.5.0 has stored or forwarded the transition. */
  text: z.string().nullable(),
  /** A boolean if the formula is a condition. */
  value: z.union([z.number(), z.boolean()]),
  /** Present if the result was unknown at the transition. `value` and `inputs` are then the last known ones. */
  is_outdated: z.literal(true).optional(),
  /** The limit that `value` was compared with. For the result that resolved an alert, the recovery threshold. */
  limit: z.number().nullable(),
  /** The rule's free-text label for `value` and `limit`. Do not convert it. */
  unit: z.string().nullable(),
  /** Each input as the formula saw it, in order of appearance. A switch is a boolean, and an unknown input is null. */
  inputs: z.array(
    z.object({
      name: z.string(),
      metric: z.string(),
      value: z.union([z.number(), z.boolean()]).nullable(),
      unit: z.string().nullable(),
    }),
  ),
});
export type FormulaResult = z.infer<typeof formulaResultSchema>;

type Formula = NonNullable<Evidence['formula']>;

/** Also accepts the read-only evidence of the JavaScript client. */
export interface FormulaEvidenceFields extends Pick<Evidence, 'measure' | 'limit'> {
  readonly formula?: (Omit<Formula, 'inputs'> & { readonly inputs: Readonly<Formula['inputs']> }) | undefined;
}

/**
 * Reads the evidence of a formula rule. Undefined if it has no result, as in a cancellation.
 * @param switches the device's boolean metrics, which evidence has as 1 or 0
 */
export function formulaResultOf(
  { formula, measure, limit }: FormulaEvidenceFields,
  switches: readonly string[] = [],
): FormulaResult | undefined {
  if (measure === undefined) return undefined;
  return {
    text: formula?.text ?? null,
    value: formula?.is_condition === true ? measure !== 0 : measure,
    ...(formula?.is_outdated && { is_outdated: true }),
    limit: limit ?? null,
    unit: formula?.unit ?? null,
    inputs: (formula?.inputs ?? []).map(({ name, metric, value, unit = null }) => {
      const isSwitch = switches.includes(metric) && (value === 0 || value === 1);
      return { name, metric, value: isSwitch ? value === 1 : value, unit };
    }),
  };
}

/** For a reader who may not see the device's readings, which the result would give away as well. */
export function withoutFormulaResult(given: Evidence): Evidence {
  const { formula: _formula, measure: _measure, peak: _peak, ...evidence } = given;
  return { ...evidence, readings: [] };
}
