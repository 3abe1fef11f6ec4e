import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { runTelltale, type CommandRun } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { startPlatform, type TestPlatform } from '../../support/platform.ts';

const RULE = {
  kind: 'threshold',
  id: 'stuffy',
  scope: { metrics: ['co2'] },
  severity: 'Moderate',
  headline: 'Open the windows',
  when: 'above',
  limit: 1000,
  clear_limit: 800,
};

let platform: TestPlatform;
let folder: string;
let apiKey: string;
before(async () => {
  platform = await startPlatform();
  folder = await mkdtemp(join(tmpdir(), 'telltale-units-'));
  apiKey = (await telltale('devices', 'add', 'room', '--new-key', join(folder, 'room.pem'))).stdout.trim();
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await rm(folder, { recursive: true });
});

async function telltale(...args: readonly string[]): Promise<CommandRun> {
  const { databaseUrl, redisUrl } = platform.stores;
  const run = await runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl });
  assert.equal(run.code, 0, run.stderr);
  return run;
}

async function send(...reading: readonly string[]): Promise<string> {
  const key = ['--key', join(folder, 'room.pem'), '--url', platform.ingestUrl];
  return (await runTelltale(['send', 'room', ...reading, ...key], { API_KEY: apiKey })).stdout.slice(0, 3);
}

const metrics = async (): Promise<Readonly<Record<string, unknown>>> => {
  const { stdout } = await telltale('devices', 'show', 'room', '--json');
  const shown = JSON.parse(stdout) as { metrics: { metric: string; unit: string | null; value: unknown }[] };
  return Object.fromEntries(shown.metrics.map(({ metric, unit, value }) => [metric, [unit, value]]));
};

test('a limit counts in the unit in which people write it, live and in a dry run', async () => {
  assert.equal(await send('co2', '900', 'ppm'), '202');
  await eventually(async () => assert.deepEqual(await metrics(), { co2: ['/', 0.0009] }));
  assert.match((await telltale('devices', 'show', 'room')).stdout, /^interval +not known yet$/m);
  const file = join(folder, 'rule.json');
  await writeFile(file, JSON.stringify(RULE));
  assert.match((await telltale('rules', 'apply', file)).stderr, /co2 is sent in ppm, .* give it "unit": "ppm"/);
  await writeFile(file, JSON.stringify({ ...RULE, unit: 'ppm' }));
  // The worker can store a device's first reading before it marks the device as online.
  await eventually(async () => assert.doesNotMatch((await telltale('rules', 'apply', file)).stderr, /warning/));

  assert.equal(await send('co2', '1800', 'ppm'), '202');
  await eventually(async () => {
    const { alerts } = JSON.parse((await telltale('alerts', 'list', '--json')).stdout) as {
      alerts: { evidence: { unit: string; limit: number; readings: { value: number }[] } }[];
    };
    assert.deepEqual(
      alerts.map(({ evidence: { unit, limit, readings } }) => [unit, limit, readings[0]?.value]),
      [['ppm', 1000, 1800]],
    );
  });
  const line = { device: 'room', metric: 'co2', time: '2026-11-22T10:00:00Z', value: 1800, unit: 'ppm' };
  const readings = join(folder, 'readings.jsonl');
  await writeFile(readings, JSON.stringify(line));
  assert.match((await telltale('rules', 'test', file, '--readings', readings)).stdout, /co2 1800 ppm, limit 1000 ppm/);
});

test('degrees in coulomb are refused before they are sent, and nobody is asked for what ingest does not take', async () => {
  const args = [
    'send',
    'room',
    'temperature',
    '21.5',
    'C',
    '--key',
    join(folder, 'room.pem'),
    '--url',
    platform.ingestUrl,
  ];
  const { databaseUrl, redisUrl } = platform.stores;
  const { code, stdout, stderr } = await runTelltale(args, {
    API_KEY: apiKey,
    DATABASE_URL: databaseUrl,
    REDIS_URL: redisUrl,
  });
  assert.deepEqual([code, stdout], [2, '']);
  assert.match(stderr, /C is coulomb, a charge: write Cel for degrees Celsius$/m);
});

test('a metric that began without its unit gets it, and its first reading stays as it was', async () => {
  assert.equal(await send('temperature', '21.5'), '202');
  await eventually(async () => assert.deepEqual((await metrics())['temperature'], [null, 21.5]));
  assert.equal(await send('temperature', '22', 'Cel'), '422');
  const { stderr } = await telltale('devices', 'correct-unit', 'room', 'temperature', 'Cel');
  assert.match(stderr, /is in Cel from now on\. Its readings in no unit are kept as temperature\.before-1/);
  assert.equal(await send('temperature', '22', 'Cel'), '202');
  await eventually(async () => {
    const known = await metrics();
    assert.deepEqual(
      [known['temperature'], known['temperature.before-1']],
      [
        ['Cel', 22],
        [null, 21.5],
      ],
    );
  });
});

test('a correction names the limit that no longer fits, with a command that fixes it', async () => {
  assert.equal(await send('light', '100', 'W/m2'), '202');
  await eventually(async () => assert.deepEqual((await metrics())['light'], ['W/m2', 100]));
  await telltale('limits', 'set', 'light', '--device', 'room', '--above', '50000');
  const { stderr } = await telltale('devices', 'correct-unit', 'room', 'light', 'lx');
  assert.match(stderr, /warning: the limit for device room \(above 50000 W\/m2\) cannot alert on light of room/);
  const [, fix = ''] = /run "telltale (.+)"/.exec(stderr) ?? [];
  await telltale(...fix.split(' '));
  await telltale('metrics', 'set', 'room', 'light.before-1', '--hide');
  assert.match((await telltale('limits', 'list')).stdout, /above 50000 lx/);
});

test("a formula's inputs are checked when it is saved, and health follows what detection holds", async () => {
  const file = join(folder, 'formula.json');
  const { databaseUrl, redisUrl } = platform.stores;
  const run = (...args: string[]) => runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl });
  const apply = async (unit: string) => {
    const inputs = { c: { metric: 'co2', unit }, n: { metric: 'people' } };
    await writeFile(
      file,
      JSON.stringify({ ...RULE, id: 'each', kind: 'formula', scope: {}, formula: 'c / n', inputs }),
    );
    return (await run('rules', 'apply', file)).stderr;
  };
  assert.match(
    await apply('Cel'),
    /inputs\.c\.unit: the rule skips room: it sends co2 in \/, which cannot be converted to Cel/,
  );
  assert.match(await apply('ppm'), /rule "Open the windows" cannot fire: room has never sent people \(input n\)/);
  assert.equal(await send('people', '0'), '202');
  await eventually(async () =>
    assert.match(
      (await run('doctor')).stdout,
      /rule "Open the windows" \(each\) cannot fire: its formula has no result .*c = 1800, n = 0/,
    ),
  );
});

test('a correction to a fraction names the limit that has no unit', async () => {
  assert.equal(await send('voc_ppm', '400'), '202');
  await eventually(async () => assert.deepEqual((await metrics())['voc_ppm'], [null, 400]));
  await telltale('limits', 'set', 'voc_ppm', '--device', 'room', '--above', '1000');
  const { stderr } = await telltale('devices', 'correct-unit', 'room', 'voc_ppm', 'ppm');
  assert.match(stderr, /warning: the limit limit-voc-ppm-room has no unit, so its numbers count as \/,/);
});
