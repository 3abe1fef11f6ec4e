import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { keyRingSettings } from '../../../platform/config/fragments.ts';
import { loadConfig } from '../../../platform/config/load-config.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { serviceSettings } from '../../../runtime/settings/environment.ts';
import { loadOrCreateKeyRing } from '../../../runtime/settings/secrets.ts';

const isInUse = () => Promise.resolve(true);

test('npm start gives a configured multi-line key ring to every service that needs it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'telltale-ring-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const ring = `${KeyRing.createKey('new')}\r\n\n${KeyRing.createKey('old')}\n`;
  const file = join(folder, 'own-ring');
  writeFileSync(file, ring);
  for (const env of [{ TELLTALE_API_KEY_RING: ring }, { TELLTALE_API_KEY_RING_FILE: file }]) {
    const people = {
      keyRing: await loadOrCreateKeyRing(folder, env, isInUse),
      tokensFolder: folder,
      hasOwnDatabase: true,
    };
    for (const service of ['api', 'jobs', 'notifier'] as const) {
      const settings = serviceSettings(service, env, { databaseUrl: '', redisUrl: '', people });
      const config = loadConfig({ shape: keyRingSettings, foreignPrefixes: ['TELLTALE_'] }, settings);
      const loaded = KeyRing.parse(config.TELLTALE_API_KEY_RING);
      assert.deepEqual([loaded.newest, loaded.derive('test')], ['new', KeyRing.parse(ring).derive('test')], service);
    }
  }
  const missing = { TELLTALE_API_KEY_RING_FILE: join(folder, 'missing') };
  await assert.rejects(loadOrCreateKeyRing(folder, missing, isInUse), /TELLTALE_API_KEY_RING_FILE/);
});
