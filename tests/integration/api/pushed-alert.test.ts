import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { openApiOnScene } from '../../support/running-api.ts';
import { COLD_STORE } from '../../support/scenes/cold-store.ts';

type Read = (data: object, api: string, token: string) => Promise<{ alert: Alert; values: object[] } | null>;

test('the client’s README fetches a pushed alert and its device’s values', async () => {
  const [source] = /^async function readPushedAlert.*?^\}/ms.exec(readFileSync('clients/js/README.md', 'utf8')) ?? [];
  const read = runInNewContext(`(${source})`, { fetch }) as Read;
  await using api = await openApiOnScene(COLD_STORE);
  const token = await api.signInAs({ handle: 'eva' });
  const { rows } = await api.stores.database.query<{ alert_id: string }>('SELECT id AS alert_id FROM alerts');
  const found = await read(rows[0] ?? {}, api.url, token);
  assert.equal(found?.alert.headline, 'Too warm');
  assert.deepEqual(found.values, [
    {
      device: 'fridge-1',
      metric: 'temperature',
      value: 4,
      unit: 'Cel',
      display_unit: 'Cel',
      time: '2025-10-27T22:50:00.000000Z',
      stale: true,
    },
  ]);
  assert.equal(await read(rows[0] ?? {}, api.url, await api.signInAs({ handle: 'luis', zones: [] })), null);
  // Imitates a user over the role's rate limit: fetching the alert succeeds, but fetching its values gets 429.
  const limited = async (url: string, init: RequestInit) =>
    url.includes('/readings/') ? new Response(null, { status: 429 }) : await fetch(url, init);
  const readLimited = runInNewContext(`(${source})`, { fetch: limited }) as Read;
  const bare = await readLimited(rows[0] ?? {}, api.url, token);
  assert.deepEqual([bare?.alert.headline, bare?.values.length], ['Too warm', 0]);
  assert.equal(await read({ purpose: 'test' }, api.url, token), null);
});
