import { isDelayedEnvelope, isLateReading, isStaleReading, type EnvelopeTimes } from '../../telemetry/reading.ts';
import { LONGEST_WAIT_S } from './timers.ts';
import type { DeviceRule } from '../rules/rule.ts';

/** Of a reading that is not live for every rule. */
export interface ReadingAge {
  /** The envelope was held back on its way. */
  readonly isHeld: boolean;
  readonly isLate: boolean;
  /** Over a minute old by our clock when it came. */
  readonly wasOld: boolean;
  /** Over a minute old by our clock when it is evaluated. */
  readonly isOld: boolean;
  /** When it came, in microseconds. */
  readonly ageUs: number;
}

/**
 * Undefined for a reading that is live for every rule.
 *
 * @param seenUs when it is evaluated, Unix microseconds by our clock
 */
export function ageOf(timeUs: number, envelope: EnvelopeTimes, seenUs: number): ReadingAge | undefined {
  const [late, old] = [isLateReading(timeUs, envelope), isStaleReading(timeUs, seenUs)];
  if (!late && !old) return undefined;
  const held = isDelayedEnvelope(envelope);
  return {
    isHeld: held,
    isLate: late,
    wasOld: isStaleReading(timeUs, envelope.receivedUs),
    isOld: old,
    ageUs: (held ? envelope.receivedUs : envelope.createdUs) - timeUs,
  };
}

/** Whether a reading of that age changes anything for a rule. */
export function counts(rule: DeviceRule, age: ReadingAge): boolean {
  if (rule.kind === 'absence') return !age.isHeld;
  if (rule.emits === 'trigger') {
    // What waits has to be the same when it is evaluated again later.
    if (age.wasOld || (age.isOld && rule.lateness_s === 0)) return false;
  }
  // Thresholds take readings of any age: see late/late-evaluation.ts.
  if (rule.kind === 'threshold' && rule.emits === 'alert') return true;
  return rule.lateness_s > LONGEST_WAIT_S ? age.ageUs <= rule.lateness_s * 1e6 : !age.isLate;
}
