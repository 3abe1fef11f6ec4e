import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { requireFreePorts } from '../../../runtime/servers/check-ports.ts';
import { runTelltale } from '../../support/command-line.ts';
import { lockFolder } from '../../../platform/files/lock-folder.ts';
import { loadOrCreateSecret } from '../../../runtime/settings/secrets.ts';
import { parseStackSettings } from '../../../runtime/settings/settings.ts';
import { findPlatformPorts } from '../../support/platform-ports.ts';

async function withFolder(use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-start-'));
  try {
    await use(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}

test('a port that is taken is named with the variable that changes it', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const address = other.address();
  assert.ok(address !== null && typeof address === 'object');
  const settings = parseStackSettings({ ...(await findPlatformPorts()), TELLTALE_INGEST_PORT: String(address.port) });
  await assert.rejects(
    requireFreePorts(settings),
    new RegExp(`Port ${address.port} \\(TELLTALE_INGEST_PORT\\) is in use`),
  );
  other.close();
  await once(other, 'close');
  await requireFreePorts(settings);
});

test('the ports of the private stores are not looked at when real servers are used', async () => {
  const other = createServer().listen(0, '127.0.0.1');
  await once(other, 'listening');
  const address = other.address();
  assert.ok(address !== null && typeof address === 'object');
  const env = { ...(await findPlatformPorts()), TELLTALE_DEV_REDIS_PORT: String(address.port) };
  await assert.rejects(requireFreePorts(parseStackSettings(env)), /TELLTALE_DEV_REDIS_PORT/);
  await requireFreePorts(parseStackSettings({ ...env, REDIS_URL: 'redis://127.0.0.1:1' }));
  other.close();
});

test('a locked folder is refused, also if its path is too long for a socket, and is free again afterwards', () =>
  withFolder(async (parent) => {
    for (const folder of [parent, join(parent, 'a-long-name-'.repeat(12))]) {
      await mkdir(folder, { recursive: true });
      const lock = await lockFolder(folder);
      await assert.rejects(lockFolder(folder), /Another Telltale \(process \d+\) uses/);
      assert.equal(Number(await readFile(join(folder, 'start.lock'), 'utf8')), process.pid, 'as 0.7.0 reads it');
      await lock[Symbol.asyncDispose]();
      await (await lockFolder(folder))[Symbol.asyncDispose]();
      assert.deepEqual(await readdir(folder), []);
    }
  }));

test('a command during a start says that Telltale is starting', () =>
  withFolder(async (folder) => {
    await using _lock = await lockFolder(folder);
    const { code, stderr } = await runTelltale(['devices', 'list'], { TELLTALE_DEV_DIR: folder });
    assert.equal(code, 1);
    assert.match(stderr, new RegExp(`Telltale \\(process ${process.pid}\\) is still starting here`));
  }));

test('a pid holds the folder only if it is an earlier Telltale that wrote it', () =>
  withFolder(async (folder) => {
    const runAs = (...args: string[]) =>
      startProcess({
        name: 'holder',
        command: process.execPath,
        args: ['--eval', 'setTimeout(() => {}, 60000)', ...args],
        env: {},
      });
    const earlier = await runAs('telltale', 'start');
    const stranger = await runAs('something', 'else');
    try {
      await writeFile(join(folder, 'start.lock'), String(earlier.pid));
      await assert.rejects(lockFolder(folder), new RegExp(`process ${earlier.pid}`));
      // Process ids end at 2^22 on Linux.
      for (const stale of [String(stranger.pid), `${earlier.pid}\n`, '4194999', '']) {
        await writeFile(join(folder, 'start.lock'), stale);
        await writeFile(join(folder, 'start.socket'), '');
        await (await lockFolder(folder))[Symbol.asyncDispose]();
      }
    } finally {
      await Promise.all([earlier.stop(1000), stranger.stop(1000)]);
    }
  }));

test('a secret is made once, kept, and read by its owner only', () =>
  withFolder(async (folder) => {
    const first = await loadOrCreateSecret(folder, 'redis-password');
    assert.ok(first.length >= 32);
    assert.equal(await loadOrCreateSecret(folder, 'redis-password'), first);
    assert.equal((await stat(join(folder, 'redis-password'))).mode & 0o777, 0o600);
  }));
