/** `npm test` runs the quick suite, `npm run test:full` the full one, and `npm run test:release` the release suite. */
export type Suite = 'quick' | 'full' | 'release';

/** What a file starts: whole platforms, a browser, single servers, or nothing. */
export type Load = 'platform' | 'browser' | 'servers' | 'none';

export interface TestGroup {
  readonly name: string;
  readonly suite: Suite;
  readonly load: Load;
  /** Matches paths below tests/. A file belongs to the first group that matches. */
  readonly paths: RegExp;
}

const INTEGRATION: TestGroup = { name: 'integration', suite: 'full', load: 'servers', paths: /^/ };

/** Groups of the same load start in this order. */
export const TEST_GROUPS: readonly TestGroup[] = [
  { name: 'main path', suite: 'quick', load: 'platform', paths: /^main-path\// },
  { name: 'unit', suite: 'quick', load: 'none', paths: /^unit\// },
  { name: 'upgrades', suite: 'release', load: 'platform', paths: /^e2e\/upgrade/ },
  {
    name: 'installation',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/(backup(-embedded)?|demo-to-production|installed|leave-demo|move|screenshots|start-small)\./,
  },
  { name: 'image', suite: 'release', load: 'platform', paths: /^integration\/image\// },
  { name: 'other servers', suite: 'release', load: 'platform', paths: /^e2e\/(other-servers|obspy)\./ },
  { name: 'systemd', suite: 'release', load: 'platform', paths: /^e2e\/systemd\./ },
  { name: 'plain senders', suite: 'release', load: 'platform', paths: /^e2e\/plain-senders\./ },
  { name: 'InfluxDB', suite: 'release', load: 'servers', paths: /^integration\/gateway\/influxdb\./ },
  { name: 'ntfy', suite: 'release', load: 'servers', paths: /^integration\/notifier\/channels\/ntfy[.-]/ },
  { name: 'other browsers', suite: 'release', load: 'browser', paths: /^integration\/console\/other-browsers\./ },
  {
    name: 'packaging',
    suite: 'release',
    load: 'servers',
    paths:
      /^integration\/(clients\/package|scripts\/(install-modules|unpack-programs)|deploy\/(grafana-variables|install|kubernetes|systemd|upstream-binding|tools-of-others|workflows))\./,
  },
  {
    name: 'other stores',
    suite: 'release',
    load: 'servers',
    paths: /^integration\/(backup\/|move\/|(archive(-minio)?|cluster|worker\/pooler|platform\/frozen-locks)\.)/,
  },
  { name: 'C sanitizers', suite: 'release', load: 'servers', paths: /^\w+\/clients\/(arduino|c)\// },
  { name: 'Python', suite: 'release', load: 'servers', paths: /^\w+\/clients\/python\// },
  { name: 'end-to-end', suite: 'full', load: 'platform', paths: /^e2e\// },
  {
    name: 'browser',
    suite: 'full',
    load: 'browser',
    paths: /^integration\/(console\/|(api\/other-pages|authorization\/console|clients\/network-loss)\.)/,
  },
  { name: 'simulation', suite: 'full', load: 'none', paths: /^simulation\// },
  INTEGRATION,
];

/** @param file a path that starts with `tests/` */
export function groupOf(file: string): TestGroup {
  return TEST_GROUPS.find(({ paths }) => paths.test(file.slice('tests/'.length))) ?? INTEGRATION;
}
