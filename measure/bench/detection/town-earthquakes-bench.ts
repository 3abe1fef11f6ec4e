/** The earthquakes that a town meets most often, and what they make Telltale tell residents inside and outside it. */
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { intensityAt } from '../../../core/seismology/shaking.ts';
import { uniformBetweenAt } from '../../../firmware-sim/random.ts';
import { yieldOrStop } from '../../../testbed/load/timing.ts';
import { checkFigures } from '../../../testbed/report/figures.ts';
import { mergeReports, type Report } from '../../../testbed/report/report.ts';
import { alignColumns } from '../../../testbed/report/tables.ts';
import type { BenchContext } from '../bench.ts';
import { offsetsToSites, offsetToPosition } from '../false-alerts/networks.ts';
import type { OffsetKm } from '../sequences/flat-earth.ts';
import { nestReport } from '../nest-report.ts';
import { loadBenchRules, replayRecording } from './replay-recording.ts';
import { formatValue, medianOrNull, roundOrNull } from './report-values.ts';
import { FELT } from './score-shaking.ts';
import { simulateRecording, type EarthquakeCase } from './simulate-recording.ts';
import { townOffsets } from './towns.ts';

/** `min_intensity` of the siren route in the manual. */
const SIREN = 4;
const GROUNDS = { rock: 1, soft: 5 };
/** Each kind is simulated once for each distance from the town's centre. */
const KINDS = [
  ...[2.5, 3, 3.5, 4, 4.5].map((magnitude) => ({ magnitude, where: 'below', awayKm: [0, 1, 2, 3, 4, 5] })),
  ...[5, 5.5, 6].map((magnitude) => ({ magnitude, where: 'distant', awayKm: [100, 150, 250, 400] })),
];
/** Places without a station, on rock, in three directions at each distance from the town. */
const OUTSIDE = [15, 40, 100].flatMap((km, ring) => [0, 1, 2].map((way) => polar(km, (ring / 3 + way) / 3)));
/** The shares of places that the manual admits. */
const MAX_NEEDLESS = { inside: 0.01, outside: 0.12 };

function polar(km: number, turns: number): OffsetKm {
  return [km * Math.sin(2 * Math.PI * turns), km * Math.cos(2 * Math.PI * turns)];
}

/** Residents are told of every alert, whether or not it describes the earthquake well. */
function runEarthquake(rules: readonly Rule[], seed: number, magnitude: number, awayKm: number, amplification: number) {
  const epicentre = offsetToPosition(polar(awayKm, uniformBetweenAt(0, 1, seed, 5)));
  const source = { ...epicentre, depthKm: uniformBetweenAt(5, 15, seed, 6), magnitude };
  const stations = townOffsets(seed);
  const sites = offsetsToSites([...stations, ...OUTSIDE]);
  const simulation = { name: '', seed, source, untilS: Math.round(awayKm / 3.5) + 45 };
  const town = simulateRecording({ ...simulation, sites: sites.slice(0, stations.length), amplification });
  const estimates = replayRecording(town.recording, town.devices, rules).flatMap((decided) =>
    decided.of === 'quorum' ? [decided.transition.evidence.shaking] : [],
  );
  const warned = estimates.flatMap((shaking) => shaking?.warned ?? []);
  const placesOf = ({ quake, devices }: EarthquakeCase) =>
    devices.map(({ device, position = quake }) => ({
      observed: quake.observed?.find((site) => site.device === device)?.mmi_both ?? NaN,
      told: intensityAt(warned, position),
    }));
  return {
    isAlerted: estimates.length > 0,
    magnitude: Math.max(...estimates.map((shaking) => shaking?.magnitude ?? -Infinity)),
    inside: placesOf(town),
    outside: placesOf(simulateRecording({ ...simulation, sites: sites.slice(stations.length) })),
  };
}

type Run = ReturnType<typeof runEarthquake>;

function summarise(runs: readonly Run[]) {
  const at = (side: 'inside' | 'outside') => {
    const places = runs.flatMap((run) => run[side]);
    const median = (key: 'observed' | 'told') =>
      medianOrNull(
        places.map((place) => place[key]),
        1,
      );
    const isNeedless = ({ told, observed }: Run['inside'][number]): boolean => told >= SIREN && observed < FELT;
    return {
      places: places.length,
      observed_median: median('observed'),
      told_median: median('told'),
      sirens: places.filter(({ told }) => told >= SIREN).length,
      needless_sirens: places.filter(isNeedless).length,
      missing_sirens: places.filter(({ told, observed }) => told < SIREN && observed >= SIREN + 1).length,
      earthquakes_with_needless_siren: runs.filter((run) => run[side].some(isNeedless)).length,
    };
  };
  return {
    earthquakes: runs.length,
    alerted: runs.filter(({ isAlerted }) => isAlerted).length,
    magnitude_highest: roundOrNull(Math.max(...runs.map(({ magnitude }) => magnitude)), 1),
    inside: at('inside'),
    outside: at('outside'),
  };
}

function toRow(name: string, { inside, outside, ...totals }: ReturnType<typeof summarise>): string[] {
  const sides = [inside, outside].flatMap((side) => [
    formatValue(side.observed_median),
    formatValue(side.told_median),
    `${side.sirens} of ${side.places}`,
    `${side.needless_sirens}`,
  ]);
  return [name, `${totals.alerted} of ${totals.earthquakes}`, formatValue(totals.magnitude_highest), ...sides];
}

export async function runTownEarthquakesBench(context: BenchContext): Promise<Report> {
  const rules = loadBenchRules(context);
  const kinds = [];
  for (const [ground, amplification] of Object.entries(GROUNDS)) {
    let seed = 0;
    for (const { magnitude, where, awayKm } of KINDS) {
      const name = `M${magnitude} ${where}, ${ground}`;
      context.progress(name);
      const runs: Run[] = [];
      for (const km of awayKm) {
        await yieldOrStop(context.stop);
        runs.push(runEarthquake(rules, (seed += 1), magnitude, km, amplification));
      }
      kinds.push({ name, runs });
    }
  }
  const total = summarise(kinds.flatMap(({ runs }) => runs));
  const perKind = kinds.map(({ name, runs }) => ({ name, ...summarise(runs) }));
  const sides = ['inside', 'outside'] as const;
  const report = {
    fields: { ...total, per_kind: perKind },
    lines: [
      ...alignColumns([
        ['', 'alerts', 'highest M', ...sides.flatMap((side) => [`${side}: MMI`, 'told', 'sirens', 'needless'])],
        ...perKind.map((kind) => toRow(kind.name, kind)),
        toRow('all', total),
      ]),
      `Intensities are medians. A siren sounds from ${SIREN}, and is needless where the shaking stays under ${FELT}.`,
    ],
  };
  const checks = sides.map((side) => {
    const correctness = { needless_sirens: { atMost: Math.floor(MAX_NEEDLESS[side] * total[side].places) } };
    return nestReport(checkFigures(total[side], { correctness }), side, side);
  });
  return mergeReports([report, ...checks]);
}
