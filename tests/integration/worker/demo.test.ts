import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import { readRulesToApply } from '../../../cli/rules-file.ts';
import type { Monitors } from '../../../contracts/api/overview.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { hasOnlyDemo, loadDemoInstallation } from '../../../control/system/demo/demo-manifest.ts';
import { adoptDemo, installDemo } from '../../../control/system/demo/install-demo.ts';
import { previewDemoRemoval, removeDemo } from '../../../control/system/demo/remove-demo.ts';
import { registerDevices } from '../../../control/fleet/devices/register-devices.ts';
import { applyRules } from '../../../control/alerting/rules/apply-rules.ts';
import { deleteRule } from '../../../control/alerting/rules/delete-rule.ts';
import { listRules } from '../../../control/alerting/rules/visible-rules.ts';
import { parseRules } from '../../../control/alerting/rules/parse-rules.ts';
import { saveLimit } from '../../../control/alerting/limits/set-limit.ts';
import { setMonitors } from '../../../control/fleet/overview/monitors.ts';
import { selectDevices } from '../../../control/notifications/reports/summarise-period.ts';
import { publishPageSettings } from '../../../control/residents/settings.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { APPLIANCE_PLACEMENTS } from '../../../firmware-sim/appliances/appliances.ts';
import { listPartitions } from '../../../platform/postgres/partitioned-tables.ts';
import { findReasonToSkipDemo } from '../../../runtime/demo/prepare-demo.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { DemoDataCleaner } from '../../../services/worker/removal/demo-cleaner.ts';
import { DeviceRemover } from '../../../services/worker/removal/device-remover.ts';
import { followMonitors } from '../../../services/worker/removal/follow-monitors.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { chunkPack, evenTimes, noise } from '../../../testbed/readings/waveforms.ts';
import { RELEASE_COMMITS } from '../../../testbed/releases/releases.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { packOf } from '../../support/admitted-packs.ts';
import { TestAlertLog } from '../../support/alert-log.ts';
import { runTelltale } from '../../support/command-line.ts';
import { actorWith, ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { describeTransitions, readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const RUNNING = new AbortController().signal;
const DEMO_IDS = ['sim-0001', 'sim-0002'];
const DEMO = {
  devices: DEMO_IDS.map((id) => deviceRegistration(id, { status: 'Exercise' })),
  rules: readRulesToApply('deploy/demo/rules.json'),
};
/** The demo of release 0.6.0. */
const WITH_APPLIANCES = {
  ...DEMO,
  devices: [
    ...DEMO.devices,
    ...APPLIANCE_PLACEMENTS.slice(0, 2).map(({ id }) => deviceRegistration(id, { status: 'Exercise', site: 'Demo' })),
  ],
};
const WITH_SITES = {
  ...DEMO,
  devices: [
    ...WITH_APPLIANCES.devices,
    ...APPLIANCE_PLACEMENTS.slice(2).map(({ id, site }) => deviceRegistration(id, { status: 'Exercise', site })),
  ],
};
/** The user's own device, with the name and status of a simulated one. */
const LOOKALIKE = deviceRegistration('sim-0003', { status: 'Exercise' });
const RELEASED_RULES = valueOf(
  parseRules(
    JSON.parse(
      execFileSync('git', ['show', `${RELEASE_COMMITS['0.2.0']}:deploy/demo/rules.json`], { encoding: 'utf8' }),
    ),
  ),
);

async function openStores(): Promise<WorkerStores> {
  const stores = await openWorkerStores();
  // No projector runs here, so nothing should wait for one.
  await stores.redis.set(redisKeys.registryVersion, 1e6);
  return stores;
}

async function column({ database }: WorkerStores, query: string): Promise<unknown[]> {
  return (await database.query<unknown[]>({ text: `${query} ORDER BY 1`, rowMode: 'array' })).rows.flat();
}

async function storeReadings({ database }: WorkerStores, device: string, timesMs: readonly number[]): Promise<void> {
  const readings = timesMs.map((ms, index) => numberReading('x', ms * 1000, index));
  const store = createReadingsStore(database);
  while (readings.length > 0) await store.store([packOf({ device, readings: readings.splice(0, 1000) })]);
}

async function storeChunk({ database }: WorkerStores, device: string, lastMs: number): Promise<void> {
  const timesUs = evenTimes((lastMs - 90) * 1000, 10);
  await createReadingsStore(database).store([chunkPack({ device, timesUs, metrics: { wave: noise } })]);
}

const storeAlerts = async ({ database, redis }: WorkerStores) =>
  new AlertStore(database).store(await readTransitions(redis));

function quake(subject: string, voters: readonly string[], atMs = Date.now() + 1000) {
  const readings = voters.map((device) => ({ device, metric: 'x', time_us: atMs * 1000, value: 1 }));
  return { rule: 'quake', rule_kind: 'quorum', subject, at_us: atMs * 1000, evidence: { rule_version: 1, readings } };
}

/** Each pass is a new worker's, as after a crash. */
async function finishRemoval(stores: WorkerStores): Promise<void> {
  await eventually(async () => {
    await storeAlerts(stores);
    await new DemoDataCleaner(stores, new DeviceRemover(stores, [0]), 30).pass(Date.now() + MINUTE_MS, RUNNING);
    assert.equal((await loadDemoInstallation(stores.database))?.state, 'removed');
  });
}

async function shakingScope(stores: WorkerStores): Promise<unknown> {
  const rule = (await listRules(stores, ADMIN)).find((each) => each.rule === 'demo-shaking');
  return (rule!.definition['scope'] as { devices?: string[] }).devices;
}

test('removal deletes what the manifest lists, and keeps lookalikes and alerts with real voters', async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  valueOf(await registerDevices(stores, ADMIN, [LOOKALIKE]));
  await storeReadings(stores, 'sim-0001', [Date.now() - DAY_MS, Date.now()]);
  await storeReadings(stores, LOOKALIKE.id, [Date.now()]);
  for (const device of ['sim-0001', LOOKALIKE.id]) await storeChunk(stores, device, Date.now());
  using alerts = new TestAlertLog(stores.server.url);
  await alerts.append('raised', quake('simulated', DEMO_IDS));
  await alerts.append('raised', quake('mixed', DEMO_IDS));
  await alerts.append('updated', quake('mixed', [...DEMO_IDS, LOOKALIKE.id]));
  await alerts.append('raised', quake('real', [LOOKALIKE.id]));
  await alerts.append('raised', quake('drill', []));
  await storeAlerts(stores);

  const urls = { DATABASE_URL: stores.databaseUrl, REDIS_URL: stores.server.url };
  assert.deepEqual(JSON.parse((await runTelltale(['demo', 'remove', '--dry-run', '--json'], urls)).stdout), {
    state: 'installed',
    devices: DEMO_IDS,
    rules: ['demo-earthquake', 'demo-shaking'],
    alerts: 1,
    kept: { rules: [], alerts: 1 },
  });
  assert.match((await runTelltale(['demo', 'remove'], urls)).stderr, /simulated devices: 2[^]*Add --yes/);
  assert.equal(refusalOf(await removeDemo(stores, actorWith({ role: 'admin', zones: ['north'] }))).code, 'forbidden');
  assert.equal((await loadDemoInstallation(stores.database))?.state, 'installed');

  valueOf(await removeDemo(stores, ADMIN));
  await finishRemoval(stores);
  for (const table of ['readings', 'chunks', 'readings_minute', 'readings_hour', 'api_keys', 'device_keys']) {
    assert.deepEqual(await column(stores, `SELECT DISTINCT device_id FROM ${table}`), [LOOKALIKE.id], table);
  }
  assert.deepEqual(await column(stores, 'SELECT id FROM devices UNION SELECT id FROM rules'), [LOOKALIKE.id]);
  assert.deepEqual(await column(stores, `SELECT subject || ' ' || state FROM alerts`), [
    'drill active',
    'mixed active',
    'real active',
  ]);
  assert.equal((await describeTransitions(stores.redis)).at(-1), 'cancelled simulated 2');

  valueOf(await installDemo(stores, ADMIN, DEMO));
  assert.deepEqual(await shakingScope(stores), DEMO_IDS);
});

test("removal deletes the statistics of the time in which only the demo's devices existed", async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  await stores.database.query(`UPDATE devices SET created_at = now() - interval '3 hours'`);
  valueOf(await registerDevices(stores, ADMIN, [LOOKALIKE]));
  const hoursAgo = `now() - hours * interval '1 hour', hours FROM unnest('{0,2,4}'::int[]) hours`;
  await stores.database.query(`INSERT INTO fleet_quarters (zones, time, packs) SELECT '{}', ${hoursAgo}`);
  await stores.database.query(
    `INSERT INTO refused_quarters (code, device_id, time, refused) SELECT 'x', '', ${hoursAgo}`,
  );
  valueOf(await removeDemo(stores, ADMIN));
  await finishRemoval(stores);
  assert.deepEqual(await column(stores, 'SELECT packs::int FROM fleet_quarters'), [0, 4]);
  assert.deepEqual(await column(stores, 'SELECT refused::int FROM refused_quarters'), [0, 4]);
});

