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
  /** The gate runs the group only if one of these paths has changed. Without this, it always runs the group. */
  readonly watches?: RegExp;
  /** If set, the runner builds the previous release from Git before it starts the group's tests. */
  readonly runsEarlierReleases?: boolean;
}

const GATEWAY = /^(services|runtime)\/gateway\//;

const INTEGRATION: TestGroup = { name: 'integration', suite: 'full', load: 'servers', paths: /^/ };

/** Groups of the same load start in this order. */
export const TEST_GROUPS: readonly TestGroup[] = [
  { name: 'main path', suite: 'quick', load: 'platform', paths: /^main-path\// },
  { name: 'unit', suite: 'quick', load: 'none', paths: /^unit\// },
  {
    name: 'older releases',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/upgrade-from-older\./,
    runsEarlierReleases: true,
    watches: /^(sql|contracts\/(redis|operations)|platform\/(postgres|redis)|tests\/support\/compat)\/|\.lua$/,
  },
  { name: 'upgrades', suite: 'release', load: 'platform', paths: /^e2e\/upgrade/, runsEarlierReleases: true },
  { name: 'package', suite: 'release', load: 'platform', paths: /^e2e\/installed\./ },
  {
    name: 'rollbacks',
    suite: 'release',
    load: 'servers',
    paths: /^integration\/backup\/previous-release\./,
    runsEarlierReleases: true,
  },
  {
    name: 'installation',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/(backup(-embedded)?|demo-to-production|leave-demo|move|recovery|screenshots|start-small)\./,
    watches: /^(runtime|cli\/system\/(backup|demo)|control\/system\/demo|generate\/screenshots)\//,
  },
  {
    name: 'image',
    suite: 'release',
    load: 'platform',
    paths: /^integration\/image\//,
    watches: /^(deploy\/docker\/|scripts\/image\/|docker-compose|\.dockerignore|package-lock)/,
  },
  {
    name: 'other servers',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/other-servers\./,
    watches: /^sql\/|\.lua$/,
  },
  {
    name: 'systemd',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/systemd\./,
    watches: /^(deploy\/systemd\/|docs\/install)/,
  },
  {
    name: 'LAN access',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/lan-access\./,
    watches: /network-access|lan-(access|journey)|^(runtime\/restarts|scripts\/start|console\/pages\/setup)/,
  },
  { name: 'ObsPy', suite: 'release', load: 'platform', paths: /^e2e\/obspy\./, watches: /fdsn|seismic-|seedlink/ },
  { name: 'plain senders', suite: 'release', load: 'platform', paths: /^e2e\/plain-senders\./, watches: GATEWAY },
  {
    name: 'real senders',
    suite: 'release',
    load: 'platform',
    paths: /^e2e\/real-senders\./,
    watches: /^((services|runtime)\/gateway\/|docs\/sensor-formats)/,
  },
  { name: 'InfluxDB', suite: 'release', load: 'servers', paths: /^integration\/gateway\/influxdb\./, watches: GATEWAY },
  {
    name: 'ntfy',
    suite: 'release',
    load: 'servers',
    paths: /^integration\/notifier\/channels\/(ntfy|distant-phone|replies)[.-]/,
    watches: /^services\/notifier\//,
  },
  {
    name: 'uWebSockets.js',
    suite: 'release',
    load: 'servers',
    paths: /^integration\/platform\/native-server\./,
    watches: /^(platform\/http|services\/(ingest|broadcaster))\//,
  },
  {
    name: 'other browsers',
    suite: 'release',
    load: 'browser',
    paths: /^integration\/console\/other-browsers\./,
    watches: /^console\/resident\//,
  },
  {
    name: 'packaging',
    suite: 'release',
    load: 'servers',
    paths:
      /^integration\/(clients\/package|scripts\/(install-modules|unpack-programs)|deploy\/(grafana-variables|install|kubernetes|systemd|upstream-binding|tools-of-others|workflows))\./,
    watches: /^(deploy\/|\.ci\/|\.github\/|clients\/js\/|scripts\/(bootstrap|package)|docker-compose|package)/,
  },
  {
    name: 'other stores',
    suite: 'release',
    load: 'servers',
    paths: /^integration\/(backup\/|move\/|(archive(-minio)?|cluster|worker\/pooler|platform\/frozen-locks)\.)/,
    watches: /^(sql|cli\/system\/backup|runtime\/move|control\/system\/archive|platform\/(archive|postgres|redis))\//,
  },
  {
    name: 'C sanitizers',
    suite: 'release',
    load: 'servers',
    paths: /^\w+\/clients\/(arduino|c)\//,
    watches: /^(tests\/\w+\/)?clients\/(arduino|c)\//,
  },
  {
    name: 'Python',
    suite: 'release',
    load: 'servers',
    paths: /^\w+\/clients\/python\//,
    watches: /\.py$|^clients\/python\//,
  },
  {
    name: 'main journeys',
    suite: 'full',
    load: 'platform',
    paths: /^e2e\/(cold-store|data-plane|kill|late-data|restarts|start|stop|town)\./,
  },
  {
    name: 'earthquake journeys',
    suite: 'full',
    load: 'platform',
    paths: /^e2e\/(distant-warning|public-stations|resident)\./,
    watches: /^(?!docs|tests).*(earthquake|quorum|seism|resident|place-warning|associat|seedlink|fdsn)/,
  },
  { name: 'gateway journeys', suite: 'full', load: 'platform', paths: /^e2e\/gateway\./, watches: GATEWAY },
  { name: 'health journeys', suite: 'full', load: 'platform', paths: /^e2e\/health\./, watches: /\/(health|probe)\// },
  {
    name: 'broken connections',
    suite: 'full',
    load: 'platform',
    paths: /^e2e\/broken-connections\./,
    watches: /^(runtime\/database|services\/(broadcaster|gateway\/inputs))\/|\/(http|alert-sockets)\//,
  },
  { name: 'console journeys', suite: 'full', load: 'platform', paths: /^e2e\/manage\./, watches: /^console\// },
  {
    name: 'other journeys',
    suite: 'full',
    load: 'platform',
    paths: /^e2e\//,
    watches: /^(runtime\/|measure\/chaos\/|README|docs\/first-alert)|\/metrics\.ts$/,
  },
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
