/** What three public stations outside a town change in its warnings. */
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import { alignColumns } from '../../../testbed/report/tables.ts';
import { replayRecording } from './replay-recording.ts';
import { formatValue, meanAbsolute, medianOrNull, withoutNulls } from './report-values.ts';
import { scoreRecording, type RecordingScore } from './score-recording.ts';
import type { EarthquakeCase } from './simulate-recording.ts';
import type { TownRun } from './towns.ts';
import { recordedDeviceIds } from './transform-recording.ts';

const STATIONS = 3;
const DELAY_S = 6;
/** From the town's stations, and from each other. */
const APART_M = 20_000;
/** A warning counts as earlier or later from this difference. */
const NOTICEABLE_S = 1;

type Devices = EarthquakeCase['devices'];

/** One replay, scored at the town's own sites and at the network's others. */
interface TownScore {
  readonly inside: RecordingScore;
  readonly outside: RecordingScore;
}

export interface Comparison {
  readonly alone: TownScore;
  readonly withDistant: TownScore;
}

/** Undefined if the network has too few distant stations. */
export function compareWithDistantStations(
  network: EarthquakeCase,
  town: TownRun,
  rules: readonly Rule[],
): Comparison | undefined {
  const positions = town.devices.flatMap(({ position }) => position ?? []);
  const distant = chooseDistantStations(network, positions);
  if (distant.length < STATIONS) return undefined;

  const ownIds = idsOf(town.devices);
  const distantIds = idsOf(distant);
  const recording = network.recording
    .filter(({ device_id: id }) => ownIds.has(id) || distantIds.has(id))
    .map((second) => (distantIds.has(second.device_id) ? { ...second, cloud_t: second.cloud_t + DELAY_S } : second))
    .sort((a, b) => a.cloud_t - b.cloud_t);

  const { quake, devices } = network;
  const places = [{ name: 'town', ...centreOf(positions) }];
  const inside = quake.observed?.filter(({ device }) => ownIds.has(device));
  const outside = quake.observed?.filter(({ device }) => !ownIds.has(device) && !distantIds.has(device));
  const score = (transitions: TownRun['transitions']): TownScore => ({
    inside: scoreRecording({ ...quake, observed: inside }, transitions, devices, places),
    outside: scoreRecording({ ...quake, observed: outside }, transitions, devices, places),
  });
  return {
    alone: score(town.transitions),
    withDistant: score(replayRecording(recording, [...town.devices, ...distant], rules)),
  };
}

/** Chooses the nearest stations that stand far enough apart, wherever the earthquake was. */
function chooseDistantStations(network: EarthquakeCase, townPositions: readonly Position[]): Devices {
  const centre = centreOf(townPositions);
  const sending = new Set(recordedDeviceIds(network.recording));
  const nearestFirst = network.devices
    .flatMap((one) => (one.position && sending.has(one.device) ? { ...one, position: one.position } : []))
    .sort((a, b) => distanceM(centre, a.position) - distanceM(centre, b.position));

  const chosen: typeof nearestFirst = [];
  for (const station of nearestFirst) {
    const occupied = [...townPositions, ...chosen.map(({ position }) => position)];
    if (occupied.every((other) => distanceM(other, station.position) >= APART_M)) chosen.push(station);
    if (chosen.length === STATIONS) break;
  }
  return chosen;
}

function centreOf(positions: readonly Position[]): Position {
  return {
    lat: sum(positions.map(({ lat }) => lat)) / positions.length,
    lon: sum(positions.map(({ lon }) => lon)) / positions.length,
  };
}

function idsOf(devices: Devices): ReadonlySet<string> {
  return new Set(devices.map(({ device }) => device));
}

export function reportDistantStations(towns: readonly Comparison[]) {
  const alone = summarise(towns, 'alone');
  const withDistant = summarise(towns, 'withDistant');
  const gainsS = withoutNulls(towns.map(warningGainS));
  const earlier = gainsS.filter((gainS) => gainS >= NOTICEABLE_S).length;
  const later = gainsS.filter((gainS) => gainS <= -NOTICEABLE_S).length;

  const heading = [`${towns.length} towns`, 'alone', `with ${STATIONS} distant stations, ${DELAY_S} s late`];
  const rows = Object.entries(alone).map(([key, value]) => [
    key,
    formatValue(value),
    formatValue(withDistant[key] ?? null),
  ]);
  return {
    fields: { distant_stations: { towns: towns.length, alone, with_distant: withDistant, earlier, later } },
    lines: [...alignColumns([heading, ...rows]), `warned a second or more earlier: ${earlier}; later: ${later}`],
    problems: [],
  };
}

/** Errors and warning times are of the towns that have them on both sides, so that the sides can be compared. */
function summarise(towns: readonly Comparison[], side: keyof Comparison): Record<string, number | null> {
  const scores = towns.map((town) => town[side]);
  const bothAlerted = towns.filter(({ alone, withDistant }) => alone.inside.detected && withDistant.inside.detected);
  const alerts = bothAlerted.map((town) => town[side].inside);
  const epicentreErrorsKm = alerts.map((alert) => alert.epicentre_error_km_final);
  const warningsS = towns.filter((town) => warningGainS(town) !== null).map((town) => warningS(town[side]));
  return {
    alerted: scores.filter(({ inside }) => inside.detected).length,
    warned: scores.filter((score) => warningS(score) !== null).length,
    false_alerts: sum(scores.map(({ inside }) => inside.false_alerts)),
    magnitude_error_after_5_s: meanAbsolute(alerts.map((alert) => alert.magnitude_error_after_5_s)),
    magnitude_error_final: meanAbsolute(alerts.map((alert) => alert.magnitude_error_final)),
    median_epicentre_error_km: medianOrNull(epicentreErrorsKm, 1),
    median_warning_s: medianOrNull(warningsS, 1),
    needless_in_town: sum(scores.map(({ inside }) => inside.sites?.needless.length ?? 0)),
    needless_outside: sum(scores.map(({ outside }) => outside.sites?.needless.length ?? 0)),
    too_high_outside: sum(scores.map(({ outside }) => outside.outcomes.two_classes_too_high)),
  };
}

function warningS({ inside }: TownScore): number | null {
  return inside.places[0]?.warning_s_before_s_wave ?? null;
}

/** How much earlier the town is warned with the distant stations. Null unless it is warned both with and without them. */
function warningGainS({ alone, withDistant }: Comparison): number | null {
  const beforeS = warningS(alone);
  const afterS = warningS(withDistant);
  return beforeS === null || afterS === null ? null : afterS - beforeS;
}