test('an edited rule survives restarts and removal, with the trigger rule that it needs', async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  valueOf(await applyRules(stores, ADMIN, [{ ...DEMO.rules[1]!, headline: 'Mine' }]));
  valueOf(await installDemo(stores, ADMIN, DEMO));
  assert.deepEqual(valueOf(await removeDemo(stores, ADMIN)).kept.rules, [
    { rule: 'demo-earthquake', reason: 'edited' },
    { rule: 'demo-shaking', reason: 'in-use' },
  ]);
  await finishRemoval(stores);
  const headlines = (await listRules(stores, ADMIN)).map(({ definition }) => definition['headline']);
  assert.deepEqual(headlines, ['Mine', 'Shaking at one device']);
});

test('a deleted demo rule does not come back at the next start', async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  valueOf(await deleteRule(stores, ADMIN, 'demo-earthquake'));
  valueOf(await installDemo(stores, ADMIN, DEMO));
  assert.deepEqual(await column(stores, 'SELECT id FROM rules'), ['demo-shaking']);
});

test('an upgrade adds the fridge and the tank with rules for them alone, and leaves the seismic rules as they are', async () => {
  await using stores = await openStores();
  const previous = { ...DEMO, rules: DEMO.rules.slice(0, 2) };
  const scopes = async () =>
    (await listRules(stores, ADMIN)).map(({ rule, version, definition }) => [
      `${rule} v${version}`,
      (definition['scope'] as { devices?: string[] } | undefined)?.devices,
    ]);
  valueOf(await installDemo(stores, ADMIN, previous));
  valueOf(await deleteRule(stores, ADMIN, 'demo-earthquake'));
  assert.equal(await hasOnlyDemo(stores.database), true);
  valueOf(await registerDevices(stores, ADMIN, [deviceRegistration('fridge'), deviceRegistration('tank')]));
  assert.equal(await hasOnlyDemo(stores.database), false);
  valueOf(await installDemo(stores, ADMIN, WITH_APPLIANCES));
  const upgraded = [
    ['demo-fridge-door v1', ['demo-51-fridge']],
    ['demo-fridge-warm v1', ['demo-51-fridge']],
    ['demo-shaking v1', DEMO_IDS],
    ['demo-tank-low v1', ['demo-52-tank']],
  ];
  assert.deepEqual(await scopes(), upgraded);
  const reported = valueOf(await selectDevices(stores, ADMIN, { devices: [], tags: [], sites: [] }, 0));
  assert.deepEqual(reported, ['fridge', 'tank']);

  valueOf(await deleteRule(stores, ADMIN, 'demo-tank-low'));
  for (const manifest of [previous, WITH_APPLIANCES]) valueOf(await installDemo(stores, ADMIN, manifest));
  assert.deepEqual(await scopes(), upgraded.slice(0, -1));

  valueOf(await removeDemo(stores, ADMIN));
  await finishRemoval(stores);
  assert.deepEqual(await column(stores, 'SELECT id FROM devices UNION SELECT id FROM rules'), ['fridge', 'tank']);
  valueOf(await adoptDemo(stores, ADMIN, WITH_APPLIANCES));
  assert.match((await findReasonToSkipDemo(stores, 'auto')) ?? '', /it was removed/);
  valueOf(await installDemo(stores, ADMIN, WITH_APPLIANCES));
  assert.deepEqual(await scopes(), [['demo-earthquake v1', undefined], ...upgraded]);
});

