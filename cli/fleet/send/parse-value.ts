import { isMissingValueText, parseLocalisedNumber } from '../../../core/telemetry/number-text.ts';
import { explainNumericString } from '../../../core/telemetry/senml/errors/text-value.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface SendReadingArguments {
  readonly device: string;
  readonly metric: string;
  readonly value: string;
  readonly unit: string | undefined;
}

const NUMBER = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
/** A value with leading zeros is probably an identifier, such as a badge number, rather than a measurement. */
const LEADING_ZEROS = /^0[0-9]/;

/**
 * Converts a command-line value to its SenML field: `v`, `vb` or `vs`. A malformed number is rejected with a
 * suggestion.
 */
export function toSenmlValue({ metric, value, unit }: SendReadingArguments, isText: boolean): object {
  if (isText) return { vs: value };
  const trimmed = value.trim();
  if (trimmed === 'true' || trimmed === 'false') return { vb: trimmed === 'true' };
  if (NUMBER.test(trimmed) && (unit !== undefined || !LEADING_ZEROS.test(trimmed))) {
    if (Number.isFinite(Number(trimmed))) return { v: Number(trimmed) };
    throw new UsageFailure(`${trimmed} is too large for a number`);
  }
  if (LEADING_ZEROS.test(trimmed) && NUMBER.test(trimmed)) return { vs: value };
  if (unit !== undefined && isMissingValueText(trimmed))
    throw new UsageFailure(`${trimmed} is a missing value: there is nothing to send`);
  if (parseLocalisedNumber(trimmed) === undefined) return { vs: value };
  const explained =
    explainNumericString(metric, trimmed, unit ?? '')?.replace(', as "v"', '') ?? `${trimmed} is not a number`;
  throw new UsageFailure(`${explained}; --text sends it as text`);
}
