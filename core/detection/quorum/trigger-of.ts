import type { MotionReport } from '../../seismology/motion.ts';
import type { RuleTransition } from '../engine/reading-evaluation.ts';
import type { DeviceRule } from '../rules/rule.ts';
import type { PlacedDevice } from './heard.ts';
import type { Trigger, TriggerNews } from './trigger.ts';

/** A device as association sees it. */
export type VotingDevice = PlacedDevice &
  Pick<Trigger, 'zones' | 'status'> & { readonly isMobile?: boolean | undefined };

/** What is taken back is no vote any more, as what is over. */
export function newsOf({ kind }: RuleTransition): TriggerNews['kind'] {
  return kind === 'cancelled' ? 'cleared' : kind;
}

/** The vote that a rule's transition is. */
export function triggerOf(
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
export function triggerNewsOf(...[id, rule, device, transition]: Parameters<typeof triggerOf>): TriggerNews {
  const { motion } = transition;
  return {
    kind: newsOf(transition),
    trigger: triggerOf(id, rule, device, transition),
    ...(motion !== undefined && { motion: { ...motion, isFixed: device.isMobile !== true } }),
  };
}

/** A motion report that comes without a transition. */
export function motionNewsOf(id: string, rule: DeviceRule, device: VotingDevice, motion: MotionReport): TriggerNews {
  const metric = ('metrics' in rule.scope ? rule.scope.metrics.at(-1) : undefined) ?? '';
  return {
    kind: 'moving',
    trigger: triggerOfMotion({ ...voterOf(id, rule.id, device), metric }, motion),
    motion: { ...motion, isFixed: device.isMobile !== true },
  };
}

/** The latest arrival of a report, as a vote. */
export function triggerOfMotion(voter: Omit<Trigger, 'onsetUs' | 'peak'>, { onsetUs, peak }: MotionReport): Trigger {
  return { ...voter, onsetUs, peak: peak.acceleration, unit: 'm/s2', isChange: true };
}

/** Marks a trigger that came while its station was still moving from an earlier arrival. */
export function withCoda(trigger: Trigger, motion: MotionReport | undefined): Trigger {
  const isInCoda = motion !== undefined && motion.whole.isSharp && motion.whole.onsetUs < motion.onsetUs;
  return isInCoda ? { ...trigger, isInCoda } : trigger;
}

function voterOf(id: string, rule: string, { device, site, owner, position, zones, status }: VotingDevice) {
  return { id, rule, device, site, owner, position, zones, status };
}