test("only an edited seismic rule closes the demo's public page", async () => {
  await using stores = await openStores();
  const edit = async (id: string) => {
    valueOf(await applyRules(stores, ADMIN, [{ ...DEMO.rules.find((rule) => rule.id === id)!, headline: 'Mine' }]));
    valueOf(await installDemo(stores, ADMIN, WITH_APPLIANCES));
    return (await publishPageSettings(stores)).mode;
  };
  valueOf(await installDemo(stores, ADMIN, WITH_APPLIANCES));
  assert.equal(await edit('demo-fridge-warm'), 'demo');
  assert.equal(await edit('demo-shaking'), 'off');
});

test("an upgrade adds the sensors' sites, and removal deletes those and all limits that watch only the demo", async () => {
  await using stores = await openStores();
  for (const manifest of [WITH_APPLIANCES, WITH_SITES]) valueOf(await installDemo(stores, ADMIN, manifest));
  const inSitesForADay = `SELECT d.id FROM devices d JOIN zones z ON z.name = d.site WHERE d.created_at <= now() - interval '1 day'`;
  assert.deepEqual(
    await column(stores, inSitesForADay),
    APPLIANCE_PLACEMENTS.map(({ id }) => id),
  );

  valueOf(await registerDevices(stores, ADMIN, [deviceRegistration('mine', { site: 'Garden (demo)' })]));
  const targets = [
    { device: 'demo-51-fridge' },
    { device: 'demo-54-office' },
    { site: 'demo-offices' },
    { site: 'demo-garden' },
  ];
  for (const target of targets)
    valueOf(await saveLimit(stores, ADMIN, { ...target, metric: 'temperature', above: 25, unit: 'Cel' }, {}));
  const { sites, kept } = valueOf(await removeDemo(stores, ADMIN));
  assert.deepEqual([sites, kept.rules], [['Offices (demo)', 'Warehouse (demo)'], []]);
  await finishRemoval(stores);
  assert.deepEqual(await column(stores, 'SELECT id FROM zones UNION SELECT id FROM rules'), [
    'demo-garden',
    'limit-temperature-demo-garden',
  ]);
});

