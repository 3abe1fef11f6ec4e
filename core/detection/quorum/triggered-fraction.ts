/** The share of the stations that an event should have triggered and did, which a rule's `fraction` limits. */
import { distanceM } from '../../geo/position.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { arrivalToleranceS, phaseResidualsS, type EventOrigin } from './quorum-event.ts';
import { IndependentVoteCounter, type OnlineStation, type StationNetwork, type Trigger } from './trigger.ts';

/** Seconds that a station is allowed for triggering after the wave arrives. */
const TRIGGER_DELAY_S = 1;
/** The fraction is computed within the radius that contains this share of the voters. */
const VOTER_QUANTILE = 0.8;

/**
 * Fraction of stations that triggered, among those no farther from the centre than most voters. Late or outlying voters
 * neither count nor widen the circle.
 */
export function triggeredFraction(
  rule: QuorumRule,
  voters: readonly Trigger[],
  origin: EventOrigin | undefined,
  network: StationNetwork,
): number {
  const centre = origin?.position ?? voters[0]?.position;
  if (centre === undefined) return 0;
  const onTime = voters.filter((voter) => origin === undefined || matchesPredictedArrival(rule, origin, voter));
  const distances = onTime.map(({ position }) => distanceM(centre, position)).sort((a, b) => a - b);
  const radiusM = distances[Math.ceil(VOTER_QUANTILE * distances.length) - 1] ?? 0;
  const triggered = distances.filter((distance) => distance <= radiusM).length;
  const lastUs = Math.max(...onTime.map(({ onsetUs }) => onsetUs));
  const isReached = ({ position, heardUntilUs }: OnlineStation): boolean =>
    origin === undefined
      ? heardUntilUs - lastUs >= TRIGGER_DELAY_S * 1e6
      : phaseResidualsS(rule, origin, { position, onsetUs: heardUntilUs }).fastS >= TRIGGER_DELAY_S;
  // A station that began to move with the others is not quiet, even if the motion was too weak to trigger it.
  const hasBegun = ({ device }: OnlineStation): boolean => {
    const { resumedUs, onsetUs = -Infinity } = network.moving?.get(device) ?? {};
    return resumedUs !== undefined || onsetUs >= (voters[0]?.onsetUs ?? 0);
  };
  // Like votes, silent stations count once per site and owner.
  const votes = new IndependentVoteCounter();
  for (const voter of voters) votes.add(voter);
  const quiet = [...network.onlineStations(centre, radiusM)].filter(
    (one) => isReached(one) && votes.add(one) && !hasBegun(one),
  );
  return triggered === 0 ? 0 : triggered / (triggered + quiet.length);
}

/** Whether the onset lies between the fast and the slow arrival, as opposed to the coda. */
function matchesPredictedArrival(rule: QuorumRule, origin: EventOrigin, trigger: Trigger): boolean {
  const { fastS, slowS } = phaseResidualsS(rule, origin, trigger);
  const withinS = arrivalToleranceS(rule, origin);
  return fastS >= -withinS && slowS <= withinS;
}
