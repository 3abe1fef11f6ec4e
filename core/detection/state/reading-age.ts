import {
  isDelayedEnvelope,
  isLateReading,
  isStaleReading,
  LATE_READING_THRESHOLD_US,
  type EnvelopeTimes,
} from '../../telemetry/reading.ts';
import { isConsumptionRule } from '../rules/rule-kinds.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { NumericReading } from './reading-evaluation.ts';
import { MAX_REORDER_DELAY_S } from './reorder-buffer.ts';

/** Describes a reading that is too old for at least some rules. */
export interface ReadingStaleness {
  /** The envelope was delayed in transit, between signing and arrival. */
  readonly isHeld: boolean;
  readonly isLate: boolean;
  /** The reading was over a minute old on arrival, by the server's clock. */
  readonly wasOld: boolean;
  /** Age of the reading on arrival, in microseconds. */
  readonly ageUs: number;
}

/** A reading together with its age on arrival. */
export interface ReadingWithAge extends NumericReading {
  /** Set only if the reading is too old for some rules. */
  readonly age?: Pick<ReadingStaleness, 'isLate'> | undefined;
}

/** Returns undefined for a reading that is recent enough for every rule. The time of evaluation plays no part. */
export function readingStalenessOf(timeUs: number, envelope: EnvelopeTimes): ReadingStaleness | undefined {
  const [late, old] = [isLateReading(timeUs, envelope), isStaleReading(timeUs, envelope.receivedUs)];
  if (!late && !old) return undefined;
  const held = isDelayedEnvelope(envelope);
  return {
    isHeld: held,
    isLate: late,
    wasOld: old,
    ageUs: (held ? envelope.receivedUs : envelope.createdUs) - timeUs,
  };
}

/** The earliest reading time for which `readingStalenessOf` returns undefined. */
export function freshReadingCutoffUs(envelope: EnvelopeTimes): number {
  return isDelayedEnvelope(envelope)
    ? Infinity
    : Math.max(envelope.createdUs, envelope.receivedUs) - LATE_READING_THRESHOLD_US;
}

/** Whether the rule evaluates a reading of this age. A rule that accepts a reading accepts all newer ones of its message. */
export function acceptsReadingAge(rule: DeviceRule, age: ReadingStaleness): boolean {
  if (rule.kind === 'absence') return !age.isHeld;
  if (rule.emits === 'trigger' && age.wasOld) return false;
  // Alerts of thresholds and of consumption accept readings of any age: see core/detection/late/late-reading-evaluator.ts.
  if ((rule.kind === 'threshold' || isConsumptionRule(rule)) && rule.emits === 'alert') return true;
  return rule.lateness_s > MAX_REORDER_DELAY_S ? age.ageUs <= rule.lateness_s * 1e6 : !age.isLate;
}