test("the demo's sites and limits, and the offline switch, block a rollback only once they concern a user's device", async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, WITH_SITES));
  valueOf(await saveLimit(stores, ADMIN, { offline: true }, {}));
  valueOf(await saveLimit(stores, ADMIN, { device: 'demo-54-office', metric: 'humidity', above: 60, unit: '%' }, {}));
  assert.equal(await hasOnlyDemo(stores.database), true);
  const plan = await planRollbackTo('0.6.0', stores.database);
  assert.deepEqual(plan.blockers, []);
  assert.match(plan.warnings.join('\n'), /the sites of the demo\n.*the offline switch limit-offline/);

  valueOf(await registerDevices(stores, ADMIN, [deviceRegistration('mine', { site: 'Garden (demo)' })]));
  const { blockers } = await planRollbackTo('0.6.0', stores.database);
  assert.deepEqual(
    blockers.map(({ object }) => object),
    ['rule limit-offline, an offline switch', 'site demo-garden'],
  );
});

test('the sensors keep a day of readings', async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, WITH_SITES));
  const nowMs = Date.now() + 2 * HOUR_MS;
  await storeReadings(stores, 'demo-54-office', [nowMs - 25.5 * HOUR_MS, nowMs - DAY_MS, nowMs - HOUR_MS]);
  await new DemoDataCleaner(stores, new DeviceRemover(stores, [0]), 30).pass(nowMs, RUNNING);
  assert.deepEqual(await column(stores, 'SELECT time FROM readings'), [
    new Date(nowMs - DAY_MS),
    new Date(nowMs - HOUR_MS),
  ]);
});

async function choose(stores: WorkerStores, monitors: Monitors): Promise<void> {
  valueOf(await setMonitors(stores, ADMIN, monitors));
  const step = () => followMonitors(stores, new Date(Date.now() + MINUTE_MS), RUNNING);
  await storeAlerts(stores);
  await step();
  await step();
  // Stores the cancellations.
  await storeAlerts(stores);
  await eventually(async () => assert.equal(await step(), false));
}

