/** Applies a station's motion report to the earthquake that caused it. */
import type { QuorumRule } from '../../rules/rule.ts';
import type { QuorumState } from '../quorum-state.ts';
import type { ShakingStation } from '../trigger.ts';
import { findEventForMotion, isShakenBy, isStillGrowing, withoutMotionOf, withStationMotion } from './measurement.ts';
import { withRenewedIntensity } from './renewal.ts';

export function applyMotionReport(
  rule: QuorumRule,
  before: QuorumState,
  station: ShakingStation,
  atUs: number,
): QuorumState {
  const state = withRenewedIntensity(rule, withoutFaultyVote(before, station), station);
  // The known source keeps the amplitudes of renewed shaking too. Without them, the other stations pull it away.
  const sources = state.events.filter(({ isRenewal }) => !isRenewal);
  const known = findEventForMotion(rule, sources, station);
  if (known === undefined) return state;
  const isOwn = isShakenBy(rule, known, station) || isStillGrowing(known, station);
  const others = state.events.filter((event) => event !== known);
  const measured = withStationMotion(rule, known, withoutMotionOf(others, station), isOwn);
  if (measured === known) return state;
  const after = station.strong && isOwn ? { ...measured, shookUs: Math.max(known.shookUs, atUs) } : measured;
  return { ...state, events: state.events.map((event) => (event === known ? after : event)) };
}

/** Withdraws a vote that turns out to have been a knock on the sensor. It still counts towards quarantine. */
function withoutFaultyVote(state: QuorumState, station: ShakingStation): QuorumState {
  if (station.fault === undefined) return state;
  const open = state.open.filter(
    ({ device, onsetUs }) => device !== station.trigger.device || onsetUs < station.onsetUs - 1e6,
  );
  return open.length === state.open.length ? state : { ...state, open };
}
