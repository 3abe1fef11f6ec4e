import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { startPostgresServer } from '../../../testbed/stack/postgres-server.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';
import { measureDrain, type DrainMeasurement } from './measure-drain.ts';

const DEVICES = 1000;
const CLASSES = {
  regression: { 'us_per_row.postgres': {}, 'us_per_row.storing': {} },
  information: { ratio: { atLeast: 0.3 } },
};
/** Runs vary by a fifth, so the median counts, ranked by each run's ratio to the COPY that follows it. */
const ROUNDS = 3;

export async function runPersistBench(context: BenchContext): Promise<Report> {
  await using cluster = await startPostgresServer({ durable: context.durable }, { guard: context.guard });
  const drain = async (readingsPerEntry: number, entriesPerDevice: number): Promise<DrainMeasurement[]> => {
    const plan = { devices: DEVICES, shardCount: DEFAULT_SHARD_COUNT, readingsPerEntry, entriesPerDevice };
    const drains: DrainMeasurement[] = [];
    while (drains.length < ROUNDS) {
      context.progress(`round ${drains.length + 1} of ${ROUNDS}`);
      drains.push(await measureDrain(plan, cluster, context));
    }
    return drains;
  };
  const rounds = await drain(10, 200);
  const singleRounds = await drain(1, 400);
  const packed = medianRound(rounds);
  const single = medianRound(singleRounds);
  const fields = {
    rows_per_s: Math.round(packed.rowsPerS),
    copy_per_s: Math.round(packed.copyPerS),
    ratio: round(ratioOf(packed), 3),
    rows_per_s_single: Math.round(single.rowsPerS),
    ratio_single: round(ratioOf(single), 3),
    us_per_row: packed.cost,
    us_per_row_single: single.cost,
  };
  const lines = [`ratio to COPY, round by round: ${rounds.map((each) => ratioOf(each).toFixed(3)).join(', ')}`];
  const problems = [
    ...rounds.flatMap((each) => problemsOf('10 readings an entry', each)),
    ...singleRounds.flatMap((each) => problemsOf('1 reading an entry', each)),
  ];
  return reportFields({ fields, lines, problems }, CLASSES);
}

const ratioOf = ({ rowsPerS, copyPerS }: DrainMeasurement): number => rowsPerS / copyPerS;

function medianRound(rounds: readonly DrainMeasurement[]): DrainMeasurement {
  const middle = [...rounds].sort((a, b) => ratioOf(a) - ratioOf(b))[Math.floor(rounds.length / 2)];
  if (middle === undefined) throw new Error('no round was measured');
  return middle;
}

function problemsOf(name: string, { rows, stored, rolledUp }: DrainMeasurement): string[] {
  if (stored === rows && rolledUp === rows) return [];
  return [`${name}: ${rows} readings were in the log, ${stored} are stored and ${rolledUp} rolled up`];
}
