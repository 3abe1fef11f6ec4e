/** `.ci/run` has the quick suite (`npm test`) and the full one (`npm run test:full`). Only `.ci/release` has the release suite. */
export type Suite = 'quick' | 'full' | 'release';

/** What a file starts: whole platforms, a browser, single servers, or nothing. */
export type Load = 'platform' | 'browser' | 'servers' | 'none';

export interface TestGroup {
  readonly name: string;
  readonly suite: Suite;
  readonly load: Load;
  /** Matches paths below tests/. A file belongs to the first group that matches. */
  readonly paths: RegExp;
  /**
   * `.ci/release` runs every group that has these paths, and with `--changed` only if one of them has changed. So a group of
   * the full suite that has them runs a second time there, with its whole sweeps.
   */
  readonly watches?: RegExp;
  /** Set where the tests run with the product's own deadlines, because a starved platform shows faults of its own. */
  readonly hasRealDeadlines?: true;
}

type GroupOfSuite = Omit<TestGroup, 'suite'>;
type ReleaseGroup = GroupOfSuite & { readonly watches: RegExp };

const GATEWAY = /^(services|runtime)\/gateway\//;
const PYTHON = /\.py$|^(tests\/\w+\/)?(clients\/)?python\//;

const QUICK: readonly GroupOfSuite[] = [
  { name: 'main path', load: 'platform', paths: /^main-path\// },
  { name: 'unit', load: 'none', paths: /^unit\// },
];

const OTHER_SOFTWARE: readonly ReleaseGroup[] = [
  { name: 'other servers', load: 'platform', paths: /^e2e\/other-servers\./, watches: /^sql\/|\.lua$/ },
  {
    name: 'other stores',
    load: 'servers',
    paths: /^integration\/(archive(-minio)?|cluster|worker\/pooler)\./,
    watches: /^(sql|control\/system\/archive|platform\/(archive|postgres|redis))\/|\.lua$/,
  },
  { name: 'ObsPy', load: 'platform', paths: /^e2e\/obspy\./, watches: /fdsn|seismic-|seedlink/ },
  {
    name: 'senders',
    load: 'platform',
    paths: /^e2e\/(plain|real)-senders\./,
    watches: /^((services|runtime)\/gateway\/|docs\/sensor-formats)/,
  },
  { name: 'InfluxDB', load: 'servers', paths: /^integration\/gateway\/influxdb\./, watches: GATEWAY },
  {
    name: 'ntfy',
    load: 'servers',
    paths: /^integration\/notifier\/channels\/(ntfy|distant-phone|replies)[.-]/,
    watches: /^services\/notifier\//,
  },
  {
    name: 'uWebSockets.js',
    load: 'servers',
    paths: /^integration\/platform\/native-server\./,
    watches: /^(platform\/http|services\/(ingest|broadcaster))\//,
  },
  {
    name: 'other browsers',
    load: 'browser',
    paths: /^integration\/console\/other-browsers\./,
    watches: /^console\/resident\//,
  },
  {
    name: 'C journeys and Arduino',
    load: 'servers',
    paths: /^(e2e\/clients\/c\/|integration\/clients\/(arduino\/|c\/packaging\.))/,
    watches: /^(tests\/\w+\/)?clients\/(arduino|c)\/|^control\/fleet\/rollouts\//,
  },
  {
    name: 'MicroPython and Python tools',
    load: 'servers',
    paths: /^(e2e\/clients\/python\/|integration\/clients\/python\/(micropython|tools)\.)/,
    watches: PYTHON,
  },
];

const DEPLOYMENTS: readonly ReleaseGroup[] = [
  {
    name: 'image',
    load: 'platform',
    paths: /^integration\/image\//,
    watches: /^(deploy\/docker\/|scripts\/image\/|docker-compose|\.dockerignore|package-lock)/,
  },
  {
    name: 'installation',
    load: 'platform',
    paths: /^(e2e\/(demo-to-production|leave-demo|screenshots)|integration\/backup\/memory)\./,
    watches: /^(runtime|cli\/system\/(backup|demo)|control\/system\/demo|generate\/screenshots)\//,
  },
  { name: 'systemd', load: 'platform', paths: /^e2e\/systemd\./, watches: /^(deploy\/systemd\/|docs\/install)/ },
  {
    name: 'LAN access',
    load: 'platform',
    paths: /^e2e\/lan-access\./,
    watches: /network-access|lan-(access|journey)|^(runtime\/restarts|scripts\/start|console\/pages\/setup)/,
  },
  {
    name: 'dashboards',
    load: 'servers',
    paths:
      /^integration\/deploy\/(calibrated-values|dashboard-plans|grafana-variables|measurements-dashboard|prometheus)\./,
    watches: /^(sql|generate\/monitoring|deploy\/(grafana|prometheus))\/|\/metrics\.ts$/,
  },
  {
    name: 'deployment files',
    load: 'servers',
    paths: /^integration\/(deploy\/|(clients\/package|scripts\/(install-modules|unpack-programs))\.)/,
    watches: /^(deploy\/|\.ci\/|\.github\/|clients\/js\/|scripts\/(bootstrap|package)|docker-compose|package)/,
  },
];

const OWN_TOOLS = /^(measure|testbed|firmware-sim|scripts\/test)\//;

const TOOLS: readonly ReleaseGroup[] = [
  { name: 'chaos', load: 'platform', paths: /^e2e\/chaos\./, watches: /^(measure\/chaos|testbed)\// },
  {
    name: 'tools on servers',
    load: 'servers',
    paths: /^integration\/((chaos|testbed|firmware-sim)\/|scripts\/reruns\.)/,
    watches: OWN_TOOLS,
  },
  {
    name: 'tools without servers',
    load: 'none',
    paths: /^simulation\/((scripts|firmware-sim)\/|fuzz\/fuzz\.)/,
    watches: /^(measure|testbed|firmware-sim|core\/detection)\//,
  },
];

/** The dearest tests of one part each. CI tests the same code without a browser or a whole platform, or on its main paths. */
const LONG_JOURNEYS: readonly ReleaseGroup[] = [
  {
    name: 'earthquake replays',
    load: 'platform',
    paths: /^e2e\/(distant-warning|public-stations|resident)\./,
    watches: /^(?!docs|tests).*(earthquake|quorum|seism|resident|place-warning|associat|seedlink|fdsn)/,
  },
  {
    name: 'ways to start',
    load: 'platform',
    paths: /^e2e\/(nightly-backups|own-stores|recovery|slow-start|start|start-without-database)\./,
    watches:
      /^(runtime\/|scripts\/(start|telltale)|cli\/system\/(backup|doctor)\/|README|docs\/(first-alert|get-started))/,
  },
  {
    name: 'console in depth',
    load: 'browser',
    paths:
      /^integration\/console\/(channel-form|device-limits|devices|excursions|fleet-setup|gateways|meters|overview|shaken-town|telling)\./,
    watches: /^(console|contracts\/api|services\/api|testbed\/browser)\//,
  },
];

const FULL: readonly GroupOfSuite[] = [
  { name: 'restarts', load: 'platform', paths: /^e2e\/restarts\./, watches: /^runtime\/(process|supervisor)\// },
  { name: 'crashes', load: 'platform', paths: /^e2e\/(full-disk|kill|power-cut|start-small|stop)\./ },
  { name: 'package, backup and move', load: 'platform', paths: /^e2e\/(installed|backup(-embedded)?|move)\./ },
  { name: 'shared platform', load: 'platform', paths: /^e2e\/shared-platform\./, watches: GATEWAY },
  { name: 'health journey', load: 'platform', paths: /^e2e\/health\./, watches: /\/(health|probe)\// },
  { name: 'other journeys', load: 'platform', paths: /^e2e\// },
  {
    name: 'browser',
    load: 'browser',
    paths: /^integration\/(console\/|(api\/other-pages|authorization\/console|clients\/network-loss)\.)/,
    watches: /^(console|testbed\/browser)\//,
  },
  { name: 'backup commands', load: 'servers', paths: /^integration\/(backup|move)\// },
  {
    name: 'stored data',
    load: 'servers',
    paths: /^integration\/stored-data\//,
    watches:
      /^(sql|contracts\/(redis|operations)|runtime\/database|cli\/system\/(backup|migrations)|(testbed|tests\/\w+)\/stored)\/|^package-lock/,
  },
  { name: 'authorisation', load: 'servers', paths: /^integration\/authorization\// },
  {
    name: 'sweeps on servers',
    load: 'servers',
    paths: /^integration\/(api\/(document|earthquake-exports)|http-and-mqtt\/frozen-connection|jobs\/device-files)\./,
    watches: /^(contracts\/api|services\/(api|ingest\/mqtt)|control\/fleet\/device-files)\//,
  },
  { name: 'C client', load: 'servers', paths: /^integration\/clients\/c\// },
  { name: 'Python client', load: 'servers', paths: /^integration\/clients\/python\//, watches: PYTHON },
  {
    name: 'simulation',
    load: 'none',
    paths: /^simulation\//,
    watches: /^(core|services\/(gateway|notifier|worker))\//,
  },
];

const INTEGRATION: TestGroup = { name: 'integration', suite: 'full', load: 'servers', paths: /^/ };

/** Groups of the same load start in this order, so those with long files come early. */
export const TEST_GROUPS: readonly TestGroup[] = [
  ...QUICK.map((group): TestGroup => ({ ...group, suite: 'quick' })),
  ...[...DEPLOYMENTS, ...OTHER_SOFTWARE].map((group): TestGroup => ({
    ...group,
    suite: 'release',
    hasRealDeadlines: true,
  })),
  ...[...LONG_JOURNEYS, ...TOOLS].map((group): TestGroup => ({ ...group, suite: 'release' })),
  ...FULL.map((group): TestGroup => ({ ...group, suite: 'full' })),
  INTEGRATION,
];

/** @param file a path that starts with `tests/` */
export function groupOf(file: string): TestGroup {
  return TEST_GROUPS.find(({ paths }) => paths.test(file.slice('tests/'.length))) ?? INTEGRATION;
}
