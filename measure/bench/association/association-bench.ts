import { readRules } from '../../../cli/rules-file.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { hypocentralDistanceKm } from '../../../firmware-sim/ground-motion/attenuation.ts';
import { groundAccelerationAt, P_SPEED_KM_S } from '../../../firmware-sim/ground-motion/shaking.ts';
import { uniformAt } from '../../../firmware-sim/random.ts';
import { CommandFailure } from '../../../runtime/process/failure.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import type { Bench } from '../bench.ts';
import { EARTHQUAKE_RULES_PATH } from '../detection/replay-recording.ts';
import { offsetToPosition } from '../false-alerts/networks.ts';
import { SIMULATION_START_US, WARM_UP_S } from '../false-alerts/run-disturbed.ts';
import { recordStation } from './record-station.ts';
import { cpuSeconds, createSimulatedNetwork } from './simulated-network.ts';

const SIZES = [1000, 4000, 10_000];
const [RADIUS_KM, DURATION_S, RECORDED_STATIONS, MAX_CPU_S, MAX_LAG_S] = [100, 45, 300, 20, 1];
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
export function measureAssociation(
  rules: readonly Rule[],
  rings: ReturnType<typeof recordRings>,
  stations: number,
  maxCpuS: number,
) {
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
  const totals = { stations, messages: 0, simulated_s: 0, cpu_s: 0, max_lag_s: 0, alerts: 0 };
  let [busyUntilS, firstAlertS, magnitude]: [number, number | null, number | null] = [-Infinity, null, null];
  for (const { nowUs, message, run } of network.stepsUntil(ORIGIN_US + DURATION_S * 1e6)) {
    const [nowS, beforeS] = [(nowUs - ORIGIN_US) / 1e6, cpuSeconds()];
    const decisions = run();
    const tookS = cpuSeconds() - beforeS;
    // A single-server queue, fed with CPU time so that other processes do not add to the lag.
    busyUntilS = Math.max(busyUntilS, nowS) + tookS;
    totals.max_lag_s = Math.max(totals.max_lag_s, busyUntilS - nowS);
    totals.simulated_s = nowS;
    totals.cpu_s += tookS;
    if (message !== undefined) totals.messages += 1;
    for (const { transition } of decisions) {
      if (transition.kind === 'raised') totals.alerts += 1;
      firstAlertS ??= nowS;
      magnitude = transition.evidence.shaking?.magnitude ?? magnitude;
    }
    if (totals.cpu_s >= maxCpuS) break;
  }
  return { ...totals, stopped_early: totals.simulated_s < DURATION_S, first_alert_s: firstAlertS, magnitude };
}

const describe = (run: ReturnType<typeof measureAssociation>): string =>
  `${run.stations} stations${run.stopped_early ? `, stopped at ${MAX_CPU_S} s of CPU` : ''}: ${run.messages} messages in ${run.simulated_s.toFixed(1)} s took ${run.cpu_s.toFixed(1)} s of CPU, largest lag ${run.max_lag_s.toFixed(2)} s; ${run.alerts} alerts, first at ${run.first_alert_s?.toFixed(2) ?? '-'} s, last magnitude ${run.magnitude ?? 'none'}`;

export const associationBench: Bench = {
  name: 'association',
  description: 'whether one core keeps up with an M6.5 under 1,000 to 10,000 stations, in virtual time',
  async run({ progress, stop, rules: path = EARTHQUAKE_RULES_PATH, only }) {
    const chosen = SIZES.filter((size) => only === undefined || only === String(size));
    if (chosen.length === 0) throw new CommandFailure(`There is no size "${only}". One of: ${SIZES.join(', ')}`);
    const rules = readRules(path);
    const rings = recordRings(rules, RECORDED_STATIONS);
    const sizes = [];
    for (const stations of chosen) {
      await yieldOrStop(stop);
      progress(`Simulating ${stations} stations...`);
      sizes.push(measureAssociation(rules, rings, stations, MAX_CPU_S));
    }
    // The largest size decides. A run that was not stopped took less CPU than the simulated time.
    const problems = sizes.slice(-1).flatMap((run) => {
      const hasPassed = !run.stopped_early && run.max_lag_s < MAX_LAG_S && run.alerts === 1;
      return hasPassed ? [] : `${run.stations} stations must finish, lag under ${MAX_LAG_S} s and raise one alert`;
    });
    return { fields: { sizes }, lines: sizes.map(describe), problems };
  },
};
