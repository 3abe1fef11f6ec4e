/** Finds the open triggers that have one cause with the newest. */
import { LocalPlaneProjection } from '../../geo/local-plane.ts';
import { distanceM } from '../../geo/position.ts';
import type { Posterior } from '../../seismology/source.ts';
import { Wavefield } from '../../seismology/wavefield.ts';
import type { QuorumRule } from '../rules/rule.ts';
import { locate, onsetOf, originOf, sourceModelOf, type StationRecord } from './locate.ts';
import { arrivalToleranceS, type EventOrigin, type QuorumEvent } from './quorum-event.ts';
import { triggeredFraction } from './triggered-fraction.ts';
import { independentVoters, SAME_ARRIVAL_US, type StationNetwork, type Trigger } from './trigger.ts';

export interface TriggerGroup {
  /** Sorted by onset. */
  readonly members: readonly Trigger[];
  readonly fraction: number;
  readonly origin?: EventOrigin | undefined;
  readonly posterior?: Posterior | undefined;
}

/**
 * For rules without a wave: each trigger with the later ones near it. Earlier triggers may be unrelated.
 *
 * @param triggers sorted by onset
 */
export function* groupsByDistance(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  network: StationNetwork,
): Iterable<TriggerGroup> {
  for (const [index, first] of triggers.entries()) {
    const members = triggers
      .slice(index)
      .filter(({ position }) => distanceM(position, first.position) <= rule.within_m);
    yield { members, fraction: triggeredFraction(rule, independentVoters(members), undefined, network) };
  }
}

/**
 * For rules with a wave: the triggers that fit the most probable source of the newest. Where motion is measured, that
 * source must be more probable than noise and the known earthquakes.
 *
 * @param triggers sorted by onset
 * @param otherRateOf how often, per second, a trigger like this one has another cause
 */
export function* groupsBySource(
  rule: QuorumRule,
  triggers: readonly Trigger[],
  newest: Trigger,
  network: StationNetwork,
  otherRateOf: (trigger: Trigger) => number,
  events: readonly QuorumEvent[],
): Iterable<TriggerGroup> {
  const records = independentVoters([newest, ...triggers]).map(({ device, site, owner, position }): StationRecord => {
    const own = triggers.filter((trigger) => trigger.device === device);
    const onsets = own.map((trigger) => ({ ...onsetOf(trigger), otherRate: otherRateOf(trigger) }));
    const report = network.moving?.get(device);
    if (report === undefined) return { device, site, owner, position, onsets };
    const { whole } = report;
    // The P wave of a distant or deep earthquake may move a station without triggering it.
    const isPreceded =
      events.length === 0 && !whole.isSharp && own.every(({ onsetUs }) => onsetUs - whole.onsetUs > SAME_ARRIVAL_US);
    if (isPreceded) onsets.unshift(onsetOf({ onsetUs: whole.onsetUs, isEmergent: true }));
    const isWhole = isPreceded || own.some(({ onsetUs }) => Math.abs(onsetUs - whole.onsetUs) < 1e6);
    return { device, site, owner, position, onsets, motion: isWhole ? { ...report, ...whole } : report };
  });
  const isMeasured = records.some(({ motion }) => motion !== undefined);
  const [mainshock] = events
    .flatMap(({ origin }) => (origin ? { position: origin.position, timeUs: origin.timeUs } : []))
    .sort((a, b) => distanceM(a.position, newest.position) - distanceM(b.position, newest.position));
  const { posterior, origin, best, logOdds } = locate(rule, newest, records, network, {
    mainshock: isMeasured ? mainshock : undefined,
  });
  if (isMeasured && logOdds < 0) return;
  const [model, plane] = [sourceModelOf(rule, isMeasured), new LocalPlaneProjection(newest.position)];
  // Without amplitudes, a source that nearly fits a stray trigger too can be likelier than the one that fits the others exactly.
  for (const source of isMeasured ? [best] : [best, ...posterior.sources]) {
    const [field, exact] = [new Wavefield(source, model), originOf({ ...posterior, sources: [source] }, model)];
    // An earthquake beyond `within_m` still shakes the stations, so for one the distance counts from the nearest of them.
    const awayM = ({ position }: Trigger): number => distanceM(exact.position, position);
    const nearestM = isMeasured ? Math.min(...triggers.map(awayM)) : 0;
    const members = triggers.filter((trigger) => {
      const timeS = (trigger.onsetUs - newest.onsetUs) / 1e6;
      const { fastS, slowS } = field.at(plane.toPoint(trigger.position), timeS);
      const offS = isMeasured
        ? Math.max(fastS - timeS, timeS - slowS)
        : Math.min(Math.abs(timeS - fastS), Math.abs(timeS - slowS));
      return offS <= arrivalToleranceS(rule) && awayM(trigger) <= nearestM + rule.within_m;
    });
    yield {
      members,
      fraction: triggeredFraction(rule, independentVoters(members), exact, network),
      origin,
      ...(isMeasured && { posterior }),
    };
  }
}
