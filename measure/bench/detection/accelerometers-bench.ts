import type { Report } from '../../../testbed/report/report.ts';
import { sum } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';
import { formatValue, largestOrNull, meanAbsolute, medianOrNull, roundOrNull } from './report-values.ts';
import { scoreCase } from './score-case.ts';
import { type RecordingScore } from './score-recording.ts';
import { withAccelerometer, type Accelerometer } from './transform-recording.ts';
import { loadRecording, readRecordingsAndRules } from './replay-recording.ts';

/** Typical noise densities. The steps are those at ±4 g, the range that the drivers in clients/c select. */
const ACCELEROMETERS: Readonly<Record<string, Accelerometer>> = {
  ADXL355: { noise: { x: 25, y: 25, z: 25 }, step: 7.8 },
  LSM6DSO: { noise: { x: 75, y: 75, z: 75 }, step: 122 },
  ADXL345: { noise: { x: 290, y: 290, z: 430 }, step: 3900 },
  'MPU-6050': { noise: { x: 400, y: 400, z: 400 }, step: 122 },
};
const UNCHANGED = 'unchanged';
const RECOMMENDED = 'ADXL355';
const SEEDS = [1, 2, 3];

type Run = ReturnType<typeof toRun>;

export async function runAccelerometers(context: BenchContext): Promise<Report> {
  const { devices, quakes, rules } = readRecordingsAndRules(context);
  const runs: Run[] = [];
  for (const quake of quakes) {
    const recording = await loadRecording(quake);
    const { score: unchanged } = await scoreCase({ quake, recording, devices, variant: UNCHANGED }, rules, context);
    runs.push(toRun(UNCHANGED, null, unchanged, unchanged));
    for (const [sensor, model] of Object.entries(ACCELEROMETERS)) {
      for (const seed of SEEDS) {
        const noisy = { recording: withAccelerometer(recording, model, seed), variant: `${sensor}, seed ${seed}` };
        const { score } = await scoreCase({ quake, devices, ...noisy }, rules, context);
        runs.push(toRun(sensor, seed, score, unchanged));
      }
    }
  }
  return report(runs);
}

function toRun(sensor: string, seed: number | null, score: RecordingScore, unchanged: RecordingScore) {
  const detected = score.detected && !score.cancelled;
  const delayS = (score.alert_s_after_origin ?? NaN) - (unchanged.alert_s_after_origin ?? NaN);
  return {
    sensor,
    seed,
    recording: score.recording,
    catalogue_magnitude: score.catalogue_magnitude,
    detected,
    lost: !detected && unchanged.detected && !unchanged.cancelled,
    extra_delay_s: detected ? roundOrNull(delayS, 2) : null,
    magnitude_error: detected ? score.magnitude_error_final : null,
    false_alerts: score.false_alerts,
  };
}

function summarise(sensor: string, runs: readonly Run[]) {
  const delays = runs.map((run) => run.extra_delay_s);
  return {
    sensor,
    earthquake_runs: runs.filter((run) => run.catalogue_magnitude !== null).length,
    detected: runs.filter((run) => run.detected).length,
    extra_delay_s_median: medianOrNull(delays, 2),
    extra_delay_s_max: largestOrNull(delays, 2),
    magnitude_error_mean: meanAbsolute(runs.map((run) => run.magnitude_error)),
    false_alerts: sum(runs.map((run) => run.false_alerts)),
  };
}

function report(runs: readonly Run[]): Report {
  const sensors = [UNCHANGED, ...Object.keys(ACCELEROMETERS)].map((sensor) =>
    summarise(
      sensor,
      runs.filter((run) => run.sensor === sensor),
    ),
  );
  return {
    fields: { per_sensor: sensors, per_run: runs },
    lines: sensors.map(
      (one) =>
        `${one.sensor}: ${one.detected} of ${one.earthquake_runs} detected, ${formatValue(one.extra_delay_s_median)} s later (at most ${formatValue(one.extra_delay_s_max)}), mean magnitude error ${formatValue(one.magnitude_error_mean)}, ${one.false_alerts} false alerts`,
    ),
    // The other sensors are measured for comparison and have no target.
    problems: runs
      .filter((run) => run.sensor === RECOMMENDED)
      .flatMap((run) =>
        [...(run.lost ? ['not detected'] : []), ...(run.false_alerts > 0 ? ['false alert'] : [])].map(
          (problem) => `${run.recording} ${run.sensor}, seed ${run.seed}: ${problem}`,
        ),
      ),
  };
}
