/**
 * One earthquake can be found twice, by two groups of stations: the first group may be too small or too far away to
 * predict the second. The second finding then joins the first alert, and improves its estimate.
 */
import { distanceM } from '../../../geo/position.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import { arrivalToleranceS } from '../quorum-event.ts';
import { independentVoters, sortedByOnset } from '../trigger.ts';
import { statusOfEarthquake, type DetectedEarthquake } from './detected-earthquake.ts';
import { isPassing } from './explain.ts';
import { FRESH_US, MAX_PAIR_M } from './strong-motion-quorum.ts';

/** The active earthquake that a new finding only repeats. An aftershock or main shock began after its alert. */
export function findSameEarthquake(
  rule: QuorumRule,
  found: DetectedEarthquake,
  active: readonly DetectedEarthquake[],
): DetectedEarthquake | undefined {
  const [first] = found.members;
  if (first === undefined) return undefined;
  return active.find((known) => {
    const voters = independentVoters(known.members);
    const isUnderWay = first.onsetUs <= known.raisedUs + arrivalToleranceS(rule) * 1e6;
    if (!isUnderWay || statusOfEarthquake(rule, known) !== statusOfEarthquake(rule, found)) return false;
    // Strong motion at two sites does not say where its waves have been, so it is enough that it was near.
    if (found.strongMotionStatus !== undefined) {
      const isNear = voters.some(({ position }) => distanceM(position, first.position) <= MAX_PAIR_M);
      return isNear && found.raisedUs - known.raisedUs <= FRESH_US;
    }
    const explained = voters.filter(({ position, onsetUs }) => isPassing(rule, found, position, onsetUs, 0.5));
    return explained.length > voters.length / 2;
  });
}

/** The known earthquake with the stations of both, due for a new search of its source. */
export function mergeEarthquakes(known: DetectedEarthquake, found: DetectedEarthquake): DetectedEarthquake {
  const oneEach = <T extends { readonly device: string }>(all: readonly T[]): T[] =>
    all.filter(({ device }, at) => all.findIndex((other) => other.device === device) === at);
  const { measurements: had = [] } = known;
  const measurements = oneEach([...had.filter(({ onset }) => onset), ...(found.measurements ?? []), ...had]);
  return {
    ...known,
    members: oneEach(sortedByOnset([...known.members, ...found.members])),
    measurements: measurements.length === 0 ? undefined : measurements,
    strongMotionStatus: known.strongMotionStatus ?? found.strongMotionStatus,
    origin: found.origin ?? known.origin,
    isRenewal: found.origin === undefined ? known.isRenewal : undefined,
    shookUs: Math.max(known.shookUs, found.shookUs),
    locatedFrom: 0,
    staleness: 1,
    estimatedUs: undefined,
  };
}
