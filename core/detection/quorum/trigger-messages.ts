import type { MotionReport } from '../../seismology/motion.ts';
import type { RuleTransition } from '../engine/reading-evaluation.ts';
import type { DeviceRule } from '../rules/rule.ts';
import { withClockCorrection } from './clock-corrected.ts';
import type { LocatedDevice } from './presence.ts';
import type { Trigger, TriggerMessage } from './trigger.ts';

/** The device attributes that association needs. */
export type VotingDevice = LocatedDevice &
  Pick<Trigger, 'zones' | 'status'> & {
    readonly isMobile?: boolean | undefined;
    /** Added to the device's times, if its clock is known to be wrong. */
    readonly clockCorrectionUs?: number | undefined;
  };

/** Maps a transition's kind to a trigger message's. A cancelled trigger is treated as cleared. */
export function triggerMessageKindOf({ kind }: RuleTransition): TriggerMessage['kind'] {
  return kind === 'cancelled' ? 'cleared' : kind;
}

/** Converts a rule's transition into a trigger. */
export function triggerFromTransition(
  id: string,
  rule: string,
  device: VotingDevice,
  { atUs, evidence, burst, strength }: RuleTransition,
): Trigger {
  const newest = evidence.readings.at(-1);
  return {
    ...voterOf(id, rule, device),
    metric: newest?.metric ?? '',
    onsetUs: burst?.onsetUs ?? atUs,
    peak: strength?.peak ?? burst?.peak ?? Math.abs(evidence.measure ?? newest?.value ?? 0),
    ...(strength?.unit !== undefined && { unit: strength.unit }),
    ...(strength?.isChange === true && { isChange: strength.isChange }),
  };
}

/** Converts a rule's transition into an entry of the trigger stream. */
export function triggerMessageOf(
  ...[id, rule, device, transition]: Parameters<typeof triggerFromTransition>
): TriggerMessage {
  const { motion } = transition;
  // The end of a gap in the middle of the shaking is not an onset, so it is no vote.
  const isMotionOnly = transition.kind === 'raised' && motion?.resumedUs !== undefined;
  const message = {
    kind: isMotionOnly ? 'moving' : triggerMessageKindOf(transition),
    trigger: triggerFromTransition(id, rule, device, transition),
    ...(motion !== undefined && { motion: { ...motion, isFixed: device.isMobile !== true } }),
  };
  return withClockCorrection(message, device.clockCorrectionUs);
}

/** Builds the trigger-stream entry for a motion report that has no transition. */
export function toMotionTriggerMessage(
  id: string,
  rule: DeviceRule,
  device: VotingDevice,
  motion: MotionReport,
): TriggerMessage {
  const metric = ('metrics' in rule.scope ? rule.scope.metrics.at(-1) : undefined) ?? '';
  const message: TriggerMessage = {
    kind: 'moving',
    trigger: triggerFromMotionReport({ ...voterOf(id, rule.id, device), metric }, motion),
    motion: { ...motion, isFixed: device.isMobile !== true },
  };
  return withClockCorrection(message, device.clockCorrectionUs);
}

/** Converts the latest arrival of a motion report into a trigger. */
export function triggerFromMotionReport(
  voter: Omit<Trigger, 'onsetUs' | 'peak'>,
  { onsetUs, peak }: MotionReport,
): Trigger {
  return { ...voter, onsetUs, peak: peak.acceleration, unit: 'm/s2', isChange: true };
}

/** Marks a trigger that occurred while its station was still moving from an earlier arrival. */
export function markIfInCoda(trigger: Trigger, motion: MotionReport | undefined): Trigger {
  const isInCoda = motion !== undefined && motion.whole.isSharp && motion.whole.onsetUs < motion.onsetUs;
  return isInCoda ? { ...trigger, isInCoda } : trigger;
}

function voterOf(id: string, rule: string, { device, site, owner, position, zones, status }: VotingDevice) {
  return { id, rule, device, site, owner, position, zones, status };
}
