import type { ReplayDevice, ReplayTransition } from '../../../core/detection/engine/detection-replay.ts';
import type { QuorumTransition } from '../../../core/detection/quorum/quorum-event.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import type { CataloguedQuake } from './network-folder.ts';
import { MATCH_WINDOW } from './replay-recording.ts';

export interface AlertVersion extends QuorumTransition {
  readonly publishedUs: number;
}

/** Every published version of one alert, oldest first. */
export type AlertHistory = readonly AlertVersion[];

export interface MatchedAlert {
  readonly history: AlertHistory;
  /** Without leading versions that described an earlier earthquake. Never empty. */
  readonly versions: AlertHistory;
}

/** No P wave in the crust or upper mantle is faster. */
const FASTEST_WAVE_M_S = 8200;
const SLOWEST_WAVE_M_S = 3500;
/** Covers device clocks and catalogues that round to whole seconds. */
const EARLY_ONSET_S = 3;
/** A mislocation shifts the origin time, so the travel time over the location error is allowed on top of this. */
const ORIGIN_TIME_WITHIN_S = 10;
/** Errors that each add one unit of misfit. */
const MISFIT_UNIT = { timeS: 5, distanceM: 30_000 };
/** An alert without an origin ranks below one that is located well. */
const MISFIT_WITHOUT_ORIGIN = 3;

/** Pairs alerts with earthquakes one to one, the best fit in origin time and place first. */
export function matchAlertsToQuakes(
  quakes: readonly CataloguedQuake[],
  transitions: readonly ReplayTransition[],
  devices: readonly ReplayDevice[],
) {
  const positions = new Map(devices.map(({ device, position }) => [device, position]));
  const histories = alertHistories(transitions);
  const pairs = histories.flatMap((history) =>
    quakes.flatMap((quake) => {
      const start = history.findIndex((version) => couldBeCausedBy(quake, version, positions));
      const versions = start < 0 ? [] : history.slice(start);
      const misfit = Math.min(...versions.map((version) => misfitOf(quake, version)));
      return Number.isFinite(misfit) ? [{ quake, history, versions, misfit }] : [];
    }),
  );
  const matched = new Map<CataloguedQuake, MatchedAlert>();
  const unmatched = new Set(histories);
  for (const { quake, history, versions } of pairs.sort((a, b) => a.misfit - b.misfit)) {
    if (!matched.has(quake) && unmatched.delete(history)) matched.set(quake, { history, versions });
  }
  return {
    matched,
    /** Alerts for no catalogued earthquake, and second alerts for one. */
    phantoms: [...unmatched],
  };
}

export function alertHistories(transitions: readonly ReplayTransition[]): readonly AlertHistory[] {
  const ofQuorums = transitions.filter((decided) => decided.of === 'quorum');
  const byAlert = Map.groupBy(ofQuorums, ({ rule, transition }) => `${rule.id}|${transition.subject}`);
  return [...byAlert.values()].map((all) =>
    all.map(({ nowUs, transition }) => ({ ...transition, publishedUs: nowUs })),
  );
}

/** False if most of the evidence is older than the earthquake's first wave, as that of a foreshock is. */
function couldBeCausedBy(
  quake: CataloguedQuake,
  { kind, publishedUs, evidence }: AlertVersion,
  positions: ReadonlyMap<string, Position | undefined>,
): boolean {
  if (publishedUs < quake.originUs || kind === 'cleared' || kind === 'cancelled') return false;
  const early = evidence.readings.filter(({ device, time_us: timeUs }) => {
    const travelS = distanceM(quake, positions.get(device) ?? quake) / FASTEST_WAVE_M_S;
    return (timeUs - quake.originUs) / 1e6 < travelS - EARLY_ONSET_S;
  });
  return early.length <= evidence.readings.length / 2;
}

/** Infinite if the version cannot describe this earthquake. */
function misfitOf(quake: CataloguedQuake, { position, atUs, evidence: { origin } }: AlertVersion): number {
  const awayM = distanceM(quake, origin ?? position);
  const offS = Math.abs((origin?.time_us ?? atUs) - quake.originUs) / 1e6;
  if (awayM > Math.max(MATCH_WINDOW.withinM, 2 * (origin?.error_m ?? 0))) return Infinity;
  if (offS > (origin ? ORIGIN_TIME_WITHIN_S : MATCH_WINDOW.withinS) + awayM / SLOWEST_WAVE_M_S) return Infinity;
  if (origin === undefined) return MISFIT_WITHOUT_ORIGIN + offS / MATCH_WINDOW.withinS + awayM / MATCH_WINDOW.withinM;
  return offS / MISFIT_UNIT.timeS + awayM / MISFIT_UNIT.distanceM;
}
