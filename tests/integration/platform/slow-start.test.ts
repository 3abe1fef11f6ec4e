import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Redis } from 'ioredis';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import { useRealDeadlines } from '../../support/deadlines.ts';
import { eventually } from '../../support/eventually.ts';
import { startProgram } from '../../support/process.ts';
import { startRedis } from '../../support/redis.ts';

useRealDeadlines();

const SETTINGS = { ingest: {}, broadcaster: { TELLTALE_BROADCASTER_PUBLIC: 'true' } };

for (const [service, settings] of Object.entries(SETTINGS)) {
  test(`the start of ${service} outlasts a Redis that is too slow for a while`, async (context) => {
    await using server = await startRedis();
    const redis = new Redis(server.url);
    context.after(() => redis.disconnect());
    const adminPort = await findFreePort();
    await redis.client('PAUSE', 60_000, 'WRITE');
    await using started = await startProgram(`services/${service}/main.js`, [], {
      ...settings,
      REDIS_URL: server.url,
      [`TELLTALE_${service.toUpperCase()}_PORT`]: String(await findFreePort()),
      [`TELLTALE_${service.toUpperCase()}_ADMIN_PORT`]: String(adminPort),
    });
    const output = (): string => started.running.lastLines(200).join('\n');
    await eventually(() => assert.match(output(), /Redis did not answer a command in time/));
    await redis.client('UNPAUSE');
    redis.disconnect();
    await eventually(() => assert.match(output(), /"msg":"(ready|stopped)"/));
    assert.equal(started.running.hasExited, false, output());
    await eventually(async () => assert.equal((await fetch(`http://127.0.0.1:${adminPort}/readyz`)).status, 200));
  });
}
