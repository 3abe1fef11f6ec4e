import type { Rule } from '../../../core/detection/rules/rule.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import type { Disturbance } from '../../../firmware-sim/scenarios/field/disturbance.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { LocalDisturbanceKind } from '../../../testbed/seismic/local-motions.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import type { BenchContext } from '../bench.ts';
import { loadBenchRules } from '../detection/replay-recording.ts';
import { selectCases } from '../select-cases.ts';
import { listFalseAlertCases } from './cases.ts';
import { jitteredGrid, offsetsToSites, createSitesWithPair, offsetToPosition } from './networks.ts';
import {
  countRaisedTransitions,
  runWithDisturbances,
  createLocalDisturbance,
  SIMULATION_START_US,
  WARM_UP_S,
  type DisturbanceScenario,
} from './run-disturbed.ts';
import { DISTURBANCE_RATES, recordDisturbances, simulateDays, type SimulatedDays } from './simulated-day.ts';

interface MagnitudeShift {
  readonly name: string;
  readonly alerts: number;
  /** Final estimates with and without the fault; null where there is none. */
  readonly magnitude: number | null;
  readonly undisturbed: number | null;
}

const MAGNITUDE = 5.2;
const DURATION_S = WARM_UP_S + 45;

/** One earthquake, estimated with and without a fault at the sensors next to it. */
function measureMagnitudeShifts(network: 'dense' | 'sparse', rules: readonly Rule[]): readonly MagnitudeShift[] {
  const sites = createSitesWithPair(network, 5);
  const originMs = SIMULATION_START_US / 1000 + WARM_UP_S * 1000;
  const quake = { originMs, ...offsetToPosition([16, 2]), depthKm: 12, magnitude: MAGNITUDE, seed: 1 };
  const ground: Disturbance = { accelerationAt: (site, timeUs) => groundAccelerationAt(site, quake, timeUs) };
  const estimate = ({ disturbances, ...fault }: Pick<DisturbanceScenario, 'disturbances' | 'gal'>) => {
    const run = { sites, durationS: DURATION_S, disturbances: [ground, ...disturbances], ...fault };
    const versions = runWithDisturbances(run, rules);
    const magnitudes = versions.flatMap(({ evidence }) => evidence.shaking?.magnitude ?? []);
    return { alerts: countRaisedTransitions(versions), magnitude: magnitudes.at(-1) ?? null };
  };
  const at = (kind: LocalDisturbanceKind, index: number): Disturbance =>
    createLocalDisturbance({ kind, index, atS: WARM_UP_S + 4, lengthS: 5, seed: index });
  const undisturbed = estimate({ disturbances: [] }).magnitude;
  return Object.entries({
    'two sensors knocked': { disturbances: [at('knock', 0), at('knock', 1)] },
    'one sensor tipped over': { disturbances: [at('tipped', 1)] },
    'one sensor sends gal': { disturbances: [], gal: { index: 1, fromS: 0 } },
  }).map(([what, fault]) => ({ name: `${what}, ${network} network`, ...estimate(fault), undisturbed }));
}

const SHIFTS = (['dense', 'sparse'] as const).map((network) => ({ name: `magnitude, ${network} network`, network }));
const MAX_MAGNITUDE_SHIFT = 0.5;
/** A coast with sensors 30 km apart, and a region with sensors 10 km apart. Three days without an alert bound the rate below one a day. */
const DAYS = [
  { offsets: jitteredGrid(15, 2, 30, 0.5), lastDay: 10 },
  { offsets: jitteredGrid(40, 25, 10, 0.5), lastDay: 3.25 },
].map((days) => ({ ...days, name: `a day of ${days.offsets.length} sensors` }));

interface CaseResult {
  readonly name: string;
  readonly alerts: number;
}

export async function runFalseAlerts(context: BenchContext): Promise<Report> {
  const { progress, stop, only } = context;
  const rules = loadBenchRules(context);
  const disturbed = listFalseAlertCases();
  const selected = selectCases(
    [...disturbed, ...SHIFTS, ...DAYS].map(({ name }) => name),
    only,
  );
  const isSelected = ({ name }: { readonly name: string }) => selected.includes(name);
  const checkStop = () => yieldOrStop(stop);
  const cases: CaseResult[] = [];
  for (const run of disturbed.filter(isSelected)) {
    await checkStop();
    const alerts = countRaisedTransitions(runWithDisturbances(run, rules));
    cases.push({ name: run.name, alerts });
    progress(`${run.name.padEnd(70)} ${alerts === 0 ? 'no alert' : `${alerts} FALSE ALERTS`}`);
  }
  const shifts: MagnitudeShift[] = [];
  for (const { network } of SHIFTS.filter(isSelected)) {
    await checkStop();
    shifts.push(...measureMagnitudeShifts(network, rules));
  }
  const days: SimulatedDays[] = [];
  let recordings;
  for (const { offsets, lastDay } of DAYS.filter(isSelected)) {
    progress(`Simulating days of ${offsets.length} sensors...`);
    recordings ??= recordDisturbances(rules);
    const isOver = (done: number) => checkStop().then(() => done >= lastDay);
    days.push(await simulateDays(offsetsToSites(offsets), rules, recordings, { progress, isOver }));
  }
  return report(cases, shifts, days);
}

function report(
  cases: readonly CaseResult[],
  shifts: readonly MagnitudeShift[],
  days: readonly SimulatedDays[],
): Report {
  const falseAlerts = cases.reduce((sum, { alerts }) => sum + alerts, 0);
  const result = {
    fields: {
      cases: cases.length,
      false_alerts: falseAlerts,
      per_case: cases,
      magnitude_shifts: shifts,
      days,
      assumed_rates: DISTURBANCE_RATES.map(({ kind, share, perDay, lengthS }) => ({
        kind,
        share_of_sensors: share,
        per_sensor_day: perDay,
        length_s: lengthS,
      })),
    },
    lines: [
      `${cases.length} disturbances without an earthquake`,
      ...shifts.map(describeShift),
      ...days.map(
        (run) =>
          `${run.sensors} sensors: ${run.alerts} false alerts in ${run.days.toFixed(2)} days, at most ${run.false_alerts_per_day_upper_95} a day with 95 % confidence (${run.disturbances} disturbances; ${run.coincidences} coincide with another)`,
      ),
      ...DISTURBANCE_RATES.map(
        ({ kind, share, perDay, lengthS }) =>
          `assumed: ${kind} at ${100 * share} % of sensors, ${perDay} a day each, for ${lengthS} s`,
      ),
    ],
    problems: [
      ...cases.filter(({ alerts }) => alerts > 0).map(({ name }) => `false alert: ${name}`),
      ...days.filter(({ alerts }) => alerts > 0).map(({ sensors }) => `false alert in the days of ${sensors} sensors`),
      ...shifts.filter((shift) => !isTolerable(shift)).map(describeShift),
    ],
  };
  return withClasses(result, { correctness: { false_alerts: {} } });
}

function isTolerable({ alerts, magnitude, undisturbed }: MagnitudeShift): boolean {
  if (alerts !== 1 || magnitude === null || undisturbed === null) return false;
  return Number(Math.abs(magnitude - undisturbed).toFixed(2)) <= MAX_MAGNITUDE_SHIFT;
}

function describeShift({ name, alerts, magnitude, undisturbed }: MagnitudeShift): string {
  return `M${MAGNITUDE} with ${name}: ${alerts} alerts, magnitude ${magnitude ?? 'none'} (${undisturbed ?? 'none'} without the fault)`;
}
