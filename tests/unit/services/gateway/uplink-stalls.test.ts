import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { createLogger } from '../../../../platform/log/logger.ts';
import { GatewayClock } from '../../../../services/gateway/clock.ts';
import { Uplink } from '../../../../services/gateway/forward/uplink.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

test('readings leave a second address that hangs too, after twice the time', async (context) => {
  // It tells the time, but never responds to readings.
  const server = createServer((request, response) => {
    if (request.method === 'GET') response.end(JSON.stringify({ server_time: Date.now() / 1000 }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  using time = new ManualClock('Date.now', 'performance.now');
  const uplink = new Uplink({
    ingestUrl: () => `${base}first`,
    otherUrls: [`${base}second`, `${base}third`],
    clock: new GatewayClock(),
    saveClock: () => Promise.resolve(),
    log: createLogger('test', 'silent'),
  });
  context.after(async () => {
    uplink.close();
    server.closeAllConnections();
    await once(server.close(), 'close');
  });
  const addressAfter = async (waitMs: number): Promise<string> => {
    time.advance(waitMs);
    await uplink.probe();
    return uplink.url.slice(base.length);
  };

  assert.equal(await addressAfter(0), 'first');
  void uplink.post({}, '[]');
  assert.equal(await addressAfter(1600), 'second');
  void uplink.post({}, '[]');
  assert.equal(await addressAfter(1600), 'second');
  assert.equal(await addressAfter(1600), 'third');
});
