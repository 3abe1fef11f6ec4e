import { BENCH_EXCEPTIONS, measurementPackages, STRESS_EXCEPTIONS } from './measurement-packages.mjs';
import { hasExternalRedis, systemPackages } from './system-packages.mjs';

const { redis, pgbouncer, postgis, mosquitto, mosquittoClients, compiler, mbedtls, chromium, prometheus, nginx } =
  systemPackages;
/** Only root can mount the disk image of a power cut. */
const CUT_TOOLS = process.getuid?.() === 0 ? [systemPackages.xfsprogs] : [];
const TEST_TOOLS = [
  ...CUT_TOOLS,
  ...[postgis, mosquitto, mosquittoClients, compiler, mbedtls, chromium, prometheus, nginx],
  systemPackages.rtl433,
  systemPackages.pythonCryptography,
  // Only one test uses PgBouncer and it can do without, so do not require it of non-root users.
  ...(process.getuid?.() === 0 ? [pgbouncer] : []),
];
const { buildah, mmdebstrap, iproute, netcat, socat, systemd } = systemPackages;
/** Only root can build and run the image, and boot systemd in a container. */
const IMAGE_TOOLS = process.getuid?.() === 0 ? [buildah, mmdebstrap, iproute, netcat, socat, systemd] : [];
const ARDUINO_TOOLS = [systemPackages.arduino, systemPackages.unzip];
const { curl, wget, collectd, yajl, influxdb, influxdbPython } = systemPackages;
const SENDER_TOOLS = [curl, wget, collectd, yajl, influxdb, influxdbPython];
const { firefox, webkit, xvfb } = systemPackages;
const OTHER_BROWSERS = [
  // The headless shell shows no notifications.
  systemPackages.fullChromium,
  // Their test is skipped without them, so do not require them of non-root users.
  ...(process.getuid?.() === 0 ? [firefox, webkit, xvfb] : []),
];
const rollsBack = process.argv.some((arg) => /^--to(=|$)/.test(arg));

/**
 * Each npm script's entry point and system packages. `script` is relative to dist/ if `built`, else to the source tree.
 * A script with `modulesOnly` builds the console and the bundles itself, if it needs them.
 */
export const COMMANDS = {
  build: { built: true, packages: [] },
  start: { built: true, script: 'scripts/start.js', packages: hasExternalRedis() ? [] : [redis] },
  sim: { built: true, script: 'scripts/sim.js', packages: [] },
  bench: {
    built: true,
    script: 'measure/bench/run-bench.js',
    packages: measurementPackages(BENCH_EXCEPTIONS, process.argv),
  },
  stress: {
    built: true,
    script: 'measure/stress/stress.js',
    packages: measurementPackages(STRESS_EXCEPTIONS, process.argv),
  },
  chaos: {
    built: true,
    script: 'measure/chaos/chaos.js',
    packages: process.argv.includes('--machine-loss')
      ? [redis, postgis, iproute, systemPackages.etcd, systemPackages.patroni]
      : [redis, postgis, mosquitto, compiler, ...CUT_TOOLS],
  },
  soak: { built: true, script: 'measure/soak/soak.js', packages: [redis, postgis, mosquitto] },
  fuzz: { built: true, script: 'measure/fuzz/fuzz.js', packages: [] },
  mutation: { built: false, script: 'measure/mutation/mutation.ts', packages: [] },
  test: { built: true, modulesOnly: true, script: 'scripts/test.js', packages: [redis] },
  'test:full': { built: true, modulesOnly: true, script: 'scripts/test-full.js', packages: [redis] },
  'test:release': { built: true, modulesOnly: true, script: 'scripts/test-release.js', packages: [redis] },
  // The test runner calls one of these, once it knows which files were selected.
  'prepare-quick-tests': { built: true, packages: [chromium] },
  'prepare-full-tests': { built: true, packages: TEST_TOOLS },
  'prepare-release-tests': {
    built: true,
    packages: [...TEST_TOOLS, ...IMAGE_TOOLS, ...OTHER_BROWSERS, ...ARDUINO_TOOLS, ...SENDER_TOOLS],
  },
  check: {
    built: false,
    script: 'scripts/check.ts',
    packages: [postgis, systemPackages.clangFormat, systemPackages.cppcheck],
  },
  'schema:dump': { built: false, script: 'generate/schema/write-schema.ts', packages: [postgis] },
  'database:dump': { built: false, script: 'generate/database/write-empty-database.ts', packages: [] },
  migrate: { built: true, script: 'scripts/migrate.js', packages: rollsBack && !hasExternalRedis() ? [redis] : [] },
  backtest: { built: true, script: 'scripts/backtest.js', packages: [] },
  admin: { built: true, script: 'scripts/admin.js', packages: [] },
  dlq: { built: true, script: 'scripts/dlq.js', packages: [] },
  token: { built: true, script: 'scripts/token.js', packages: [] },
  'docs:transcript': { built: true, script: 'generate/docs/write-transcript.js', packages: [redis] },
  'docs:screenshots': {
    built: true,
    script: 'generate/screenshots/write-screenshots.js',
    packages: [redis, postgis, chromium],
  },
  'docs:asyncapi': { built: true, script: 'generate/docs/write-asyncapi.js', packages: [] },
  dashboards: { built: true, script: 'generate/monitoring/write-dashboards.js', packages: [] },
  'docs:configuration': { built: true, script: 'generate/docs/write-configuration-table.js', packages: [] },
  'docs:api': { built: true, script: 'generate/docs/write-api-page.js', packages: [] },
  'docs:commands': { built: true, script: 'generate/docs/write-commands-page.js', packages: [] },
  'docs:contents': { built: true, script: 'generate/docs/write-contents-page.js', packages: [] },
  'docs:metrics': { built: true, script: 'generate/docs/write-metrics-page.js', packages: [] },
};
