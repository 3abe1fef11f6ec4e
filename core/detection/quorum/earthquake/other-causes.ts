/** What, apart from a new local earthquake, could have caused a trigger. */
import { distanceM } from '../../../geo/position.ts';
import { predominantFrequencyHz } from '../../../seismology/motion.ts';
import { MAX_FREQUENCY_HZ } from '../../../seismology/strong-motion.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { onsetOf } from '../locate.ts';
import type { QuorumState } from '../quorum-state.ts';
import type { StationNetwork, Trigger } from '../trigger.ts';
import { knownRate } from './explain.ts';

/** A storm or rush hour disturbs the stations within this distance, for longer than this time. */
const DISTURBED = { withinM: 30_000, forS: 30 };
/** Thunder and traffic are this many times likelier than an earthquake to have only high frequencies. */
const HIGH_FREQUENCY_ODDS = 30;
/** The waves of a great earthquake on another continent have only low frequencies, and are too weak to be felt. */
const TELESEISM = { maxHz: 1.5, maxMS2: 0.02, rate: 1 };

/** Returns how often, per second, a trigger like the given one would occur anyway around the newest. */
export function explainOtherwise(
  rule: QuorumRule,
  { open, events }: QuorumState,
  newest: Trigger,
  network: StationNetwork,
): (trigger: Trigger) => number {
  const rates = new Map<Trigger, number>();
  let disturbance: number | undefined;
  const rateOf = (trigger: Trigger): number => {
    const known = knownRate(rule, events, trigger, network);
    const peak = network.moving?.get(trigger.device)?.peak;
    const isTeleseism =
      peak !== undefined && predominantFrequencyHz(peak) < TELESEISM.maxHz && peak.acceleration < TELESEISM.maxMS2;
    disturbance ??= disturbanceRate(rule, open, newest, network);
    const noise =
      (onsetOf(trigger).otherRate + disturbance) *
      (isHighFrequency(trigger, network) && isDense(rule, newest, network) ? HIGH_FREQUENCY_ODDS : 1);
    return known + noise + (isTeleseism && isDense(rule, newest, network) ? TELESEISM.rate : 0);
  };
  return (trigger) => rates.get(trigger) ?? rates.set(trigger, rateOf(trigger)).get(trigger) ?? 0;
}

function isDense(rule: QuorumRule, { position }: Trigger, network: StationNetwork): boolean {
  return [...network.onlineStations(position, DISTURBED.withinM)].length > 2 * rule.k + 1;
}

/** Whether the motion has only the high frequencies of thunder, traffic or a very near source. */
export function isHighFrequency({ device, isInCoda }: Trigger, { moving }: StationNetwork): boolean {
  const peak = moving?.get(device)?.peak;
  return peak !== undefined && isInCoda !== true && predominantFrequencyHz(peak) > MAX_FREQUENCY_HZ;
}

/**
 * The rate of unexplained triggers per station nearby, in the time before any wave that the newest belongs to. High
 * frequencies do not travel far, so such a trigger can only be the P wave.
 */
function disturbanceRate(rule: QuorumRule, open: readonly Trigger[], newest: Trigger, network: StationNetwork): number {
  const { fast_m_s: fastMS = Infinity, slow_m_s: slowMS = Infinity } = rule.wave ?? {};
  const isFast = isHighFrequency(newest, network);
  const others = open.filter(({ position, onsetUs, codaOf }) => {
    const [apartM, agoS] = [distanceM(position, newest.position), (newest.onsetUs - onsetUs) / 1e6];
    const isOtherWave = isFast ? Math.abs(agoS) > 1 + apartM / fastMS : agoS > 2 + apartM / slowMS;
    return codaOf === undefined && apartM <= DISTURBED.withinM && isOtherWave && agoS <= DISTURBED.forS;
  });
  if (others.length === 0) return 0;
  const stations = [...network.onlineStations(newest.position, DISTURBED.withinM)].length;
  return others.length / DISTURBED.forS / Math.max(10, stations);
}
