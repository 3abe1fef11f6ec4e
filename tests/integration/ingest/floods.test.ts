import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';
import { createApiKey } from '../../../core/identity/api-key.ts';
import { withField } from '../../support/edit-request.ts';
import { eventually } from '../../support/eventually.ts';
import { openIngestPlatform, type IngestPlatform } from '../../support/ingest-platform.ts';
import { assertAccepted } from '../../support/problem-assertions.ts';
import { encodeRequest, openConnection, send, type RawRequest } from '../../../testbed/protocol/raw-http.ts';
import { readSample } from '../../support/running-ingest.ts';

const CONNECTIONS = 32;
/** These do not refill during the test, so that a slow machine exhausts them too. */
const BUDGETS = {
  overallBudget: { name: 'overall', quota: 20, windowS: 86_400 },
  senderBudget: { name: 'sender', quota: 2, windowS: 86_400 },
};

let platform: IngestPlatform;

before(async () => {
  platform = await openIngestPlatform(
    { TELLTALE_INGEST_TRUSTED_PROXIES: '127.0.0.1' },
    { tarpit: { maxDelayMs: 1000, ...BUDGETS } },
  );
});
after(() => platform[Symbol.asyncDispose]());

const proxied = (request: RawRequest): RawRequest => withField(request, 'X-Forwarded-For', '198.51.100.1');
const delayed = () => readSample(platform.ingest.adminUrl, 'ingest_flood_rejections_total{result="delayed"}');

test('a flood is slowed down, while a device at the same address and proxy is accepted on the same connections', async () => {
  const device = await platform.addDevice();
  assertAccepted(await send(platform.port, proxied(device.request())), 1);
  const guess = encodeRequest(proxied(device.request({ apiKey: createApiKey(randomBytes).text })));
  const state = { responses: 0, isOver: false };
  const flood = Array.from({ length: CONNECTIONS }, async () => {
    using connection = await openConnection(platform.port);
    while (!state.isOver) {
      await connection.write(guess);
      assert.match(String((await connection.read())?.status), /^40[13]$/);
      state.responses += 1;
    }
    // A proxy reuses the connection for another client.
    await connection.write(encodeRequest(proxied(device.request())));
    assertAccepted((await connection.read())!, 1);
  });
  try {
    await eventually(async () => assert.ok((await delayed()) >= 2 * CONNECTIONS, 'the flood is not delayed'));
    assertAccepted(await send(platform.port, proxied(device.request())), 1);
  } finally {
    state.isOver = true;
    await Promise.all(flood);
  }
  assert.equal(state.responses - (await delayed()), BUDGETS.overallBudget.quota + BUDGETS.senderBudget.quota);
  assert.equal((await platform.admitted(device)).length, CONNECTIONS + 2);
});

test('responses announce a keep-alive timeout below the 8 s after which an idle connection may be closed', async () => {
  const device = await platform.addDevice();
  for (const request of [device.request(), device.request({ body: '{}' })]) {
    assert.equal((await send(platform.port, request)).headers.get('keep-alive'), 'timeout=6');
  }
});
