import { relative, resolve } from 'node:path';
import { z } from 'zod';
import { CommandFailure } from '../../runtime/process/failure.ts';
import { PREVIOUS_RELEASE } from '../../testbed/releases/releases.ts';
import { switchFlag } from '../../testbed/report/flags.ts';
import type { Report } from '../../testbed/report/report.ts';
import { median } from '../../testbed/report/statistics.ts';
import { resolveReleaseOption } from '../bench/find-compiled-tree.ts';
import { listNumbers } from '../bench/report-fields.ts';
import { runChild, type ChildContext } from '../run-child.ts';
import { CONTENDERS, judgeRegressions, sampleOf, type AlternatingRun, type Contender } from './judge-regressions.ts';

const ROUNDS = 5;
const OWN_FLAGS = ['--compare', '--strict', '--json'];
/** Each program runs in its own checkout, so these get absolute paths. */
const PATH_FLAGS = ['--data', '--rules', '--baseline', '--recordings'];

export const COMPARE_FLAG = switchFlag(
  `look for regressions, in ${ROUNDS * CONTENDERS.length} runs that alternate with release ${PREVIOUS_RELEASE}`,
);

const resultSchema = z.object({
  class: z.record(z.string(), z.string()).default({}),
  higher_is_better: z.array(z.string()).default([]),
});

/** Repeats this process's command line with this build's program and with the previous release's. */
export async function compareWithPreviousRelease(context: ChildContext): Promise<Report> {
  const [, program = '', ...given] = process.argv;
  const release = await resolveReleaseOption(PREVIOUS_RELEASE, true);
  const resolveAll = (list: string) => list.replace(/[^,]+/g, (path) => resolve(path));
  const flags = given.map((arg, index) => (PATH_FLAGS.includes(given[index - 1] ?? '') ? resolveAll(arg) : arg));
  const args = [relative('.', program), ...flags.filter((arg) => !OWN_FLAGS.includes(arg)), '--json'];
  const measure = () => alternatePrograms({ current: '.', release, control: release }, args, context);
  return await judgeRegressions(measure, context.progress);
}

/** Takes the median of each figure to which the current program gives the class `regression`. */
export async function alternatePrograms(
  checkouts: Readonly<Record<Contender, string>>,
  args: readonly string[],
  context: ChildContext,
): Promise<AlternatingRun> {
  const results: Record<Contender, unknown[]> = { current: [], release: [], control: [] };
  let figures: ReturnType<typeof listRegressionFigures> = [];
  for (let round = 1; round <= ROUNDS; round += 1) {
    for (const contender of CONTENDERS) {
      context.progress(`round ${round} of ${ROUNDS}: ${contender}`);
      const { isPassed, problems, fields } = await runChild(contender, args, context, checkouts[contender]);
      // The release's limits are not ours, so only its figures count.
      const isUsable = contender === 'current' ? isPassed : fields !== null;
      if (!isUsable) return { samples: {}, faults: { [contender]: problems.join(' ').replace(/\.$/, '') } };
      results[contender].push(fields);
      if (contender === 'current') figures = listRegressionFigures(fields);
    }
  }
  const samples = figures.map(({ name, isHigherBetter }) => {
    const sample = sampleOf((contender) => median(results[contender].map((fields) => readPath(fields, name))));
    return [name, { ...sample, isHigherBetter }] as const;
  });
  return { samples: Object.fromEntries(samples), faults: {} };
}

function listRegressionFigures(fields: unknown) {
  const result = resultSchema.parse(fields);
  // The run has passed, so a figure without a value is one that its options leave out.
  const names = Object.keys(result.class).filter(
    (name) => result.class[name] === 'regression' && !Number.isNaN(readPath(fields, name)),
  );
  if (names.length === 0) throw new CommandFailure('This run has no figure of the class regression. Omit --compare.');
  return names.map((name) => ({ name, isHigherBetter: result.higher_is_better.includes(name) }));
}

const readPath = (fields: unknown, path: string): number => new Map(listNumbers(fields)).get(path) ?? NaN;