const RETIRED_DEVICES = 'SELECT id FROM devices WHERE retired_at IS NOT NULL';
const DISABLED_RULES = 'SELECT id FROM current_rules WHERE NOT enabled';

test("choosing sensors takes the demo's stations and earthquakes away, and choosing earthquakes restores the stations", async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, WITH_SITES));
  valueOf(await registerDevices(stores, ADMIN, [LOOKALIKE]));
  using alerts = new TestAlertLog(stores.server.url);
  await alerts.append('raised', { ...quake('simulated', DEMO_IDS), rule: 'demo-earthquake' });
  await alerts.append('raised', { ...quake('mixed', [...DEMO_IDS, LOOKALIKE.id]), rule: 'demo-earthquake' });
  await alerts.append('raised', quake('real', [LOOKALIKE.id]));

  await choose(stores, 'cold-store');
  valueOf(await installDemo(stores, ADMIN, WITH_SITES));
  assert.deepEqual(await column(stores, RETIRED_DEVICES), DEMO_IDS);
  assert.deepEqual(await column(stores, DISABLED_RULES), ['demo-earthquake', 'demo-shaking']);
  assert.deepEqual(await column(stores, `SELECT subject || ' ' || state FROM alerts`), ['mixed active', 'real active']);
  assert.equal(await stores.redis.exists(redisKeys.demoStationsPaused), 1);
  assert.equal((await publishPageSettings(stores)).mode, 'off');

  await choose(stores, 'earthquakes');
  assert.deepEqual([await column(stores, RETIRED_DEVICES), await column(stores, DISABLED_RULES)], [[], []]);
  assert.equal(await stores.redis.exists(redisKeys.demoStationsPaused), 0);
  assert.equal((await publishPageSettings(stores)).mode, 'demo');
});

test("choosing sensors leaves the demo's earthquake rules on if they watch a real station", async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  valueOf(await registerDevices(stores, ADMIN, [LOOKALIKE]));
  valueOf(await applyRules(stores, ADMIN, DEMO.rules.slice(0, 1)));
  await choose(stores, 'sensors');
  assert.deepEqual([await column(stores, RETIRED_DEVICES), await column(stores, DISABLED_RULES)], [DEMO_IDS, []]);
});

test('the demo neither joins an installation that has devices nor takes over a device with one of its ids', async () => {
  await using stores = await openStores();
  assert.equal(await findReasonToSkipDemo(stores, 'auto'), undefined);
  valueOf(await registerDevices(stores, ADMIN, [deviceRegistration('sim-0001')]));
  assert.match((await findReasonToSkipDemo(stores, 'auto')) ?? '', /has its own devices/);
  assert.equal(refusalOf(await installDemo(stores, ADMIN, DEMO)).code, 'device-exists');
  assert.equal(await loadDemoInstallation(stores.database), undefined);
});

test('the demo of an earlier release is recognised by its keys, and its rules stop watching other devices', async () => {
  await using stores = await openStores();
  const own = deviceRegistration('sim-0002');
  valueOf(await registerDevices(stores, ADMIN, [{ ...own, keys: [{ ...own.keys[0]!, id: 'own' }] }]));
  valueOf(await registerDevices(stores, ADMIN, DEMO.devices));
  for (const step of ['upgrade', 'rollback and second upgrade']) {
    valueOf(await applyRules(stores, ADMIN, RELEASED_RULES));
    valueOf(await adoptDemo(stores, ADMIN, DEMO));
    assert.deepEqual(await shakingScope(stores), ['sim-0001'], step);
    const { devices, rules } = valueOf(await previewDemoRemoval(stores, ADMIN));
    assert.deepEqual([devices, rules], [['sim-0001'], ['demo-earthquake', 'demo-shaking']], step);
  }
});

