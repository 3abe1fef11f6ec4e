import type { Rule } from '../../../core/detection/rules/rule.ts';
import {
  createRealisticNetworkScenario,
  type RealisticScenarioKind,
} from '../../../firmware-sim/scenarios/field/field-scenario.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import { checkFigures, NONE, withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { interpolatedQuantile, mapValues, round, sum } from '../../../testbed/report/statistics.ts';
import type { BenchContext } from '../bench.ts';
import { SIMULATION_START_US } from '../false-alerts/run-disturbed.ts';
import { createSensorGrid } from './field-network.ts';
import { loadBenchRules } from './replay-recording.ts';
import { fourthStationArrival, runDetectionOnScenario, SAMPLE_INTERVAL_US } from './run-field-scenario.ts';
import { scoreAlerts } from './score-alerts.ts';
import { buildTownsReport, runTowns, simulatedTowns } from './towns.ts';

const DURATION_S = 48;
/** Detection is optional for quakes whose PGA at the fourth station is below this. */
const MIN_PEAK_MS2 = 0.02;
const MATCH_WINDOW = { withinS: 30, withinM: 30_000 };
const LIMITS = {
  missed: NONE,
  false_alerts: NONE,
  median_s_after_4th_p_arrival: { atMost: 1 },
  p95_s: { atMost: 3 },
  epicentre_error_km_median: { atMost: 10 },
};

/** Number of runs per scenario kind, each with its own seed and network. */
const PLAN: readonly (readonly [RealisticScenarioKind, number])[] = [
  ['quake', 8],
  ['two-quakes', 3],
  ['quake-in-storm', 2],
  ['quake-with-dropouts', 2],
  ['quake-with-bad-clocks', 1],
  ['quake-over-slow-network', 1],
  ['quake-beside-broken-sensor', 1],
  ['quake-beside-liars', 1],
  ['quake-after-reconnect', 1],
  ['quiet', 2],
  ['teleseism', 3],
  ['thunderstorm', 4],
  ['broken-sensor', 2],
  ['liars', 3],
  ['traffic', 3],
  ['reconnect', 1],
  ['clock-drift', 1],
  ['slow-network', 1],
];

interface Outcome {
  readonly name: string;
  readonly expected: number;
  readonly detected: number;
  readonly falseAlerts: number;
  /** Per detected quake: seconds from the P arrival at the fourth station to the alert. */
  readonly afterFourthS: readonly number[];
  readonly errorKm: readonly number[];
}

export async function runDetection(context: BenchContext): Promise<Report> {
  const { progress, stop } = context;
  const rules = loadBenchRules(context);
  if (context.towns === true) return buildTownsReport(await runTowns(simulatedTowns(), rules, context));
  const outcomes: Outcome[] = [];
  for (const [kind, count] of PLAN) {
    for (let number = 0; number < count; number += 1) {
      await yieldOrStop(stop);
      const outcome = measure(kind, outcomes.length + 1, rules);
      outcomes.push(outcome);
      progress(describe(outcome));
    }
  }
  return report(outcomes);
}

function measure(kind: RealisticScenarioKind, seed: number, rules: readonly Rule[]): Outcome {
  const sites = createSensorGrid(seed);
  const options = { seed, sites, startUs: SIMULATION_START_US, durationS: DURATION_S, sampleUs: SAMPLE_INTERVAL_US };
  const scenario = createRealisticNetworkScenario(kind, options);
  const transitions = runDetectionOnScenario(scenario, sites, rules, SIMULATION_START_US, DURATION_S);
  const truth = scenario.quakes.map((quake) => ({ ...quake, originUs: quake.originMs * 1000 }));
  const score = scoreAlerts(truth, transitions, MATCH_WINDOW);
  const judged = score.quakes.flatMap(({ alert }, index) => {
    const quake = scenario.quakes[index];
    const reached = quake === undefined ? undefined : fourthStationArrival(quake, scenario.quakes, sites);
    return reached === undefined || reached.fourthPeakMs2 < MIN_PEAK_MS2 ? [] : [{ alert, reached }];
  });
  const detections = judged.flatMap(({ alert, reached }) => (alert === undefined ? [] : [{ alert, reached }]));
  return {
    name: `${kind} (seed ${seed})`,
    expected: judged.length,
    detected: detections.length,
    falseAlerts: score.falseAlerts,
    afterFourthS: detections.map(({ alert, reached }) => (alert.raisedUs - reached.fourthUs) / 1e6),
    errorKm: detections.map(({ alert }) => alert.firstErrorM / 1000),
  };
}

function describe({ name, expected, detected, falseAlerts, afterFourthS, errorKm }: Outcome): string {
  const when = afterFourthS.map((seconds) => `${seconds.toFixed(2)} s`).join(', ');
  const where = errorKm.map((km) => `${km.toFixed(1)} km`).join(', ');
  const detections =
    expected === 0 ? 'no quake' : `${detected} of ${expected} quakes; after the fourth P arrival ${when}; off ${where}`;
  return `${name.padEnd(38)} ${detections}${falseAlerts === 0 ? '' : `; ${falseAlerts} FALSE ALERTS`}`;
}

function report(outcomes: readonly Outcome[]): Report {
  const total = (value: (outcome: Outcome) => number): number => sum(outcomes.map(value));
  const afterS = outcomes.flatMap(({ afterFourthS }) => afterFourthS);
  const expected = total((one) => one.expected);
  const detected = total((one) => one.detected);
  const errorsKm = outcomes.flatMap((one) => one.errorKm);
  const figures = {
    missed: expected - detected,
    false_alerts: total((one) => one.falseAlerts),
    median_s_after_4th_p_arrival: interpolatedQuantile(afterS, 0.5),
    p95_s: interpolatedQuantile(afterS, 0.95),
    epicentre_error_km_median: interpolatedQuantile(errorsKm, 0.5),
  };
  const rounded = mapValues(figures, (value, name) => round(value, name === 'epicentre_error_km_median' ? 1 : 2));
  const fields = { scenarios: outcomes.length, quakes: expected, detected, ...rounded };
  const lines = [`${outcomes.length} scenarios: ${detected} of ${expected} quakes detected`];
  // Rounding must not hide a miss.
  const { problems } = checkFigures(figures, { correctness: LIMITS });
  return { ...withClasses({ fields, lines }, { correctness: LIMITS }), problems };
}
