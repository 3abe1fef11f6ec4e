/** Searches for a new source that explains the newest pick, and gathers the other picks that fit it. */
import { LocalPlaneProjection } from '../../../geo/local-plane.ts';
import { distanceM } from '../../../geo/position.ts';
import { Wavefield } from '../../../seismology/wavefield.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { groupsByArrivals, recordsOfTriggers, type TriggerGroup } from '../find-group.ts';
import { locate, onsetOf, originOf, sourceModelOf, type StationRecord } from '../locate.ts';
import { arrivalToleranceS } from '../quorum-event.ts';
import type { QuorumState } from '../quorum-state.ts';
import { triggeredFraction } from '../triggered-fraction.ts';
import { independentVoters, SAME_ARRIVAL_US, type StationNetwork, type Trigger } from '../trigger.ts';
import { findMainshock } from './find-mainshock.ts';

/** Well above the sampling error of the odds. */
const SURE_LOG_ODDS = 2;

/**
 * Where motion is measured, the source must be more probable than noise and the known earthquakes.
 *
 * @param picks sorted by onset
 * @param otherRateOf how often, per second, a pick like this one has another cause
 */
export function nucleate(
  rule: QuorumRule,
  state: QuorumState,
  picks: readonly Trigger[],
  newest: Trigger,
  network: StationNetwork,
  { otherRateOf, effort }: { readonly otherRateOf: (pick: Trigger) => number; readonly effort: number },
): Iterable<TriggerGroup> {
  const records = recordsOfTriggers(picks, newest, (pick) => ({ ...onsetOf(pick), otherRate: otherRateOf(pick) })).map(
    (record) => withAmplitudes(record, network, state.events.length === 0),
  );
  if (records.every(({ motion }) => motion === undefined))
    return groupsByArrivals(rule, picks, newest, records, network);
  const mainshock = findMainshock(rule, state, newest, network);
  const first = locate(rule, newest, records, network, { mainshock, effort });
  // A storm causes hundreds of searches, and the first to pass narrowly tends to be a lucky sample.
  const isNarrow = first.logOdds >= 0 && first.logOdds < SURE_LOG_ODDS;
  const { posterior, origin, best, logOdds } = isNarrow
    ? locate(rule, newest, records, network, { mainshock, earlier: first.posterior })
    : first;
  if (logOdds < 0) return [];
  const [model, plane] = [sourceModelOf(rule, true), new LocalPlaneProjection(newest.position)];
  const [field, exact] = [new Wavefield(best, model), originOf({ ...posterior, sources: [best] }, model)];
  // An earthquake beyond `within_m` still shakes the stations, so the distance counts from the nearest of them.
  const awayM = ({ position }: Trigger): number => distanceM(exact.position, position);
  const reachM = Math.min(...picks.map(awayM)) + rule.within_m;
  const members = picks.filter((pick) => {
    const timeS = (pick.onsetUs - newest.onsetUs) / 1e6;
    const { fastS, slowS } = field.at(plane.toPoint(pick.position), timeS);
    return Math.max(fastS - timeS, timeS - slowS) <= arrivalToleranceS(rule) && awayM(pick) <= reachM;
  });
  return [
    { members, fraction: triggeredFraction(rule, independentVoters(members), exact, network), origin, posterior },
  ];
}

/** @param isCalm no earthquake is active, whose coda could have moved the station before its pick */
function withAmplitudes(record: StationRecord, { moving }: StationNetwork, isCalm: boolean): StationRecord {
  const report = moving?.get(record.device);
  if (report === undefined) return record;
  const [{ whole }, { onsets }] = [report, record];
  // The P wave of a distant or deep earthquake may move a station without triggering it.
  if (isCalm && !whole.isSharp && onsets.every(({ timeUs }) => timeUs - whole.onsetUs > SAME_ARRIVAL_US)) {
    const emergent = onsetOf({ onsetUs: whole.onsetUs, isEmergent: true });
    return { ...record, onsets: [emergent, ...onsets], motion: { ...report, ...whole } };
  }
  const isWhole = onsets.some(({ timeUs }) => Math.abs(timeUs - whole.onsetUs) < 1e6);
  return { ...record, motion: isWhole ? { ...report, ...whole } : report };
}
