import { groupOf, TEST_GROUPS, type Load } from './groups.ts';

/**
 * Files that need their own process. The tests of solo processes modify process-wide state,
 * and the socket opener's test depends on which freed native memory is reused.
 */
const ISOLATED = /^tests\/integration\/platform\/(socket-opener|solo)\./;

export interface TestProcess {
  /** The process runs each of these that no other one has taken, in this order. */
  readonly files: readonly string[];
  /** Whether it takes a file only while a core is idle. */
  readonly isSpare: boolean;
}

/**
 * Plans one process for each core. A platform fills a core or more, so every second process begins with the platforms,
 * and the others leave them for last. Tests spend much of their time waiting, so as many spare processes use the idle
 * time, but only for light files.
 */
export function planTestProcesses(files: readonly string[], cores: number): TestProcess[] {
  const shared = TEST_GROUPS.flatMap((group) =>
    files.filter((file) => groupOf(file) === group && !ISOLATED.test(file)),
  );
  const plan = (isSpare: boolean, ...loads: readonly Load[]): TestProcess => ({
    files: loads.flatMap((load) => shared.filter((file) => groupOf(file).load === load)),
    isSpare,
  });
  const steady = Array.from({ length: Math.min(cores, shared.length) }, (_, index) =>
    index % 2 === 0
      ? plan(false, 'platform', 'browser', 'servers', 'none')
      : plan(false, 'browser', 'servers', 'none', 'platform'),
  );
  const spare = Array.from({ length: Math.min(cores, shared.length - steady.length) }, () =>
    plan(true, 'servers', 'none'),
  );
  const isolated = files.filter((file) => ISOLATED.test(file)).map((file) => ({ files: [file], isSpare: false }));
  return [...steady, ...isolated, ...spare];
}
