/** Applies a station's motion report: it either updates the earthquake that caused it, or helps to raise a new one. */
import type { QuorumRule } from '../../rules/rule.ts';
import { emitUpdateIfChanged, addRaisedEvent } from '../publish-event.ts';
import type { QuorumEvent, QuorumTransition } from '../quorum-event.ts';
import type { AssociationResult, QuorumState } from '../quorum-state.ts';
import { relocateEvent } from '../relocate.ts';
import type { ShakingStation, StationNetwork } from '../trigger.ts';
import { findEventForMotion, withStationMotion } from './measurement.ts';
import { detectStrongMotionEvent } from './strong-motion-quorum.ts';

export function applyMotionReport(
  rule: QuorumRule,
  before: QuorumState,
  station: ShakingStation,
  network: StationNetwork,
  nowUs: number,
): AssociationResult {
  // Withdraw a vote that turns out to have been a knock on the sensor. It still counts towards quarantine.
  const open = before.open.filter(
    ({ device, onsetUs }) =>
      station.fault === undefined || device !== station.trigger.device || onsetUs < station.onsetUs - 1e6,
  );
  const state = open.length === before.open.length ? before : { ...before, open };
  const found = detectStrongMotionEvent(rule, state.events, station, network);
  if (found !== undefined) {
    const event = { ...found, locatedFrom: 0, raisedUs: nowUs, shookUs: station.untilUs };
    return addRaisedEvent(rule, state, event, network, 1);
  }
  const known = findEventForMotion(rule, state.events, station);
  if (known === undefined) return { state, transitions: [] };
  const transitions: QuorumTransition[] = [];
  // Use the station's clock, so that a replay publishes the same versions.
  const atUs = Math.min(station.untilUs, nowUs);
  const measured = withStationMotion(rule, known, state.events.slice(0, state.events.indexOf(known)), station);
  const shaken: QuorumEvent = station.strong ? { ...measured, shookUs: Math.max(known.shookUs, atUs) } : measured;
  const after = emitUpdateIfChanged(
    rule,
    hasNewOnset(known, shaken, station) ? relocateEvent(rule, shaken, network) : shaken,
    network,
    transitions,
    atUs,
  );
  return { state: { ...state, events: state.events.map((event) => (event === known ? after : event)) }, transitions };
}

function hasNewOnset(before: QuorumEvent, after: QuorumEvent, { trigger }: ShakingStation): boolean {
  const [was, is] = [before, after].map(({ measurements }) =>
    measurements?.find(({ device }) => device === trigger.device),
  );
  return is?.onset !== was?.onset || is?.laterOnsetUs !== was?.laterOnsetUs;
}
