import type { QuorumTransition } from '../../../core/detection/quorum/quorum-event.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import { groundAccelerationAt, P_SPEED_KM_S } from '../../../firmware-sim/ground-motion/shaking.ts';
import { uniformAt } from '../../../firmware-sim/random.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import { checkFigures, withClasses } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { Calibration, referenceSignatures } from '../calibration.ts';
import { loadBenchRules } from '../detection/replay-recording.ts';
import { roundOrNull } from '../detection/report-values.ts';
import { offsetToPosition } from '../false-alerts/networks.ts';
import { SIMULATION_START_US, WARM_UP_S } from '../false-alerts/run-disturbed.ts';
import { selectCases } from '../select-cases.ts';
import { recordStation } from './record-station.ts';
import { cpuSeconds, createSimulatedNetwork } from './simulated-network.ts';

const SIZES = [1000, 4000, 10_000];
const [RADIUS_KM, DURATION_S, RECORDED_STATIONS] = [100, 45, 300];
const CLASSES = {
  correctness: { magnitude_overestimate_largest: { atMost: 0.8 } },
  information: { max_lag_signatures: { atMost: referenceSignatures(1500), goal: referenceSignatures(1000) } },
};
/** Messages are timed in batches, because reading the clock costs as much as most of them. */
const BATCH_US = 10_000;
const [ORIGIN_US, RECORDED_S] = [SIMULATION_START_US + WARM_UP_S * 1e6, WARM_UP_S + DURATION_S + 1];
const QUAKE = { originMs: ORIGIN_US / 1000, ...offsetToPosition([0, 0]), depthKm: 10, magnitude: 6.5, seed: 1 };

/** One station in the middle of each of `count` rings of equal width around the epicentre. */
export function recordRings(rules: readonly Rule[], count: number) {
  return Array.from({ length: count }, (_, index) => {
    const site = { index, position: offsetToPosition([0, ((index + 0.5) * RADIUS_KM) / count]) };
    const messages = recordStation(rules, index, RECORDED_S, (timeUs) => groundAccelerationAt(site, QUAKE, timeUs));
    return { distanceKm: hypocentralDistanceKm(site.position, QUAKE), messages };
  });
}

/** Each station sends its ring's messages, shifted by the difference in P travel time. Times count from the origin. */
export function measureAssociation(rules: readonly Rule[], rings: ReturnType<typeof recordRings>, stations: number) {
  const sites = Array.from({ length: stations }, (_, index) => {
    const [share, angle] = [Math.sqrt(uniformAt(index, 1)), 2 * Math.PI * uniformAt(index, 2)];
    const position = offsetToPosition([RADIUS_KM * share * Math.cos(angle), RADIUS_KM * share * Math.sin(angle)]);
    return { index, position, ring: rings[Math.floor(share * rings.length)] };
  });
  const network = createSimulatedNetwork(rules, sites);
  for (const site of sites) {
    const fartherKm = hypocentralDistanceKm(site.position, QUAKE) - (site.ring?.distanceKm ?? 0);
    network.schedule(site, site.ring?.messages ?? [], Math.round((fartherKm / P_SPEED_KM_S) * 1e6));
  }
  const totals = { stations, messages: 0, simulated_s: 0, cpu_s: 0, max_lag_s: 0 };
  const versions: (QuorumTransition & { readonly atS: number })[] = [];
  let busyUntilS = -Infinity;
  for (const batch of inBatches(network.stepsUntil(ORIGIN_US + DURATION_S * 1e6))) {
    const times = batch.map(({ nowUs }) => (nowUs - ORIGIN_US) / 1e6);
    const beforeS = cpuSeconds();
    const decisions = batch.map(({ run }) => run());
    const tookS = cpuSeconds() - beforeS;
    totals.simulated_s = times.at(-1) ?? 0;
    // A single-server queue, fed with CPU time so that other processes do not add to the lag.
    busyUntilS = Math.max(busyUntilS, totals.simulated_s) + tookS;
    totals.max_lag_s = Math.max(totals.max_lag_s, busyUntilS - (times[0] ?? 0));
    totals.cpu_s += tookS;
    totals.messages += batch.filter(({ message }) => message !== undefined).length;
    versions.push(...decisions.flatMap((made, at) => made.map((one) => ({ atS: times[at] ?? 0, ...one.transition }))));
  }
  const magnitudes = versions.flatMap(({ evidence }) => evidence.shaking?.magnitude ?? []);
  return {
    ...totals,
    alerts: versions.filter(({ kind }) => kind === 'raised').length,
    stopped_early: totals.simulated_s < DURATION_S,
    first_alert_s: versions[0]?.atS ?? null,
    versions: versions.length,
    magnitude: magnitudes.at(-1) ?? null,
    magnitude_overestimate_largest: roundOrNull(Math.max(QUAKE.magnitude, ...magnitudes) - QUAKE.magnitude, 1) ?? 0,
  };
}

function* inBatches<Step extends { readonly nowUs: number }>(steps: Iterable<Step>): Generator<readonly Step[]> {
  let batch: Step[] = [];
  for (const step of steps) {
    if (step.nowUs - (batch[0] ?? step).nowUs > BATCH_US) {
      yield batch;
      batch = [];
    }
    batch.push(step);
  }
  yield batch;
}

const describe = (run: ReturnType<typeof measureAssociation>): string =>
  `${run.stations} stations: ${run.messages} messages in ${run.simulated_s.toFixed(1)} s took ${run.cpu_s.toFixed(1)} s of CPU, largest lag ${run.max_lag_s.toFixed(2)} s; ${run.alerts} alerts, first at ${run.first_alert_s?.toFixed(2) ?? '-'} s; last magnitude ${run.magnitude ?? 'none'}, at most ${run.magnitude_overestimate_largest} too high in ${run.versions} versions`;

export async function runAssociationBench(context: BenchContext): Promise<Report> {
  const { progress, stop, only } = context;
  const chosen = selectCases(SIZES.map(String), only, Object.is).map(Number);
  const calibration = Calibration.measure();
  const rules = loadBenchRules(context);
  const rings = recordRings(rules, RECORDED_STATIONS);
  const sizes: ReturnType<typeof measureAssociation>[] = [];
  for (const stations of chosen) {
    await yieldOrStop(stop);
    progress(`Simulating ${stations} stations...`);
    sizes.push(measureAssociation(rules, rings, stations));
  }
  // The largest size decides the lag.
  const lagS = sizes.at(-1)?.max_lag_s ?? NaN;
  const overestimate = Math.max(...sizes.map((run) => run.magnitude_overestimate_largest));
  const lag = { max_lag_s: lagS, max_lag_signatures: calibration.toSignatures(lagS * 1000), ...calibration.fields };
  const report = {
    fields: { ...lag, magnitude_overestimate_largest: overestimate, sizes },
    lines: sizes.map(describe),
    problems: sizes.flatMap((run) => (run.alerts === 1 ? [] : `${run.stations} stations raised ${run.alerts} alerts`)),
  };
  const cpuPath = `sizes.${sizes.length - 1}.cpu_s`;
  const cpu = checkFigures({ [cpuPath]: roundOrNull(sizes.at(-1)?.cpu_s, 2) }, { regression: { [cpuPath]: {} } });
  return mergeReports([withClasses(report, CLASSES), cpu]);
}
