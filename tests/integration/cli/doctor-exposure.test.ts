import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { loadOrCreateSigningKeys } from '../../../platform/crypto/signing-keys.ts';
import { ResourceStack } from '../../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { reportAnonymousAccess } from '../../../platform/redis/anonymous-access.ts';
import { diagnoseWithoutWorker } from '../../support/doctor.ts';
import { projectQuorums } from '../../support/earthquakes.ts';
import { openApi } from '../../support/running-api.ts';
import { startBroadcasterHere } from '../../support/running-broadcaster.ts';

test('doctor reports what the running services expose, whatever its own environment says', async (t) => {
  await using api = await openApi({ TELLTALE_API_PUBLIC_PAGE: 'true' });
  const { server, redis } = api.stores;
  await projectQuorums(redis);
  const folder = await mkdtemp(join(tmpdir(), 'telltale-exposure-'));
  t.after(() => rm(folder, { recursive: true }));
  const keys = { TELLTALE_BROADCASTER_JWKS_PATH: (await loadOrCreateSigningKeys(folder, false)).jwksPath };
  const report = async (): Promise<string> => {
    const { checks } = await diagnoseWithoutWorker({ REDIS_URL: server.url, TELLTALE_BROADCASTER_PUBLIC: 'false' });
    return checks.flatMap(({ check, level, found }) => (check === 'exposure' ? `${level} ${found}` : [])).join('\n');
  };
  const log = createLogger('test', 'silent');
  const resources = new ResourceStack(log);
  try {
    for (const settings of [
      keys,
      { ...keys, TELLTALE_BROADCASTER_PUBLIC: 'earthquakes' },
      { ...keys, TELLTALE_BROADCASTER_PUBLIC: 'true' },
      { TELLTALE_BROADCASTER_PUBLIC: 'earthquakes' },
    ]) {
      const broadcaster = await startBroadcasterHere(server.url, settings);
      resources.defer('broadcaster', () => broadcaster[Symbol.asyncDispose]());
    }
    // Tests listen on loopback only, so this one is reported without being started.
    const onLan = { service: 'broadcaster', host: '0.0.0.0', port: 8081, mode: true, verifies_tokens: true } as const;
    await reportAnonymousAccess(redis, onLan, { log, resources });
    const text = await report();
    assert.match(text, /^ok api .* public page shows anyone earthquakes/m);
    assert.match(text, /^ok broadcaster .* every alert needs a token$/m);
    assert.match(text, /^ok broadcaster .* only earthquakes without device data \(rules: earthquake\)$/m);
    assert.match(text, /^ok broadcaster .* exact positions and readings \(loopback only/m);
    assert.match(text, /^warning broadcaster .* so do token holders/m);
    assert.match(text, /^warning broadcaster on 0.0.0.0 .* exact positions and readings$/m);

    // A restart after a kill: the predecessor's report has not expired yet.
    await reportAnonymousAccess(redis, { ...onLan, host: '127.0.0.1', mode: false }, { log, resources });
    assert.doesNotMatch(await report(), /on 0\.0\.0\.0/);
  } finally {
    await resources.close();
  }
  assert.match(await report(), /unknown: no broadcaster is running/);
});
