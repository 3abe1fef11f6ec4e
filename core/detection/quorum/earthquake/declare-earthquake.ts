/** Declares a new earthquake: from picks that no known one explains, or from strong motion at two sites. */
import { distanceM } from '../../../geo/position.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { adaptQuorumToOnlineStations } from '../adapt.ts';
import { reviseChangedEvents } from '../publish-event.ts';
import { arrivalToleranceS } from '../quorum-event.ts';
import type { AssociationResult, QuorumState } from '../quorum-state.ts';
import {
  addEvent,
  coincidentTriggers,
  eventOfGroup,
  firstSufficient,
  nearestTriggers,
  votesNeeded,
} from '../raise-event.ts';
import { independentVoters, type ShakingStation, type StationNetwork, type Trigger } from '../trigger.ts';
import { coincidenceWindowS } from '../window.ts';
import { describeEarthquake, statusOfEarthquake, type DetectedEarthquake } from './detected-earthquake.ts';
import { eventsForStatus, EXPLAINING_RATE, isSameRupture, knownRate } from './explain.ts';
import { findSameEarthquake, mergeEarthquakes } from './merge-earthquakes.ts';
import { nucleate } from './nucleate.ts';
import { explainOtherwise, isHighFrequency } from './other-causes.ts';
import { asCodaOf } from './picks.ts';
import { reviseEarthquake, startEarthquake } from './publish-earthquake.ts';
import { startsRenewal } from './renewal.ts';
import { samplerEffort } from './sampler-effort.ts';
import { detectStrongMotionEvent } from './strong-motion-quorum.ts';

/** Widens the coincidence window by the S-P time at 200 km: neighbours may trigger on different phases. */
const S_AFTER_P_S = 25;
/** With fewer draws, the sampler underrates the odds of a new source. */
const MIN_SEARCH_EFFORT = 0.3;

export function declareFromPicks(
  rule: QuorumRule,
  before: QuorumState,
  newest: Trigger,
  network: StationNetwork,
  nowUs: number,
): AssociationResult | undefined {
  const candidates = unassociatedPicks(rule, before, newest, network);
  if (independentVoters(candidates).length < rule.k) return undefined;
  const isMeasured = network.moving?.has(newest.device) === true;
  const adapted = adaptQuorumToOnlineStations(rule, newest.position, network);
  // The odds already weigh silence. Only high-frequency triggers, correlated in a storm, need the stricter fraction.
  const local = isMeasured && !isHighFrequency(newest, network) ? { ...adapted, fraction: rule.fraction } : adapted;
  // Amplitudes can tell two earthquakes apart without more votes.
  const unmeasured = eventsForStatus(rule, before.events, newest.status).filter(
    (one) => one.measurements === undefined,
  );
  const needed = votesNeeded(local, unmeasured, newest);
  const around = nearestTriggers(candidates, newest, needed);
  if (isMeasured && isScattered(local, around, newest, needed, network)) return undefined;
  const otherRateOf = explainOtherwise(rule, before, newest, network);
  const effort = Math.max(MIN_SEARCH_EFFORT, samplerEffort(nowUs, before.events, nowUs));
  const groups = nucleate(local, before, around, newest, network, { otherRateOf, effort });
  const group = firstSufficient(local, groups, newest, needed);
  const [origin, first] = [group?.origin, group?.members[0]];
  if (group === undefined || origin === undefined || first === undefined) return undefined;
  // A pick that has joined an earthquake may already be its subject.
  const subject = first.codaOf === undefined ? first.id : `${first.id}-${Math.round(nowUs / 1000)}`;
  const found = { ...eventOfGroup(rule, local, group, subject, nowUs), posterior: group.posterior };
  const known = eventsForStatus(rule, before.events, statusOfEarthquake(rule, found));
  if (known.some((other) => isSameRupture(rule, other, origin))) return undefined;
  const event = startEarthquake(rule, found, before.events, network);
  const { state, transitions } = announce(rule, before, event, group.fraction, network);
  const latest = state.events.at(-1)?.subject ?? subject;
  // Measured picks are consumed later, on joining. An Actual pick used in an exercise stays open for an Actual alert.
  const open = before.open.flatMap((pick) => {
    if (!group.members.includes(pick)) return pick;
    const isSpent = network.moving?.has(pick.device) !== true && eventsForStatus(rule, [event], pick.status).length > 0;
    return isSpent ? [] : asCodaOf(latest, pick);
  });
  return { state: { ...state, open }, transitions };
}

export function declareFromStrongMotion(
  rule: QuorumRule,
  before: QuorumState,
  station: ShakingStation,
  network: StationNetwork,
  nowUs: number,
): AssociationResult | undefined {
  const pair = detectStrongMotionEvent(rule, before.events, station, network);
  if (pair === undefined) return undefined;
  const isRenewal = startsRenewal(rule, before, station) || undefined;
  const found = { ...pair, isRenewal, locatedFrom: 0, raisedUs: nowUs, shookUs: station.untilUs };
  return announce(rule, before, startEarthquake(rule, found, before.events, network), 1, network);
}

/** Raises an alert, or updates the one that this earthquake already has. */
function announce(
  rule: QuorumRule,
  before: QuorumState,
  found: DetectedEarthquake,
  fraction: number,
  network: StationNetwork,
): AssociationResult {
  const raised = addEvent(before, found, describeEarthquake(rule, found, 'raised', fraction));
  const known = findSameEarthquake(rule, found, before.events);
  if (known === undefined) return raised;
  const events = before.events.map((event) => (event === known ? mergeEarthquakes(known, found) : event));
  return reviseChangedEvents(before, { ...raised.state, events }, (event) =>
    reviseEarthquake(rule, event, events, network, found.raisedUs),
  );
}

/** The open picks that may have one source with the newest. None if a known earthquake explains that one. */
function unassociatedPicks(
  rule: QuorumRule,
  { open, events }: QuorumState,
  newest: Trigger,
  network: StationNetwork,
): readonly Trigger[] {
  const isUnassociated = (pick: Trigger): boolean => knownRate(rule, events, pick, network) < EXPLAINING_RATE;
  if (open.length < rule.k || !isUnassociated(newest)) return [];
  const phasesS = network.moving?.has(newest.device) === true ? S_AFTER_P_S : 0;
  // High frequencies do not travel far, so two such picks can only be P waves.
  const windowS = (apartM: number, pick: Trigger): number =>
    isHighFrequency(newest, network) && isHighFrequency(pick, network)
      ? arrivalToleranceS(rule) + apartM / (rule.wave?.fast_m_s ?? Infinity)
      : coincidenceWindowS(rule, apartM) + phasesS;
  return coincidentTriggers(rule, open, newest, windowS).filter(isUnassociated);
}

/** Saves the search for a source when the triggers are so few among their neighbours that no group can reach `fraction`. */
function isScattered(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  { position }: Trigger,
  needed: number,
  network: StationNetwork,
): boolean {
  const radiusM =
    triggers.map((one) => distanceM(one.position, position)).sort((a, b) => a - b)[needed - 1] ?? Infinity;
  // Every group lies within a circle of half this radius or more, which has a quarter of the area, or an eighth at a coast.
  return independentVoters([...network.onlineStations(position, radiusM)]).length * rule.fraction > 8 * needed;
}
