import { distanceM } from '../../../core/geo/position.ts';
import { S_SPEED_KM_S } from '../../../firmware-sim/ground-motion/shaking.ts';
import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { jitteredGrid, offsetsToSites, offsetToPosition } from '../false-alerts/networks.ts';
import { nestReport } from '../nest-report.ts';
import { loadBenchRules } from './replay-recording.ts';
import { scoreCase } from './score-case.ts';
import { type RecordingScore } from './score-recording.ts';
import { simulateRecording, type EarthquakeCase } from './simulate-recording.ts';

const LENGTH_KM = 300;
const TOLD_IN_TIME = 0.9;

/** An M7.8 on a fault that runs east through 60 stations, 30 km apart. It begins at one end, or in the middle. */
export function* simulatedRuptures(): Generator<EarthquakeCase> {
  const offsets = jitteredGrid(15, 4, 30, 0.5);
  const mean = (axis: 0 | 1): number => offsets.reduce((sum, offset) => sum + offset[axis], 0) / offsets.length;
  for (const [name, behindKm] of [
    ['one-sided', 0],
    ['two-sided', LENGTH_KM / 2],
  ] as const) {
    const epicentre = offsetToPosition([mean(0) - LENGTH_KM / 2 + behindKm, mean(1)]);
    const rupture = { strikeDeg: 90, aheadKm: LENGTH_KM - behindKm, behindKm };
    const source = { ...epicentre, depthKm: 12, magnitude: 7.8, rupture };
    yield simulateRecording({ name, seed: 1 + behindKm, source, sites: offsetsToSites(offsets), untilS: 190 });
  }
}

/** The blind zone is where the S wave arrives before the first alert. */
export function scoreRupture({ quake, devices }: EarthquakeCase, score: RecordingScore) {
  const blindM = 1000 * S_SPEED_KM_S * (score.alert_s_after_origin ?? 0);
  const isOutside = (id: string): boolean =>
    Math.hypot(distanceM(quake, devices.find(({ device }) => device === id)?.position ?? quake), quake.depthM) > blindM;
  const { in_time: inTime = [], late = [], missed = [] } = score.sites_vi ?? {};
  const reached = [...inTime, ...late, ...missed].filter(isOutside).length;
  return {
    rupture: quake.recording,
    alerts: Number(score.detected) + Number(score.second_alert !== null) + score.false_alerts,
    magnitude_final: score.magnitude_final,
    sites_at_vi: reached,
    told_in_time: inTime.filter(isOutside).length,
  };
}

export async function runRupturesBench(context: BenchContext): Promise<Report> {
  const results = [];
  for (const simulated of simulatedRuptures()) {
    const { score } = await scoreCase(simulated, loadBenchRules(context), context);
    results.push(scoreRupture(simulated, score));
  }
  const checks = results.map((result, index) => {
    const told = { atLeast: Math.ceil(TOLD_IN_TIME * result.sites_at_vi) };
    const correctness = { alerts: { atMost: 1 }, sites_at_vi: { atLeast: 1 }, told_in_time: told };
    return nestReport(checkFigures(result, { correctness }), `per_rupture.${index}`, result.rupture);
  });
  return mergeReports([{ fields: { per_rupture: results } }, ...checks]);
}
