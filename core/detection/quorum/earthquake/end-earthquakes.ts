/** Ends the earthquakes that are over or were none, and keeps what they have shown about the network and the region. */
import type { QuorumRule } from '../../rules/rule.ts';
import { endingOf, quietFromUs, withoutEnded } from '../end-event.ts';
import { eventCentreOf } from '../quorum-event.ts';
import type { AssociationResult, QuorumState } from '../quorum-state.ts';
import type { StationNetwork } from '../trigger.ts';
import { expireVotes } from '../votes.ts';
import { addAftershockArea, expectsAftershocks } from './aftershock-areas.ts';
import { describeEarthquake, shakingEndsUs, type DetectedEarthquake } from './detected-earthquake.ts';
import { isConfirmedByMotion } from './strong-motion-quorum.ts';
import { withUnresponsiveStations } from './unresponsive.ts';

export function endEarthquakes(
  rule: QuorumRule,
  before: QuorumState,
  network: StationNetwork,
  nowUs: number,
): AssociationResult {
  const endings = before.events.flatMap((event) => {
    const isOver = nowUs >= Math.max(quietFromUs(rule, event), shakingEndsUs(event));
    return !isOver && isConfirmedByMotion(event) ? [] : (endingOf(rule, event, network, isOver) ?? []);
  });
  let state = expireVotes(rule, before, nowUs);
  if (state.aftershockAreas?.some(({ untilUs }) => untilUs < nowUs) === true)
    state = { ...state, aftershockAreas: state.aftershockAreas.filter(({ untilUs }) => untilUs >= nowUs) };
  for (const { event } of endings.filter(({ kind }) => kind === 'cleared')) {
    const unresponsive = withUnresponsiveStations(rule, state.unresponsive, event, network);
    const aftershockAreas = event.shaking && addAftershockArea(state.aftershockAreas ?? [], event);
    state = { ...state, ...(unresponsive?.length && { unresponsive }), ...(aftershockAreas && { aftershockAreas }) };
  }
  const isAftershock = (event: DetectedEarthquake): boolean =>
    expectsAftershocks({ ...state, events: state.events.filter((other) => other !== event) }, eventCentreOf(event));
  return {
    state: withoutCodaOfEnded(withoutEnded(rule, state, endings, nowUs, isAftershock)),
    transitions: endings.map(({ event, kind, fraction }) => describeEarthquake(rule, event, kind, fraction)),
  };
}

function withoutCodaOfEnded(state: QuorumState): QuorumState {
  const active = new Set(state.events.map(({ subject }) => subject));
  const open = state.open.filter(({ codaOf }) => codaOf === undefined || active.has(codaOf));
  return open.length === state.open.length ? state : { ...state, open };
}
