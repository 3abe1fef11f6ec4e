import { isMissingValueText, parseNumberText } from '../../../core/telemetry/number-text.ts';
import { explainNumericString } from '../../../core/telemetry/senml/errors/text-value.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface TypedReading {
  readonly device: string;
  readonly metric: string;
  readonly value: string;
  readonly unit: string | undefined;
}

const NUMBER = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?$/;
/** A badge, and no number that somebody measures. */
const LEADING_ZEROS = /^0[0-9]/;

/** The value as a SenML member: a number, true, false, or else a text. What is nearly a number is refused with the right one. */
export function measuredOf({ metric, value, unit }: TypedReading, isText: boolean): object {
  if (isText) return { vs: value };
  const typed = value.trim();
  if (typed === 'true' || typed === 'false') return { vb: typed === 'true' };
  if (NUMBER.test(typed) && (unit !== undefined || !LEADING_ZEROS.test(typed))) {
    if (Number.isFinite(Number(typed))) return { v: Number(typed) };
    throw new UsageFailure(`${typed} is too large for a number`);
  }
  if (LEADING_ZEROS.test(typed) && NUMBER.test(typed)) return { vs: value };
  if (unit !== undefined && isMissingValueText(typed))
    throw new UsageFailure(`${typed} is no value: there is nothing to send`);
  if (parseNumberText(typed) === undefined) return { vs: value };
  const explained = explainNumericString(metric, typed, unit ?? '')?.replace(', as "v"', '') ?? `${typed} is no number`;
  throw new UsageFailure(`${explained}; --text sends it as a text`);
}
