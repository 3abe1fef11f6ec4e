import type { ReplayDevice } from '../../../core/detection/engine/detection-replay.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import type { AccelerationSample } from '../../../firmware-sim/pack.ts';
import { ReplayClock } from '../../../firmware-sim/replay/replay-clock.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { readRecordedDataset, type RecordedQuake } from '../detection/network-folder.ts';
import { loadRecording } from '../detection/replay-recording.ts';
import { medianOrNull } from '../detection/report-values.ts';

interface PeakMotion {
  /** Peak acceleration on any axis, in m/s2. */
  readonly acceleration: number;
  /** Peak magnitude of the displacement vector, in m. */
  readonly displacement: number;
}

const CORNER_HZ = 1 / 3;

/** Peaks within a time window, after a high-pass filter before and after each integration. */
function measurePeaks(
  samples: readonly AccelerationSample[],
  sampleS: number,
  fromUs: number,
  toUs: number,
): PeakMotion {
  const filter = (values: readonly number[]): number[] => highPass(values, sampleS);
  const integrate = (values: readonly number[]): number[] => {
    let sum = 0;
    return filter(values.map((value) => (sum += value * sampleS)));
  };
  const accelerations = [0, 1, 2].map((axis) => {
    const offset = samples[0]?.acceleration[axis] ?? 0;
    return filter(samples.map(({ acceleration }) => (acceleration[axis] ?? 0) - offset));
  });
  const displacements = accelerations.map((axis) => integrate(integrate(axis)));
  let [acceleration, displacement] = [0, 0];
  for (const [index, { timeUs }] of samples.entries()) {
    if (timeUs < fromUs || timeUs > toUs) continue;
    acceleration = Math.max(acceleration, ...accelerations.map((axis) => Math.abs(axis[index] ?? 0)));
    displacement = Math.max(displacement, Math.hypot(...displacements.map((axis) => axis[index] ?? 0)));
  }
  return { acceleration, displacement };
}

/** Causal two-pole Butterworth. */
function highPass(values: readonly number[], sampleS: number): number[] {
  const k = Math.tan(Math.PI * CORNER_HZ * sampleS);
  const gain = 1 / (1 + Math.SQRT2 * k + k * k);
  let [x1, x2, y1, y2] = [0, 0, 0, 0];
  return values.map((x) => {
    const y = gain * (x - 2 * x1 + x2 - 2 * (k * k - 1) * y1 - (1 - Math.SQRT2 * k + k * k) * y2);
    [x1, x2, y1, y2] = [x, x1, y, y1];
    return y;
  });
}

/** Farther stations of low-cost networks record little but noise. */
const reachKm = (magnitude: number): number => (magnitude > 6 ? 320 : 110);
/** A station with a lower peak has a wrong clock or no signal. */
const MIN_PEAK_MS2 = 0.005;

export async function runGroundMotion({ data, stop }: BenchContext): Promise<Report> {
  if (data === undefined) throw new CommandFailure('This bench needs recordings: add --data <folder>.');
  const { devices, quakes } = readRecordedDataset(data);
  const results = [];
  for (const quake of quakes.filter(({ expectsSilence }) => !expectsSilence)) {
    stop.throwIfAborted();
    const ratios = await compare(quake, devices);
    if (ratios.length === 0) continue;
    const medianOf = (key: keyof PeakMotion) =>
      medianOrNull(
        ratios.map((ratio) => ratio[key]),
        2,
      );
    results.push({
      recording: quake.recording,
      magnitude: quake.magnitude,
      stations: ratios.length,
      acceleration_ratio: medianOf('acceleration'),
      displacement_ratio: medianOf('displacement'),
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
async function compare(recorded: RecordedQuake, devices: readonly ReplayDevice[]): Promise<readonly PeakMotion[]> {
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
      return { timeUs, acceleration: groundAccelerationAt(site, quake, timeUs) };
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
