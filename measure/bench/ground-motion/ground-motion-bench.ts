import type { RunDevice } from '../../../core/detection/engine/detection-run.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import { shakingAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { ReplayClock } from '../../../firmware-sim/replay/replay-clock.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { Bench, BenchContext, BenchReport } from '../bench.ts';
import { readNetworkFolder, type RecordedQuake } from '../detection/network-folder.ts';
import { loadRecording } from '../detection/replay-recording.ts';
import { quantileOf } from '../detection/score-alerts.ts';
import { measurePeaks, type PeakMotion } from './peaks.ts';

/** Farther stations of low-cost networks record little but noise. */
const reachKm = (magnitude: number): number => (magnitude > 6 ? 320 : 110);
/** A station with a lower peak has a wrong clock or no signal. */
const MIN_PEAK_MS2 = 0.005;

async function runGroundMotion({ data, stop }: BenchContext): Promise<BenchReport> {
  if (data === undefined) throw new CommandFailure('This bench needs recordings: add --data <folder>.');
  const { devices, quakes } = readNetworkFolder(data);
  const results = [];
  for (const quake of quakes.filter(({ expectsSilence }) => !expectsSilence)) {
    stop.throwIfAborted();
    const ratios = await compare(quake, devices);
    if (ratios.length === 0) continue;
    const median = (key: keyof PeakMotion): number =>
      Number(
        quantileOf(
          ratios.map((ratio) => ratio[key]),
          0.5,
        ).toFixed(2),
      );
    results.push({
      ...{ recording: quake.recording, magnitude: quake.magnitude, stations: ratios.length },
      ...{ acceleration_ratio: median('acceleration'), displacement_ratio: median('displacement') },
    });
  }
  return {
    fields: { per_recording: results },
    lines: results.map(
      (result) =>
        `${result.recording} (M${result.magnitude}, ${result.stations} stations): simulated over recorded peak acceleration ${result.acceleration_ratio}, displacement ${result.displacement_ratio} (medians)`,
    ),
    problems: results.length === 0 ? [`no station in ${data} recorded an earthquake`] : [],
  };
}

/** Simulated over recorded peaks, for each station. */
async function compare(recorded: RecordedQuake, devices: readonly RunDevice[]): Promise<readonly PeakMotion[]> {
  const recording = await loadRecording(recorded);
  const clock = new ReplayClock({ originS: 0, startUs: 0, speed: 1 });
  const { originUs, depthM, lat, lon, magnitude } = recorded;
  const quake = { originMs: originUs / 1000, depthKm: depthM / 1000, lat, lon, magnitude, seed: 1 };
  return devices.flatMap(({ device, position }, index) => {
    const seconds = recording.filter(({ device_id: id }) => id === device).sort((a, b) => a.device_t - b.device_t);
    if (position === undefined || seconds[0] === undefined) return [];
    const distanceKm = hypocentralDistanceKm(position, quake);
    if (distanceKm > reachKm(magnitude)) return [];
    const sampleS = 1 / seconds[0].sr;
    const toUs = originUs + (distanceKm / 3 + 30) * 1e6;
    const site = { index, position, sampleUs: sampleS * 1e6 };
    const synthetic = Array.from({ length: Math.ceil((toUs - originUs) / site.sampleUs) }, (_, number) => {
      const timeUs = originUs + number * site.sampleUs;
      return { timeUs, acceleration: shakingAt(site, quake, timeUs) };
    });
    const real = measurePeaks(
      seconds.flatMap((second) => clock.samplesOf(second)),
      sampleS,
      originUs,
      toUs,
    );
    if (real.acceleration < MIN_PEAK_MS2) return [];
    const { acceleration, displacement } = measurePeaks(synthetic, sampleS, originUs, toUs);
    return [{ acceleration: acceleration / real.acceleration, displacement: displacement / real.displacement }];
  });
}

export const groundMotionBench: Bench = {
  name: 'ground-motion',
  description: "the simulator's peak acceleration and displacement against recorded earthquakes (--data)",
  run: runGroundMotion,
};
