/** Picks in a coda are weak evidence. The search for their source offsets that by expecting an aftershock. */
import { distanceM } from '../../../geo/position.ts';
import type { Mainshock } from '../../../seismology/source.ts';
import type { QuorumRule } from '../../rules/rule.ts';
import type { QuorumState } from '../quorum-state.ts';
import type { StationNetwork, Trigger } from '../trigger.ts';
import { expectsAftershocks } from './aftershock-areas.ts';

/** An aftershock area keeps no origin time. It only matters that the earthquake's waves have crossed the area. */
const LONG_AGO_US = 0;

/** The nearest earthquake whose aftershock a pick may be. */
export function findMainshock(
  rule: QuorumRule,
  state: QuorumState,
  pick: Trigger,
  network: StationNetwork,
): Mainshock | undefined {
  const awayM = ({ position }: Mainshock): number => distanceM(position, pick.position);
  const earlier =
    state.events.length > 0
      ? state.events.flatMap(({ origin }) => origin ?? [])
      : endedEarthquakes(rule, state, pick, network);
  const [nearest] = earlier.toSorted((a, b) => awayM(a) - awayM(b));
  return nearest && { position: nearest.position, timeUs: nearest.timeUs, isInCoda: pick.isInCoda };
}

/** A coda can outlast its alert, so ended earthquakes count at a station that has moved for as long as an alert lasts. */
function endedEarthquakes(
  rule: QuorumRule,
  state: QuorumState,
  pick: Trigger,
  { moving }: StationNetwork,
): readonly Mainshock[] {
  const movingSinceUs = moving?.get(pick.device)?.whole.onsetUs ?? Infinity;
  const isStillMoving = pick.onsetUs - movingSinceUs >= rule.clear_after_s * 1e6;
  if (!isStillMoving || !expectsAftershocks(state, pick.position)) return [];
  return (state.aftershockAreas ?? []).map(({ position }) => ({ position, timeUs: LONG_AGO_US }));
}
