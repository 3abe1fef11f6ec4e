/**
 * Builds the messages of the trigger stream. An added field precedes a spread in these hot paths: V8 can give each
 * `{ ...a, b }` a hidden class of its own, which slows down all code that reads it.
 */
import type { MotionReport } from '../../seismology/motion.ts';
import type { RuleTransition } from '../state/reading-evaluation.ts';
import { namedMetricsOf } from '../rules/rule-metrics.ts';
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
    metric: newest?.metric ?? '',
    ...voterOf(id, rule, device),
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
    ...(motion !== undefined && { motion: { isFixed: device.isMobile !== true, ...motion } }),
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
  const metric = namedMetricsOf(rule).at(-1) ?? '';
  const message: TriggerMessage = {
    kind: 'moving',
    trigger: triggerFromMotionReport({ metric, ...voterOf(id, rule.id, device) }, motion),
    motion: { isFixed: device.isMobile !== true, ...motion },
  };
  return withClockCorrection(message, device.clockCorrectionUs);
}

/** Converts the latest arrival of a motion report into a trigger. */
export function triggerFromMotionReport(
  { id, rule, device, site, owner, position, zones, status, metric }: Omit<Trigger, 'onsetUs' | 'peak'>,
  { onsetUs, peak: { acceleration: peak } }: MotionReport,
): Trigger {
  return {
    id,
    rule,
    device,
    site,
    owner,
    position,
    zones,
    status,
    metric,
    onsetUs,
    peak,
    unit: 'm/s2',
    isChange: true,
  };
}

function voterOf(id: string, rule: string, { device, site, owner, position, zones, status }: VotingDevice) {
  return { id, rule, device, site, owner, position, zones, status };
}
