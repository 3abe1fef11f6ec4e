import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Device, DeviceListResponse } from '../../../contracts/api/devices.ts';
import { blockAbusiveClients } from '../../../control/security/traffic/block-abusive-clients.ts';
import { PARTITIONED_TABLES } from '../../../platform/postgres/partitioned-tables.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { trimSeries } from '../../../services/worker/removal/delete-series.ts';
import { PositionsStore } from '../../../services/worker/persist/positions-store.ts';
import { chunkPack, evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { packOf, positionReadings } from '../../support/admitted-packs.ts';
import { openApi } from '../../support/asked-api.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { createReadingsStore } from '../../support/persisting.ts';

const BLOCKING = {
  limits: { refused: 100, missing: 30, probes: 5, wrongPasswords: 10, accounts: 5 },
  terms: { firstMs: 60_000, longestMs: 200_000, quietMs: 3_600_000 },
};

const NOW_MS = Date.now();
const daysAgoUs = (days: number): number => (NOW_MS - days * 86_400_000) * 1000;
const daysAgo = (days: number): string => new Date(daysAgoUs(days) / 1000).toISOString();

/** A statement locks every partition that it plans for, so one that includes a locked partition never ends. */
test('recurring queries leave old partitions alone, and silent devices keep their last reading', async () => {
  await using api = await openApi();
  const { database } = api.stores;
  const region = await ObservedRegion.open(api.stores);
  const token = await api.grant({ role: 'admin', zones: null });
  const pack = (device: string, days: number, value: number) => ({
    device,
    timesUs: evenTimes(daysAgoUs(days), 10, 1000),
    metrics: { x: () => value },
  });
  await createReadingsStore(database).store([
    ...[rowPack(pack('north-1', 300, 1)), rowPack(pack('north-1', 0.01, 2))],
    ...[rowPack(pack('south-1', 300, 3)), rowPack(pack('south-1', 200, 4)), chunkPack(pack('nowhere-1', 40, 5))],
  ]);
  const partitions = new PartitionCreator(database);
  for (const table of PARTITIONED_TABLES) await partitions.ensureFor(table, [daysAgoUs(100), daysAgoUs(300)]);
  const days = [100, 300].map((age) => daysAgo(age).slice(0, 10).replaceAll('-', ''));
  const { rows } = await database.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class WHERE relkind = 'r' AND relname ~ $1`,
    [`_p(${days.join('|')})$|^device_hours_p(${days.map((day) => day.slice(0, 6)).join('|')})$`],
  );
  assert.ok(rows.length >= 12);

  const get = async (path: string): Promise<unknown> => {
    const { status, body } = await api.ask({ token, path });
    assert.equal(status, 200, path);
    return body;
  };
  await using other = openDatabase(String(database.options.connectionString));
  await inTransaction(other, async (client) => {
    await client.query(`LOCK ${rows.map(({ name }) => name).join(', ')}`);
    const { items } = (await get('/v1/devices')) as DeviceListResponse;
    const latest = { 'north-1': 2, 'south-1': 4, 'nowhere-1': 5 };
    assert.deepEqual(Object.fromEntries(items.map(({ id, latest: reading }) => [id, reading?.value])), latest);
    for (const [id, value] of Object.entries(latest)) {
      assert.equal(((await get(`/v1/devices/${id}`)) as Device).metrics[0]?.value, value);
    }
    const range = (length: number): string => `from=${daysAgo(length)}&to=${daysAgo(0)}`;
    for (const path of [
      ...['/v1/platform', '/v1/health', '/v1/overview', '/v1/overview/sensors', '/v1/security'],
      ...[0.1, 1, 7].map((length) => `/v1/devices/north-1/readings?${range(length)}`),
      ...[`/v1/statistics?${range(7)}&device=north-1&time_zone=Asia/Kolkata`, '/v1/devices/activity?device=north-1'],
    ]) {
      await get(path);
    }
    await region.sumUp();
    const moved = packOf({ device: 'north-1', readings: positionReadings(daysAgoUs(0), 19.4, -99.1, 7) });
    await new PositionsStore(database, partitions).store([moved]);
    await trimSeries(database, 'TABLE demo_devices', new Date(daysAgo(1)), new Date(), new AbortController().signal);
    assert.ok((await blockAbusiveClients(api.stores, BLOCKING, Date.now())).ok);
  });

  await database.query('TRUNCATE readings_hour');
  assert.equal(((await get('/v1/devices/south-1')) as Device).metrics[0]?.value, 4);
});
