import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { saveDescriptions } from '../../../control/fleet/metrics/value-units.ts';
import { readRuleRevisions } from '../../../control/fleet/gateways/rule-revisions.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { planRollbackTo } from '../../support/compat/rollback-plan.ts';
import { runTelltale, type CommandRun } from '../../support/command-line.ts';
import { loadFixture } from '../../support/compat/fixtures.ts';
import { eventually } from '../../support/eventually.ts';
import type { ServiceSettings, TestService } from '../../support/process.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';
import { openWorkerStores, type WorkerStores } from '../../support/worker-stores.ts';

const RULE = {
  kind: 'threshold',
  id: 'cellar',
  scope: { metrics: ['pressure'] },
  severity: 'Minor',
  headline: 'High pressure',
  when: 'above',
  limit: 1040,
  clear_limit: 1030,
};

const PROJECT = process.cwd();

let stores: WorkerStores;
let worker: TestService;
let folder: string;
let settings: ServiceSettings;
before(async () => {
  stores = await openWorkerStores();
  worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await eventually(async () => assert.equal((await fetch(`${worker.adminUrl}/readyz`)).status, 200));
  folder = await mkdtemp(join(tmpdir(), 'telltale-rules-'));
  settings = { REDIS_URL: stores.server.url, DATABASE_URL: stores.databaseUrl };
  await new Registry(stores.database).registerDevices([deviceRegistration('cellar-1')]);
  await stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit) VALUES ('cellar-1', 1, 'pressure', 'Pa')`,
  );
  await saveDescriptions(stores.database, [{ device: 'cellar-1', metric: 'pressure', unit: 'hPa', isStated: true }]);
  // Commands are given files by their names in the folder of their user.
  process.chdir(folder);
});
after(async () => {
  process.chdir(PROJECT);
  await worker[Symbol.asyncDispose]();
  await stores[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

const telltale = (...args: readonly string[]): Promise<CommandRun> => runTelltale(args, settings);

async function apply(content: unknown): Promise<CommandRun> {
  await writeFile(join(folder, 'rules.json'), JSON.stringify(content));
  return await telltale('rules', 'apply', 'rules.json');
}

async function assertRefused(content: unknown, ...messages: readonly RegExp[]): Promise<void> {
  const { code, stderr } = await apply(content);
  assert.equal(code, 1, stderr);
  for (const message of messages) assert.match(stderr, message);
}

test('what cannot be is refused, with the place, the value and what is probably meant', async () => {
  await assertRefused(
    { ...RULE, scope: { ...RULE.scope, devices: ['cellar-1, cellar-2'], zones: ['Harbour'] } },
    /rule cellar: scope\.devices: "cellar-1, cellar-2" is not a valid device id: write "cellar-1", "cellar-2"/,
    /rule cellar: scope\.zones: "Harbour" is not a valid zone id: write "harbour"/,
  );
  const windows = [{ days: ['mon'], from: '22:00', to: '06:00' }];
  await assertRefused(
    { ...RULE, schedule: { time_zone: 'EST', windows } },
    /"EST": write .* such as America\/New_York/,
  );
  await assertRefused([RULE, RULE], /rule cellar: the file has this id twice/);
  await assertRefused({ ...RULE, for: '60s', limit: '10,5' }, /"for": .* write duration_s/, /write 10\.5, a number/);
  await assertRefused(
    { ...RULE, unit: 'Cel' },
    /skips cellar-1: it sends pressure in Pa, which cannot be converted to Cel\. To watch it, .*: Pa, hPa/,
  );
  assert.equal((await stores.database.query('SELECT 1 FROM rules')).rowCount, 0);
});

test('what cannot work is told when a rule is only tried, and values are shown as they are', async () => {
  const schedule = { time_zone: 'EST', windows: [{ days: ['mon'], from: '22:00', to: '06:00' }] };
  await writeFile(
    join(folder, 'tried.json'),
    JSON.stringify([
      { ...RULE, limit: 101_325 },
      { ...RULE, id: 'at-night', schedule },
    ]),
  );
  const time = '2026-11-22T10:00:00Z';
  await writeFile(join(folder, 'r.jsonl'), JSON.stringify({ device: 'd', metric: 'pressure', time, value: 101_337.5 }));
  const { code, stdout, stderr } = await telltale('rules', 'test', 'tried.json', '--readings', 'r.jsonl');
  assert.equal(code, 0, stderr);
  assert.match(stderr, /^warning: rule at-night: schedule\.time_zone: "EST": write a region and a city/);
  assert.match(stdout, /pressure 101337\.5, limit 101325$/m);
  assert.match(stdout, /^1 reading of 1 device: 1 alert would have been raised$/m);
});

test('a rule that is tried says which readings it used, and a file that no rule can use has no count of alerts', async () => {
  const rule = { ...RULE, scope: { metrics: ['temperature'], devices: ['d'] }, unit: 'Cel', limit: 8, clear_limit: 7 };
  await writeFile(join(folder, 'tried.json'), JSON.stringify(rule));
  const run = async (content: string, ...options: string[]) => {
    await writeFile(join(folder, 'r.csv'), content, 'latin1');
    return await telltale('rules', 'test', 'tried.json', '--readings', 'r.csv', ...options);
  };
  const rows = [
    'd,temperature,1,9,C',
    'd,temperature,1,9,C',
    'd,temperature,2,9,V',
    'd,temperature,3,,',
    'e,temperature,4,9,',
    'd,Temperature,5,9,',
  ];
  const { stdout } = await run(['device,metric,time,value,unit', ...rows].join('\n'), '--json');
  const { usage, raised, readings } = JSON.parse(stdout) as Record<string, unknown>;
  const skipped = { same_time: 1, wrong_unit: 1, not_a_number: 1, out_of_scope: 1, other_metric: 1 };
  assert.deepEqual([usage, raised, readings], [[{ rule: rule.id, used: 1, skipped }], 1, 5]);

  const logger = 'Time;Temp (°F)\n20.11.2026 10:00;50';
  const used = await run(logger, '--time-zone', 'Europe/Madrid', '--device', 'd');
  assert.match(used.stdout, /used 1 reading\n.*\n2026-11-20T09:00:00.000Z .* temperature 10 Cel, limit 8 Cel/);
  const unused = await run(logger, '--time-zone', 'UTC+01:00');
  assert.match(unused.stdout, /used 0 readings; skipped 1: out of scope\nNo rule was tested/);
  assert.match(unused.stderr, /^warning: rule \S+ could use none of the readings/);
  await writeFile(join(folder, 'tried.json'), JSON.stringify({ ...rule, duration_s: 600 }));
  const tooWarm = 'Time,Temp\n2026-11-20T10:00Z,12\n';
  const died = await run(`${tooWarm}2026-11-20T11:00Z,NAN`, '--device', 'd');
  assert.match(died.stdout, /2026-11-20T10:10:00.000Z .* raised/);
  const ended = await run(tooWarm, '--device', 'd');
  assert.match(ended.stdout, /0 alerts/);
  assert.match(ended.stderr, /^warning: d is beyond the limit .* when the file ends.* at 2026-11-20T10:10:00/);
  assert.match((await run(logger, '--time-zone', 'CET')).stderr, /--time-zone: .* Europe\/Berlin/);
});

test('what does not exist yet is applied with a warning, and doctor has it too', async () => {
  const { code, stderr } = await apply([
    { ...RULE, id: 'mistyped', scope: { metrics: ['Pressure'], devices: ['celar-1'], zones: ['no-such-zone'] } },
    RULE,
    { ...RULE, id: 'meant', unit: 'hPa' },
  ]);
  assert.equal(code, 0, stderr);
  assert.match(stderr, /3 rules are applied/);
  const doubts = [
    /rule mistyped: there is no device celar-1 yet; did you mean cellar-1\?/,
    /rule mistyped: there is no zone no-such-zone yet/,
    /rule mistyped: no device has sent the metric Pressure yet; did you mean pressure\?/,
    /rule cellar: pressure is sent in hPa, and without a unit the limits are in Pa: give it "unit": "hPa"/,
  ];
  for (const doubt of doubts) assert.match(stderr, doubt);
  assert.doesNotMatch(stderr, /rule meant:/);
  await telltale('limits', 'set', 'presure', '--above', '1');
  const doctor = await telltale('doctor');
  for (const doubt of doubts) assert.match(doctor.stdout, doubt);
  assert.match(doctor.stdout, /the metric presure yet.* -> correct it with "telltale limits set"/);
  await telltale('limits', 'unset', 'presure');
});

test('a limit that alerts only at certain hours says so', async () => {
  const windows = [{ days: ['sat', 'sun'], from: '22:00', to: '06:00' }];
  const schedule = { time_zone: 'Europe/Madrid', windows };
  await apply({ ...RULE, id: 'night', scope: { metrics: ['flow'] }, limit_for: 'all', schedule });
  const hours = /above 5, only sat, sun 22:00-06:00 \(Europe\/Madrid\)/;
  assert.match((await telltale('limits', 'set', 'flow', '--above', '5')).stderr, hours);
  assert.match((await telltale('limits', 'list')).stdout, hours);
  await telltale('limits', 'unset', 'flow');
});

test('a rule that was stored before goes on, and doctor warns of it', async () => {
  const definition = {
    ...RULE,
    id: 'old',
    schedule: { time_zone: 'BST', windows: [{ days: ['mon'], from: '08:00', to: '18:00' }] },
  };
  await stores.database.query(
    `INSERT INTO rules (id, version, kind, definition, enabled, registry_version) VALUES ('old', 1, 'threshold', $1, true, 1)`,
    [definition],
  );
  assert.match((await telltale('doctor')).stdout, /rule old: schedule\.time_zone: "BST": .* Europe\/London/);
  // No projection has seen it.
  await stores.database.query(`DELETE FROM rules WHERE id = 'old'`);
});

const [SHAKING, RELEASED_QUORUM] = loadFixture('0.2.0', 'files/earthquake.json') as readonly [{ id: string }, object];

test('doctor flags an earthquake rule of an earlier release without failing, and its fixes silence it', async () => {
  const runDoctor = async () => {
    const { code, stdout } = await telltale('doctor', '--json');
    const { checks } = JSON.parse(stdout) as { checks: { level: string; found: string; fix: string }[] };
    return { code, advice: checks.filter(({ found }) => found.startsWith('rule stored-quake:')) };
  };
  const before = await runDoctor();
  const stored = { ...RELEASED_QUORUM, id: 'stored-quake' };
  assert.equal((await apply([SHAKING, stored])).code, 0);
  const { code, advice } = await runDoctor();
  assert.equal(code, before.code);
  assert.deepEqual(
    advice.map(({ level, found }) => [level, /peak acceleration|can miss/.exec(found)?.[0]]),
    [
      ['warning', 'peak acceleration'],
      ['warning', 'can miss'],
    ],
  );
  const fields = advice.map(({ fix }) => /^add (.*) to it,/.exec(fix)?.[1]).join(',');
  assert.equal((await apply({ ...stored, ...(JSON.parse(`{${fields}}`) as object) })).code, 0);
  assert.deepEqual((await runDoctor()).advice, []);
});

test('strong motion is refused for a quorum whose triggers are not over acceleration', async () => {
  const quorum = { ...RELEASED_QUORUM, id: 'over-pressure', triggers: ['pressure-jump'] };
  const trigger = { ...SHAKING, id: 'pressure-jump', scope: { metrics: ['pressure'] } };
  assert.equal((await apply([trigger, quorum])).code, 0);
  assert.doesNotMatch((await telltale('doctor')).stdout, /rule over-pressure:/);
  const { code, stderr } = await apply({ ...quorum, strong_motion: {} });
  assert.notEqual(code, 0);
  assert.match(stderr, /pressure-jump watches pressure, which is sent in Pa: .* or remove strong_motion/);
});

test('what rules list --json prints can be applied', async () => {
  await apply({ ...RULE, id: 'kept', enabled: false });
  const { stdout } = await telltale('rules', 'list', '--json');
  const { rules } = JSON.parse(stdout) as { rules: { rule: string; version: number; enabled: boolean }[] };
  const listed = rules.filter(({ rule }) => rule === 'kept');
  assert.equal((await apply({ rules: listed })).code, 0);
  assert.equal((await apply(listed)).code, 0);
  const { rows } = await stores.database.query(`SELECT version, enabled FROM rules WHERE id = 'kept'`);
  assert.deepEqual(rows, [{ version: 1, enabled: false }]);
});

test('a rule is deleted once somebody says so, and what it has raised is cancelled', async () => {
  await apply({ ...RULE, id: 'gone' });
  const raised = transitionRequest('raised', 1, { rule: 'gone', subject: 'cellar-1' });
  const alerts = new AlertLog(stores.redis);
  await alerts.append(raised, { lease: 'operator', token: 0 });
  const asked = await telltale('rules', 'delete', 'gone');
  assert.deepEqual(
    [asked.code, /\(1 alert is active and will be cancelled\)\? Add --yes/.test(asked.stderr)],
    [2, true],
    asked.stderr,
  );

  const deleted = await telltale('rules', 'delete', 'gone', '--yes', '--json');
  assert.equal(deleted.code, 0, deleted.stderr);
  assert.deepEqual(JSON.parse(deleted.stdout), { rule: 'gone', deleted: true, cancelled: 1 });
  assert.equal((await alerts.readActive()).has('gone|cellar-1'), false);
  assert.equal(await stores.redis.hget(redisKeys.rules, 'gone'), null);
  assert.match((await telltale('rules', 'delete', 'gone', '--yes')).stderr, /there is no rule gone/);
});

test('nobody is muted or listened to by a name that nothing can have', async () => {
  await apply(RULE);
  const muted = await telltale('mute', 'cellar', '--for', '1h', '--device', 'cellar-1,cellar-2');
  assert.deepEqual(
    [muted.code, /is not a valid device id: write "cellar-1", "cellar-2"/.test(muted.stderr)],
    [2, true],
  );
  const unknown = await telltale('mute', 'cellar', '--for', '1h', '--device', 'cellar-9');
  assert.deepEqual([unknown.code, /there is no device cellar-9 yet/.test(unknown.stderr)], [0, true]);
  const tail = await telltale('alerts', 'tail', '--zone', 'Harbour');
  assert.deepEqual([tail.code, /is not a valid zone id: write "harbour"/.test(tail.stderr)], [2, true]);
  const listed = await telltale('devices', 'list', '--zone', 'Harbour');
  assert.deepEqual(
    [listed.code, /--zone "Harbour" is not a valid zone id: write "harbour"/.test(listed.stderr)],
    [2, true],
  );
});

const DRY_PUMP = {
  ...RULE,
  kind: 'formula',
  id: 'dry',
  scope: {},
  formula: 'p && f < 1',
  inputs: { p: { metric: 'pump' }, f: { metric: 'flow', unit: 'l/min' } },
  limit: 0.5,
  clear_limit: 0.5,
};

async function tryOnFile(rule: object, lines: readonly string[], ...options: readonly string[]): Promise<string> {
  await writeFile(join(folder, 'tried.json'), JSON.stringify(rule));
  await writeFile(join(folder, 'r.csv'), lines.join('\n'));
  const { code, stdout, stderr } = await telltale('rules', 'test', 'tried.json', '--readings', 'r.csv', ...options);
  assert.equal(code, 0, stderr);
  return stdout;
}

test('a formula gives the same alerts for a column and for a row per metric, up to the last row', async () => {
  // The second and third rows would alert between their columns, in one order each. The last row has only one input.
  const rows = [
    ['off', '0'],
    ['on', '9'],
    ['false', '0'],
    ['true', ''],
  ].map(([pump, flow], minute) => ({ time: `2026-11-20T10:0${minute}:00Z`, pump, flow }));
  const wide = ['time,pump,flow', ...rows.map((row) => Object.values(row).join())];
  const long = rows.flatMap(({ time, pump, flow }) => [`logger,flow,${time},${flow}`, `logger,pump,${time},${pump}`]);
  const bySensor = ['room,time,pump,flow', ...wide.slice(1).map((row) => `logger,${row}`), `hall,${rows[0]?.time},on,`];
  for (const lines of [wide, ['device,metric,time,value', ...long], bySensor]) {
    const { transitions } = JSON.parse(await tryOnFile(DRY_PUMP, lines, '--json')) as {
      transitions: { at: string; kind: string; subject: string }[];
    };
    assert.deepEqual(
      transitions.map(({ at, kind, subject }) => [at, kind, subject]),
      [['2026-11-20T10:03:00.000Z', 'raised', 'logger']],
    );
  }
});

test('a file that lacks an input has no count of alerts, and another probe does not stand in for it', async () => {
  const inputs = { s: { metric: 'supply', unit: 'Cel' }, r: { metric: 'return', unit: 'Cel' } };
  const lines = ['time,supply (°C),outdoor (°C)', '2026-11-20T10:00:00Z,60,5'];
  assert.match(
    await tryOnFile({ ...DRY_PUMP, formula: 's - r', inputs }, lines),
    /return \(input r\) has no readings\n1 reading of 1 device: no rule could be tested\n.*--column/,
  );
});

test('a backtest gives the warnings about a formula that saving it gives', async () => {
  const inputs = { t: { metric: 'air', unit: 'degF' }, h: { metric: 'humidity' }, spare: { metric: 'flow' } };
  const rule = { ...DRY_PUMP, id: 'muggy', formula: 'dew_point(t, h)', inputs };
  const warnings =
    /does not read the input spare.*\n.*dew_point needs a temperature in Cel first, but the input t is in degF/;
  await tryOnFile(rule, ['time,air (°C),humidity (%RH)', '2026-11-20T10:00:00Z,20,50']);
  const period = ['--from', '2026-11-20T10:00:00Z', '--to', '2026-11-20T11:00:00Z'];
  for (const source of [['--readings', 'r.csv'], period])
    assert.match((await telltale('rules', 'test', 'tried.json', ...source)).stderr, warnings);
});

test('a formula with mod() blocks a rollback until it is rewritten', async () => {
  const inputs = { a: { metric: 'wind' }, mod: { metric: 'mode' } };
  const blockersAfter = async (formula: string): Promise<readonly string[]> => {
    assert.equal((await apply({ ...DRY_PUMP, id: 'veer', formula, inputs })).code, 0);
    return (await planRollbackTo('0.6.0', stores.database)).blockers.map(({ object }) => object);
  };
  assert.deepEqual(await blockersAfter('mod + mod (a, 360)'), ['rule veer']);
  assert.deepEqual(await blockersAfter('mod + (a % 360 + 360) % 360'), []);
});

test('gateways learn that a formula watches its inputs', async () => {
  assert.equal((await apply(DRY_PUMP)).code, 0);
  await eventually(async () => {
    const revisions = await readRuleRevisions(stores);
    assert.ok(revisions?.['pump'] && revisions['flow'], 'both inputs have a revision');
  });
});

test('a rollback warns of an outage while it is open', async () => {
  const warnings = async () => (await planRollbackTo('0.7.0', stores.database)).warnings.join();
  await stores.database.query(`INSERT INTO outages (id, cause, began_at) VALUES (gen_random_uuid(), 'network', now())`);
  assert.match(await warnings(), /drops the open outages .* with their acknowledgements/);
  await stores.database.query('UPDATE outages SET ended_at = now()');
  assert.doesNotMatch(await warnings(), /outages/);
});

test('the list of limits calls the offline switch what the console calls it', async () => {
  await telltale('limits', 'set', '--offline');
  assert.match((await telltale('limits', 'list')).stdout, /Severe +Device offline /);
  assert.match((await telltale('limits', 'list', '--json')).stdout, /"Sensor silent"/);
  await telltale('limits', 'unset', '--offline');
});
