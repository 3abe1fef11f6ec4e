import assert from 'node:assert/strict';
import { cp, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { runAdmin, runDeadLetters, runTelltale } from '../../support/command-line.ts';
import { fixturePath, loadFixture, RELEASES } from '../../support/compat/fixtures.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';
import { startWorkerProcess } from '../../support/worker-process.ts';

const commandSchema = z.strictObject({
  program: z.enum(['telltale', 'admin', 'dlq']),
  /** `{api-key}` and `{id}` are the last ones printed; `{alert}` is an active alert. */
  args: z.array(z.string()),
  /** Left out where it depends on the machine. */
  code: z.int().optional(),
  /** Paths of the fields in the printed JSON. */
  keys: z.array(z.string()).optional(),
});
/** Each release continues from the state that the one before has left. */
const commands = RELEASES.flatMap(
  (release) => z.object({ commands: z.array(commandSchema) }).parse(loadFixture(release, 'commands.json')).commands,
);
const PROGRAMS = { telltale: runTelltale, admin: runAdmin, dlq: runDeadLetters } as const;

function listKeys(value: unknown): readonly string[] {
  if (Array.isArray(value)) return value.flatMap(listKeys);
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, field]) => [key, ...listKeys(field).map((inner) => `${key}.${inner}`)]);
}

test('every released command and option exits as it did, and prints at least the same JSON fields', async () => {
  await using receiver = await new HookReceiver().start();
  await using platform = await openNotifying();
  const { stores, settings } = platform;
  const { alert_id: alert } = await platform.tell('raised');
  await eventually(async () => assert.equal((await stores.database.query('SELECT FROM alerts')).rowCount, 1));
  await using _worker = await startWorkerProcess(stores.server.url, stores.databaseUrl);
  await platform.startNotifier();
  const project = process.cwd();
  const folder = await mkdtemp(join(tmpdir(), 'telltale-earlier-'));
  const values: Record<string, string | undefined> = { '{alert}': alert };
  try {
    for (const release of RELEASES) await cp(fixturePath(release, 'files'), folder, { recursive: true });
    process.chdir(folder);
    await writeFile('siren.json', (await readFile('siren.json', 'utf8')).replace('{receiver}', receiver.url));
    for (const { program, args, code, keys } of commands) {
      const line = `${program} ${args.join(' ')}`;
      const run = await PROGRAMS[program](
        args.map((word) => values[word] ?? word),
        settings,
      );
      if (code !== undefined) assert.equal(run.code, code, `${line}: ${run.stderr}`);
      values['{api-key}'] = /tt_([^_]+)_/.exec(run.stdout)?.[1] ?? values['{api-key}'];
      values['{id}'] = /"id":"([^"]+)"/.exec(run.stdout)?.[1] ?? values['{id}'];
      if (keys === undefined) continue;
      const printed = listKeys(JSON.parse(run.stdout));
      assert.deepEqual(
        keys.filter((key) => !printed.includes(key)),
        [],
        line,
      );
    }
  } finally {
    process.chdir(project);
    await rm(folder, { recursive: true });
  }
});
