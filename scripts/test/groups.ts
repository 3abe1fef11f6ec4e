/** `npm test` runs the product suite, and `npm run test:release` the release suite. */
export type Suite = 'product' | 'release';

export interface TestGroup {
  readonly name: string;
  readonly suite: Suite;
  /** Matches paths below tests/. A file belongs to the first group that matches. */
  readonly paths: RegExp;
  /**
   * The part of the run, from 0 to 1, over which the group's files start. Whole platforms that run together starve each
   * other, so each group is spread out. Slow groups finish early, and unit tests fill the end.
   */
  readonly starts: readonly [from: number, to: number];
}

const UNIT: TestGroup = { name: 'unit', suite: 'product', paths: /^/, starts: [0.1, 1] };

export const TEST_GROUPS: readonly TestGroup[] = [
  {
    name: 'installation',
    suite: 'release',
    paths:
      /^(e2e\/(backup(-embedded)?|demo-to-production|installed|leave-demo|move)\.|integration\/(backup\/|move\/|scripts\/(install-modules|unpack-programs)\.))/,
    starts: [0, 0.5],
  },
  {
    name: 'packaging',
    suite: 'release',
    paths:
      /^(e2e\/screenshots\.|integration\/(image\/|clients\/package\.|deploy\/(install|kubernetes|systemd|upstream-binding|tools-of-others|workflows)\.))/,
    starts: [0, 0.7],
  },
  { name: 'upgrades', suite: 'release', paths: /^e2e\/upgrade/, starts: [0, 0.3] },
  {
    name: 'other servers',
    suite: 'release',
    paths: /^(e2e\/(other-servers|obspy)|integration\/(archive|cluster|worker\/pooler|platform\/frozen-locks))\./,
    starts: [0.3, 0.9],
  },
  { name: 'other browsers', suite: 'release', paths: /^integration\/console\/other-browsers\./, starts: [0.6, 0.7] },
  { name: 'C sanitizers', suite: 'release', paths: /^\w+\/clients\/c\//, starts: [0.2, 1] },
  { name: 'journeys', suite: 'product', paths: /^e2e\/(cold-store|manage|resident|town)\./, starts: [0, 0.6] },
  {
    name: 'browser',
    suite: 'product',
    paths: /^integration\/(console\/|(api\/other-pages|authorization\/console|clients\/network-loss)\.)/,
    starts: [0, 0.85],
  },
  // Its worker estimates many earthquakes at once, and falls behind beside another platform or a browser.
  { name: 'health', suite: 'product', paths: /^e2e\/health\./, starts: [0.87, 0.87] },
  { name: 'end-to-end', suite: 'product', paths: /^e2e\//, starts: [0, 0.75] },
  { name: 'integration', suite: 'product', paths: /^integration\//, starts: [0, 0.93] },
  UNIT,
];

/** @param file a path that starts with `tests/` */
export function groupOf(file: string): TestGroup {
  return TEST_GROUPS.find(({ paths }) => paths.test(file.slice('tests/'.length))) ?? UNIT;
}

/** Interleaves the groups, and keeps the order within each. */
export function scheduleTestFiles(files: readonly string[]): string[] {
  return TEST_GROUPS.flatMap((group) => {
    const [from, to] = group.starts;
    return files
      .filter((file) => groupOf(file) === group)
      .map((file, index, all) => ({ file, at: from + (to - from) * (index / all.length) }));
  })
    .sort((a, b) => a.at - b.at)
    .map(({ file }) => file);
}
