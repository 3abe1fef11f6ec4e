import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { migrationsDirectory } from '../../../platform/postgres/migration-files.ts';
import { openWorkerStores } from '../../support/worker-stores.ts';

test('every device gets a unique station code, which is never reused', async () => {
  await using stores = await openWorkerStores();
  const { database } = stores;
  // Like an older release, this knows nothing about station codes.
  const insert = async (...ids: string[]) =>
    await database.query('INSERT INTO devices (id, registry_version) SELECT unnest($1::text[]), 1', [ids]);
  const codes = async () => {
    const { rows } = await database.query<[string, string]>({
      text: 'SELECT device_id, code FROM station_codes',
      rowMode: 'array',
    });
    return Object.fromEntries(rows);
  };
  const [up = '', down = ''] = readFileSync(join(migrationsDirectory(), '0065_stations.sql'), 'utf8').split(
    '-- Down Migration',
  );
  await database.query(down);
  await insert('roof', 'station-12');
  await database.query(up);
  await insert('023', 'urn:dev:1234567', 'library');
  const first = { roof: 'ROOF', 'station-12': 'STA12', '023': '023', 'urn:dev:1234567': 'U4567', library: 'LIBRA' };
  assert.deepEqual(await codes(), first);

  await database.query(`DELETE FROM devices WHERE id IN ('roof', 'library')`);
  const similar = Array.from({ length: 300 }, (_, index) => `library-${index}-a`);
  await insert('Roof', 'library', ...similar);
  const all = await codes();
  assert.deepEqual({ ...all, ...first }, all);
  assert.match(all['Roof'] ?? '', /^R[0-9A-Z]{4}$/);
  assert.equal(new Set(Object.values(all)).size, 306);
});
