import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { recordStatus } from '../../../platform/redis/device-management.ts';
import { RELEASES } from '../../../testbed/releases/releases.ts';
import { runAdmin, runDeadLetters, runTelltale } from '../../support/command-line.ts';
import { fixturePath, loadFixture, recordFixture, releasesSince } from '../../support/compat/fixtures.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';
import { serveEarthquake } from '../../support/served-earthquake.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';

const RESULTS = 'command-results.json.gz';
const resultSchema = z.strictObject({
  /** Left out where the result depends on the machine, or an earlier release has recorded it. */
  code: z.int().optional(),
  /** Paths of the fields in the printed JSON. */
  keys: z.array(z.string()).optional(),
});
type Result = z.infer<typeof resultSchema>;

/**
 * Each release continues from the state that the one before has left. `{api-key}`, `{id}` and `{path}` are the last ones
 * printed; `{alert}` is an active alert, and `{centre}` the URL of a data centre.
 */
const lines = RELEASES.flatMap((release) =>
  readFileSync(fixturePath(release, 'commands.txt'), 'utf8').trim().split('\n'),
);
/** By index into `lines`. */
const recordings = releasesSince('0.1.0').map((release) =>
  z.record(z.string(), resultSchema).parse(loadFixture(release, RESULTS)),
);
const PROGRAMS = { telltale: runTelltale, admin: runAdmin, dlq: runDeadLetters } as const;

function listKeys(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listKeys);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => [key, ...listKeys(field).map((inner) => `${key}.${inner}`)]);
}

test('every released command and option exits as it did, and prints at least the same JSON fields', async () => {
  await using receiver = await new HookReceiver().start();
  await using centre = await serveEarthquake();
  await using platform = await openNotifying();
  const { stores, settings } = platform;
  const { alert_id: alert } = await platform.tell('raised');
  await eventually(async () => assert.equal((await stores.database.query('SELECT FROM alerts')).rowCount, 1));
  await using _worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await platform.startNotifier();
  // No command can supply these: a calibration needs a metric, and a rollout needs the device's status.
  await new Registry(stores.database).registerDevices([new SignedDevice('fridge-1').registration()]);
  await stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit)
     VALUES ('fridge-1', 1, 'temperature', 'Cel'), ('fridge-1', 2, 'temprature', 'Cel')`,
  );
  await recordStatus(stores.redis, 'dev-1', { firmware: '1.0.0', board: 'linux', uptime_s: 3600 }, Date.now());
  const project = process.cwd();
  const folder = await mkdtemp(join(tmpdir(), 'telltale-earlier-'));
  const values: Record<string, string | undefined> = { '{alert}': alert, '{centre}': centre.url };
  const unrecorded: Record<number, Result> = {};
  try {
    for (const files of RELEASES.map((release) => fixturePath(release, 'files')).filter(existsSync))
      await cp(files, folder, { recursive: true });
    process.chdir(folder);
    await writeFile('siren.json', (await readFile('siren.json', 'utf8')).replace('{receiver}', receiver.url));
    for (const [index, line] of lines.entries()) {
      const [program, ...args] = line.split(' ').map((word) => values[word] ?? word);
      const run = await PROGRAMS[z.enum(['telltale', 'admin', 'dlq']).parse(program)](args, settings);
      const results = recordings.flatMap((recording) => recording[index] ?? []);
      const code = results[0]?.code;
      if (code !== undefined) assert.equal(run.code, code, `${line}: ${run.stderr}`);
      values['{api-key}'] = /tt_([^_]+)_/.exec(run.stdout)?.[1] ?? values['{api-key}'];
      values['{id}'] = /"id":"([^"]+)"/.exec(run.stdout)?.[1] ?? values['{id}'];
      values['{path}'] = /"path":"([^"]+)"/.exec(run.stdout)?.[1] ?? values['{path}'];
      const keys = results.flatMap((result) => result.keys ?? []);
      const printed = args.includes('--json') && run.stdout !== '' ? listKeys(JSON.parse(run.stdout)) : [];
      assert.deepEqual(
        keys.filter((key) => !printed.includes(key)),
        [],
        line,
      );
      const added = [...new Set(printed)].filter((key) => !keys.includes(key));
      if (results.length === 0) unrecorded[index] = { code: run.code ?? undefined, keys: added };
      else if (code !== undefined && added.length > 0) unrecorded[index] = { keys: added };
    }
  } finally {
    process.chdir(project);
    await rm(folder, { recursive: true });
  }
  recordFixture(RESULTS, () => unrecorded);
});
