import { addVoid } from '../../../control/fleet/voids/change-voids.ts';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { formatRange } from '../api/concurrent-requests.ts';
import { seedReadingHistory } from '../api/seeded-history.ts';
import { startBenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { findCompiledTree, resolveReleaseOption } from '../find-compiled-tree.ts';
import { reportFields } from '../report-fields.ts';
import { timeInTurns } from '../time-in-turns.ts';

const DAYS = 30;
const READINGS = DAYS * 8640;
const VOIDS = 100;
const TURNS = { warmUp: 30, rounds: 100 };
/** One chart of each resolution. */
const CHARTS = [
  ['raw', 3 * HOUR_MS],
  ['minute', DAY_MS],
  ['hour', DAYS * DAY_MS],
] as const;
const CLASSES = {
  correctness: {},
  regression: {},
  information: { voided_ratio: { atMost: 1.5 }, release_ratio: { atMost: 1.05 } },
};

/** Times charts of a reading every ten seconds: with 100 voids, without any, and without any in the previous release. */
export async function runVoidsBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const tree = findCompiledTree(context.release ?? (await resolveReleaseOption(PREVIOUS_RELEASE)));
  await using stack = await openBenchStack(context);
  const { database, redis } = stack;
  const fleet = createBenchFleet(1 + CHARTS.length);
  const [plain = '', ...voided] = fleet.map(({ id }) => id);
  await registerFleet(database, fleet, [], stop);
  progress(`writing and packing ${DAYS} days of ${fleet.length} devices`);
  const { toMs } = await seedReadingHistory(database, [plain, ...voided], { readings: READINGS, days: DAYS });
  await packClosedDays({ database }, { endedByMs: toMs - 2 * DAY_MS, shardCount: 1 });
  for (const [index, [, lengthMs]] of CHARTS.entries()) {
    progress(`adding ${VOIDS} voids to the last ${lengthMs / HOUR_MS} hours`);
    for (let count = 0; count < VOIDS; count += 1) {
      const from = new Date(toMs - MINUTE_MS - (count * lengthMs) / VOIDS).toISOString();
      const input = { metric: 'temperature', from, to: from, reason: 'Benchmark' };
      valueOf(await addVoid({ database, redis }, ADMIN, voided[index] ?? '', input));
    }
  }
  await database.query('VACUUM ANALYZE');
  const release = await startBenchApi(stack, { name: 'release', tree });
  const api = await startBenchApi(stack);
  const fields: Record<string, number> = {};
  const ratios: (readonly [voided: number, release: number])[] = [];
  for (const [index, [name, lengthMs]] of CHARTS.entries()) {
    progress(`timing charts of ${name} values`);
    const pathOf = (device = ''): string =>
      `/v1/devices/${device}/readings?corrected=true&${formatRange(toMs - lengthMs, toMs)}`;
    const [releaseMs = NaN, plainMs = NaN, voidedMs = NaN] = await timeInTurns(
      [() => release.get(pathOf(plain)), () => api.get(pathOf(plain)), () => api.get(pathOf(voided[index]))],
      TURNS,
    );
    fields[`${name}_release_ms`] = round(releaseMs, 2);
    fields[`${name}_ms`] = round(plainMs, 2);
    fields[`${name}_voided_ms`] = round(voidedMs, 2);
    ratios.push([voidedMs / plainMs, plainMs / releaseMs]);
  }
  fields['voided_ratio'] = round(Math.max(...ratios.map(([ratio]) => ratio)), 2);
  fields['release_ratio'] = round(Math.max(...ratios.map(([, ratio]) => ratio)), 2);
  return reportFields({ fields, problems: [] }, CLASSES);
}