test("a demo quorum with new fields is still the demo's after an earlier release has rewritten it", async () => {
  await using stores = await openStores();
  const extended = RELEASED_RULES.map((rule) => (rule.kind === 'quorum' ? { ...rule, adaptive: true } : rule));
  valueOf(await installDemo(stores, ADMIN, { ...DEMO, rules: extended }));
  for (const { version: _version, enabled: _enabled, ...definition } of RELEASED_RULES) {
    await stores.database.query(
      `INSERT INTO rules (id, version, kind, definition, enabled, registry_version) VALUES ($1, 2, $2, $3, true, 1)`,
      [definition.id, definition.kind, definition],
    );
  }
  valueOf(await adoptDemo(stores, ADMIN, { ...DEMO, rules: RELEASED_RULES }));
  assert.deepEqual(await shakingScope(stores), DEMO_IDS);
  assert.deepEqual(valueOf(await previewDemoRemoval(stores, ADMIN)).rules, ['demo-earthquake', 'demo-shaking']);
});

test("an upgrade disables demo rules that have no fleet, except one that the user's quorum depends on", async () => {
  await using stores = await openStores();
  valueOf(await applyRules(stores, ADMIN, [...RELEASED_RULES, { ...RELEASED_RULES[1]!, id: 'town' }]));
  valueOf(await adoptDemo(stores, ADMIN, { ...DEMO, devices: [] }));
  const enabled = (await listRules(stores, ADMIN)).flatMap((each) => (each.enabled ? [each.rule] : []));
  assert.deepEqual(enabled, ['demo-shaking', 'town']);
  assert.equal(await shakingScope(stores), undefined);
});

test("the cap expires simulated data and frees finished days, and spares the user's data and what an upgrade found", async () => {
  await using stores = await openStores();
  valueOf(await installDemo(stores, ADMIN, DEMO));
  valueOf(await registerDevices(stores, ADMIN, [LOOKALIKE]));
  const beforeUpgradeMs = Date.now() - MINUTE_MS;
  const tomorrowMs = (Math.floor(Date.now() / DAY_MS) + 1.5) * DAY_MS;
  const nowMs = tomorrowMs + DAY_MS;
  await storeReadings(stores, 'sim-0001', [beforeUpgradeMs, nowMs - 31 * MINUTE_MS, nowMs - 29 * MINUTE_MS]);
  await storeReadings(
    stores,
    'sim-0002',
    Array.from({ length: 12_000 }, (_, index) => tomorrowMs + index),
  );
  await storeReadings(stores, LOOKALIKE.id, [tomorrowMs]);
  for (const ms of [beforeUpgradeMs, nowMs - 31 * MINUTE_MS, nowMs - 29 * MINUTE_MS])
    await storeChunk(stores, 'sim-0001', ms);
  await storeChunk(stores, LOOKALIKE.id, tomorrowMs);
  using alerts = new TestAlertLog(stores.server.url);
  const ended = [
    quake('expired', DEMO_IDS),
    quake('annotated', DEMO_IDS),
    quake('real', [LOOKALIKE.id]),
    quake('old', DEMO_IDS, beforeUpgradeMs),
  ];
  for (const each of ended) for (const kind of ['raised', 'cleared'] as const) await alerts.append(kind, each);
  await storeAlerts(stores);
  await stores.database.query(`UPDATE alerts SET cause = 'Training' WHERE subject = 'annotated'`);

  // An open transaction keeps the first pass from freeing the space.
  const open = await stores.database.connect();
  await open.query('BEGIN; SELECT txid_current()');
  await new DemoDataCleaner(stores, new DeviceRemover(stores, [0]), 30).pass(nowMs, RUNNING);
  await open.query('COMMIT');
  open.release();
  const times = [beforeUpgradeMs, tomorrowMs, nowMs - 29 * MINUTE_MS].map((ms) => new Date(ms));
  assert.deepEqual(await column(stores, 'SELECT time FROM readings'), times);
  assert.deepEqual(await column(stores, 'SELECT last_at FROM chunks'), times);
  assert.deepEqual(await column(stores, 'SELECT subject FROM alerts'), ['annotated', 'old', 'real']);
  await eventually(async () => {
    await new DemoDataCleaner(stores, new DeviceRemover(stores, [0]), 30).pass(nowMs, RUNNING);
    for (const { name, bytes } of await listPartitions(stores.database, 'readings'))
      assert.ok(bytes < 200_000, `${name}: ${bytes}`);
  });
});
