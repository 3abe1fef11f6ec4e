/** A dead sensor may go on reporting noise. Only an earthquake shows that it does not respond. */
import { shakingAt } from '../../../seismology/shaking.ts';
import { maxWarnedDistanceM } from '../../../seismology/estimate-shaking.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import type { QuorumState } from '../quorum-state.ts';
import { isThinned } from '../thinning.ts';
import type { StationNetwork } from '../trigger.ts';
import { statusOfEarthquake, type DetectedEarthquake } from './detected-earthquake.ts';

/** Intensity IV is about ten times the noise of the noisiest usable sensor. */
const UNMISSABLE_INTENSITY = 4;

/** Adds the stations that reported nothing during an earthquake that has ended. An exercise says nothing about real sensors. */
export function withUnresponsiveStations(
  rule: QuorumRule,
  known: readonly string[] | undefined,
  event: DetectedEarthquake,
  network: StationNetwork,
): readonly string[] | undefined {
  const { origin, shaking, members, measurements = [] } = event;
  if (origin === undefined || shaking === undefined || isThinned(event) || statusOfEarthquake(rule, event) !== 'Actual')
    return known;
  const heard = new Set([...members, ...measurements].map(({ device }) => device));
  const silent = [...network.onlineStations(origin.position, maxWarnedDistanceM(shaking, origin.position))].filter(
    ({ device, position }) =>
      !heard.has(device) && (shakingAt({ shaking }, position)?.intensity ?? 0) >= UNMISSABLE_INTENSITY,
  );
  return [...(known ?? []), ...silent.map(({ device }) => device)];
}

/** A station that reports anything responds after all. */
export function asResponsive(state: QuorumState, device: string): QuorumState {
  if (state.unresponsive?.includes(device) !== true) return state;
  return { ...state, unresponsive: state.unresponsive.filter((other) => other !== device) };
}
