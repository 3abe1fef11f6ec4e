/** A span of the run, as fractions from its start (0) to its end (1). */
interface RunSpan {
  readonly from: number;
  readonly to: number;
}

interface Kind extends RunSpan {
  readonly of: RegExp;
  /** Number of files that run consecutively in one process. */
  readonly together: number;
}

/**
 * Start order by kind of test. Each kind is spread over the run, because concurrent full platforms starve each other,
 * while unit tests can use the CPU when others wait. Slow kinds start early, so that all cores stay busy to the end.
 */
const KINDS: readonly Kind[] = [
  // These files share a browser.
  {
    of: /^tests\/(e2e\/(console|manage)\.|integration\/(console\/|api\/other-pages|clients\/network-loss))/,
    together: 10,
    from: 0,
    to: 0,
  },
  { of: /^tests\/(e2e\/|integration\/(cluster|image))/, together: 1, from: 0, to: 0.8 },
  { of: /^tests\/integration\//, together: 1, from: 0, to: 0.95 },
  { of: /^/, together: 1, from: 0.1, to: 1 },
];

/** These files modify process-wide state, so each needs its own process. */
const ISOLATED = /^tests\/integration\/portable-server\//;

/** Test files that run consecutively in one process. */
export type TestGroup = readonly string[];

/** Distributes files round-robin, because adjacent files tend to have similar durations. */
function distribute(files: readonly string[], together: number): readonly TestGroup[] {
  const groups = Math.ceil(files.length / together);
  return Array.from({ length: groups }, (_, index) => files.filter((_file, at) => at % groups === index));
}

/** Splits test files into those that need their own process and groups of the rest, in start order. */
export function scheduleTestFiles(files: readonly string[]): {
  readonly alone: readonly TestGroup[];
  readonly groups: readonly TestGroup[];
} {
  const others = files.filter((file) => !ISOLATED.test(file));
  const kindOf = (file: string): Kind | undefined => KINDS.find(({ of }) => of.test(file));
  const groups = KINDS.map((kind) => ({ ...kind, files: others.filter((file) => kindOf(file) === kind) }))
    .flatMap(({ files: ours, together, from, to }) =>
      distribute(ours, together).map((group, index, all) => ({ group, at: from + (to - from) * (index / all.length) })),
    )
    .sort((a, b) => a.at - b.at)
    .map(({ group }) => group);
  return { alone: files.filter((file) => ISOLATED.test(file)).map((file) => [file]), groups };
}
