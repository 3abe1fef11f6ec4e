import assert from 'node:assert/strict';
import { test } from 'node:test';
import { eventually } from '../../support/eventually.ts';
import { openApi } from '../../support/running-api.ts';
import { useRealDeadlines } from '../../support/deadlines.ts';

useRealDeadlines();

test('a Redis that is silent is no fault of the API: whoever asks is told to come back', async () => {
  await using api = await openApi();
  const token = await api.signInAs({ handle: 'ana', role: 'admin' });
  const ask = () => api.ask('GET', '/v1/jobs', { token });
  assert.equal((await ask()).status, 200);
  api.stores.server.pause();
  const { status, body } = await ask().finally(() => api.stores.server.resume());
  assert.deepEqual([status, body['code']], [503, 'temporary-reduced-capacity']);
  await eventually(async () => assert.equal((await ask()).status, 200));
});
