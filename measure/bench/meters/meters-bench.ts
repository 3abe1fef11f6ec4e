import { readingsResponseSchema } from '../../../contracts/api/devices.ts';
import { packClosedDays } from '../../../control/system/chunks/pack-closed-days.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { PREVIOUS_RELEASE } from '../../../testbed/releases/releases.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { formatRange } from '../api/concurrent-requests.ts';
import { seedReadingHistory } from '../api/seeded-history.ts';
import { startBenchApi, type BenchApi } from '../bench-api.ts';
import { openBenchStack } from '../bench-stack.ts';
import type { BenchContext } from '../bench.ts';
import { findCompiledTree, resolveReleaseOption } from '../find-compiled-tree.ts';
import { reportFields } from '../report-fields.ts';
import { timeInTurns } from '../time-in-turns.ts';

const METERS = 10_000;
/** More would exceed the statement timeout. */
const METERS_PER_WRITE = 2000;
/** The console's page size. */
const PAGE = 50;
const TURNS = { warmUp: 20, rounds: 60 };
const ENERGY = { name: 'energy', unit: 'J', sql: '1e11 + 1000 * extract(epoch FROM time)' };
const CLASSES = {
  correctness: {},
  regression: {},
  information: { year_ratio: { atMost: 2 }, kolkata_year_ratio: { atMost: 2 }, home_ratio: { atMost: 1.2 } },
};

/** Times a meter's year by month beside its ordinary chart, and Home with 10,000 meters beside the previous release. */
export async function runMetersBench(context: BenchContext): Promise<Report> {
  const { stop, progress } = context;
  const tree = findCompiledTree(context.release ?? (await resolveReleaseOption(PREVIOUS_RELEASE)));
  await using stack = await openBenchStack(context);
  const { database } = stack;
  const fleet = createBenchFleet(METERS);
  const [oldest = '', ...others] = fleet.map(({ id }) => id);
  await registerFleet(database, fleet, [], stop);
  progress(`writing three days of ${METERS} meters`);
  for (let first = 0; first < others.length; first += METERS_PER_WRITE)
    await seedReadingHistory(database, others.slice(first, first + METERS_PER_WRITE), {
      readings: 3 * 48,
      days: 3,
      metric: ENERGY,
      toMs: Date.now(),
    });
  progress('writing and packing a year of one meter');
  const { fromMs, toMs } = await seedReadingHistory(database, [oldest], {
    readings: 365 * 96,
    days: 365,
    metric: ENERGY,
  });
  await packClosedDays({ database }, { endedByMs: toMs - 2 * DAY_MS, shardCount: 1 });
  const release = await startBenchApi(stack, { name: 'release', tree });
  const api = await startBenchApi(stack);

  progress('timing a year');
  const year = formatRange(fromMs, toMs);
  const byMonth = (zone: string) => () =>
    api.get(`/v1/devices/${oldest}/metrics/energy/consumption?per=month&${year}&time_zone=${zone}`);
  const chart = () =>
    loadChart(api, `/v1/devices/${oldest}/readings?corrected=true&prefer_raw=true&metric=energy&${year}`);
  const [chartMs = NaN, yearMs = NaN, kolkataMs = NaN] = await timeInTurns(
    [chart, byMonth('Europe/Madrid'), byMonth('Asia/Kolkata')],
    TURNS,
  );

  progress('timing Home');
  const sides = [release, api];
  const firstViews = sides.map((side) => (turn: number) => loadHome(side, turn + 1));
  const [releaseMs = NaN, homeMs = NaN] = await timeInTurns(firstViews, TURNS);
  const [releasePollMs = NaN, pollMs = NaN] = await timeInTurns(
    sides.map((side) => () => loadHome(side, 1)),
    TURNS,
  );
  const figures = {
    chart_ms: chartMs,
    year_ms: yearMs,
    year_ratio: yearMs / chartMs,
    kolkata_year_ratio: kolkataMs / chartMs,
    home_release_ms: releaseMs,
    home_ms: homeMs,
    home_ratio: homeMs / releaseMs,
    home_poll_ratio: pollMs / releasePollMs,
  };
  const fields = Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, round(value, 2)]));
  return reportFields({ fields, problems: [] }, CLASSES);
}

async function loadChart(api: BenchApi, path: string): Promise<void> {
  const pageSchema = readingsResponseSchema.pick({ next: true });
  let { next } = pageSchema.parse(await api.get(path));
  while (next !== null) ({ next } = pageSchema.parse(await api.get(`${path}&after=${encodeURIComponent(next)}`)));
}

/** The requests of Home with one page of devices open. Nothing is cached for a page that has not been asked for. */
async function loadHome(api: BenchApi, page: number): Promise<void> {
  await api.get('/v1/overview/groups');
  await api.get(`/v1/overview/sensors?sort=name&all_metrics=true&corrected=true&limit=${PAGE}&offset=${page * PAGE}`);
}
