/**
 * The associator of earthquake rules. It builds on the stages of the plain quorum, and adds amplitudes.
 *
 *   pick ──▶ associate with a known ──▶ measure ──▶ estimate hypocentre, ──▶ declare a new earthquake from
 *            earthquake                 amplitudes  magnitude and shaking    what the known ones do not explain
 */
import type { QuorumRule } from '../../rules/rule.ts';
import type { Associator } from '../associator-interface.ts';
import { reviseChangedEvents } from '../publish-event.ts';
import type { QuorumState } from '../quorum-state.ts';
import { isRedundant } from '../thinning.ts';
import { hasNewVote, healthyStations } from '../votes.ts';
import { applyMotionReport } from './apply-motion-report.ts';
import { declareFromPicks, declareFromStrongMotion } from './declare-earthquake.ts';
import { describeEarthquake, shakingEndsUs, type DetectedEarthquake } from './detected-earthquake.ts';
import { endEarthquakes } from './end-earthquakes.ts';
import { eventsForStatus } from './explain.ts';
import { isShakenBy } from './measurement.ts';
import { recordMotion } from './motion-reports.ts';
import { addPicks, associatePicks, pickToWeigh, type StationReport } from './picks.ts';
import { reviseEarthquake } from './publish-earthquake.ts';
import { isSameEarthquake } from './same-earthquake.ts';
import { asResponsive } from './unresponsive.ts';

/** Without a magnitude, an earthquake is assumed to be felt for this long after its last trigger. */
const UNKNOWN_SHAKING_US = 30e6;

export const earthquakeAssociator: Associator = {
  recordMotion,

  associate(rule, before, { kind, trigger, motion }, stations, nowUs) {
    const report = { kind, trigger, station: motion && stations.moving?.get(trigger.device) };
    if (repeatsNeighbours(rule, before, report)) return { state: before, transitions: [] };
    const atUs = Math.min(report.station?.untilUs ?? nowUs, nowUs);

    const picked = addPicks(rule, asResponsive(before, trigger.device), report, stations, nowUs);
    const isNewPick = kind !== 'updated' && hasNewVote(before, picked, trigger.device);
    const network = healthyStations(rule, stations, picked, nowUs);
    const trusted = network.isExcluded?.(trigger.device) === true ? undefined : report.station;

    const associated = isNewPick ? associatePicks(rule, picked, report, network) : picked;
    const measured = trusted ? applyMotionReport(rule, associated, trusted, atUs) : associated;
    const { state, transitions } = reviseChangedEvents(before, measured, (event) =>
      reviseEarthquake(rule, event, measured.events, network, atUs),
    );

    const pick = pickToWeigh(state, report, isNewPick, nowUs);
    const declared =
      (pick && declareFromPicks(rule, state, pick, network, nowUs)) ??
      (trusted && declareFromStrongMotion(rule, state, trusted, network, nowUs));
    return { state: declared?.state ?? state, transitions: [...transitions, ...(declared?.transitions ?? [])] };
  },

  advance(rule, before, stations, nowUs) {
    const network = healthyStations(rule, stations, before, nowUs);
    const onsetsOnly = { events: before.events.filter(({ measurements }) => measurements === undefined) };
    const revised = reviseChangedEvents(onsetsOnly, before, (event) =>
      reviseEarthquake(rule, event, before.events, network, nowUs),
    );
    const { state, transitions } = endEarthquakes(rule, revised.state, network, nowUs);
    return { state, transitions: [...revised.transitions, ...transitions] };
  },

  describe: describeEarthquake,
  // The triggers of the other stations' later readings may still be waiting.
  silenceUntilUs: (receivedUs) => receivedUs,
  warningEndsUs: (_rule, event: DetectedEarthquake) =>
    event.shaking?.magnitude === undefined ? event.shookUs + UNKNOWN_SHAKING_US : shakingEndsUs(event),
  isCoveredBy: isSameEarthquake,
};

/** Whether the report only shows a large earthquake that is already followed at the stations next to this one. */
function repeatsNeighbours(rule: QuorumRule, { events }: QuorumState, { trigger, station }: StationReport): boolean {
  return (
    station !== undefined &&
    eventsForStatus(rule, events, trigger.status).some(
      (event) => isRedundant(event, trigger) && isShakenBy(rule, event, station),
    )
  );
}
