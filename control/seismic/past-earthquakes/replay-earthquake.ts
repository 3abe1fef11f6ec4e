/** Replays one downloaded earthquake with the shipped rules, and compares the result with what was measured. */
import { NEAR_STATION_KM, type PastEarthquake } from '../../../contracts/api/past-earthquakes.ts';
import { distanceM, type Position } from '../../../core/geo/position.ts';
import { waveArrivalMs, type Origin } from '../../../core/seismology/arrival.ts';
import { measureRecordedIntensity } from '../../../core/seismology/recorded-intensity.ts';
import { warningSeconds } from '../../../core/track-record/place-result.ts';
import { liveRecords } from '../../../platform/seismic-files/live-records.ts';
import type { SeismicRecording } from '../../../platform/seismic-files/open-recording.ts';
import { channelsOf, type RecordedStation } from '../../../platform/seismic-files/select-sensor.ts';
import {
  replayRecording,
  shippedEarthquakeRules,
  type ReplayOptions,
} from '../../alerting/backtest/replay-recording.ts';
import { summariseEarthquakes } from '../../alerting/backtest/summarise-earthquakes.ts';

const [P_M_S, S_M_S, MIN_STATIONS] = [6500, 3700, 3];

export const distanceKm = (a: Position, b: Position): number => Math.round(distanceM(a, b) / 100) / 10;

export async function replayEarthquake(
  recording: SeismicRecording,
  origin: Origin,
  place: Position,
  options: ReplayOptions,
): Promise<Partial<PastEarthquake>> {
  const { transitions = [] } = (await replayRecording(recording, shippedEarthquakeRules(), options)) ?? {};
  const alert = summariseEarthquakes(transitions, [{ ...place, name: '' }], [origin]).find((each) => each.catalogue);
  const arrivalMs = (at: Position, speed: number): number => waveArrivalMs(origin, distanceM(origin, at), speed);
  const recorded = (speed: number) =>
    recording.stations.filter((station) => {
      const atUs = arrivalMs(station.position, speed) * 1000;
      const records = [...liveRecords(channelsOf(station).at(-1)?.records)];
      return records.some(({ startUs, endUs }) => startUs <= atUs && atUs < endUs);
    });
  const [nearest] = recorded(S_M_S)
    .map((station) => ({ station, km: distanceKm(place, station.position) }))
    .filter(({ km }) => km <= NEAR_STATION_KM)
    .sort((a, b) => a.km - b.km);
  const result = {
    stations: recording.stations.map(({ id }) => id),
    measured: nearest && { ...measureIntensity(nearest.station), station: nearest.station.id, distance_km: nearest.km },
  };
  const { warned_at: warnedAt, intensity } = alert?.places[0] ?? {};
  const detected = { ...result, alerted_at: alert?.warned_at, expected_intensity: intensity ?? undefined };
  if (!warnedAt) {
    const missed = alert ? 'not-warned' : 'not-detected';
    return { ...detected, outcome: recorded(P_M_S).length < MIN_STATIONS ? 'no-data' : missed };
  }
  const seconds = warningSeconds(Date.parse(warnedAt), arrivalMs(place, S_M_S));
  return { ...detected, outcome: seconds < 0 ? 'too-late' : 'warned', warned_at: warnedAt, warning_s: seconds };
}

function measureIntensity(station: RecordedStation) {
  const axes = channelsOf(station).map(({ records, quantity }) => ({
    quantity,
    pieces: [...liveRecords(records)].map(({ startUs, rateHz, samples, isClipped }) => {
      return { timesUs: Float64Array.from(samples, (_, at) => startUs + (at * 1e6) / rateHz), samples, isClipped };
    }),
  }));
  const isClipped = axes.some(({ pieces }) => pieces.some((piece) => piece.isClipped));
  return { intensity: measureRecordedIntensity(axes), lower_bound: isClipped || axes.length < 3 };
}
