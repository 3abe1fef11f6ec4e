import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { after, before, test } from 'node:test';
import { listChannels } from '../../../control/seismic/inventory.ts';
import { listSeries } from '../../../platform/postgres/readings/read-series.ts';
import { streamMessages } from '../../../platform/postgres/readings/stream-messages.ts';
import { chunkPack, evenTimes, noise, rowPack } from '../../../testbed/readings/waveforms.ts';
import { readTraces } from '../../support/miniseed-traces.ts';
import { createReadingsStore } from '../../support/persisting.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApi, operator, type RunningApi } from '../../support/running-api.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';

const QUERY = '/fdsnws/dataselect/1/query';
/** The recordings cross the end of a leap year, and so a partition. */
const START_US = Date.parse('2024-12-31T23:59:50Z') * 1000;
const at = (seconds: number): string => new Date(START_US / 1000 + seconds * 1000).toISOString().slice(0, -1);
const timesOf = (fromS: number, toS: number) => evenTimes(START_US + fromS * 1e6, Math.round((toS - fromS) * 100));
const countsOf = (fromS: number, toS: number) => timesOf(fromS, toS).map((timeUs) => Math.round(noise(timeUs) * 1e6));
const wave = (device: string, fromS: number, toS: number) => ({
  device,
  timesUs: timesOf(fromS, toS),
  metrics: { acc_z: noise },
});

let api: RunningApi;
let token: string;
const codes = { mixed: '', stepped: '', many: '' };
before(async () => {
  api = await openApi();
  token = await api.signInAs({ handle: 'ana' });
  const { database } = api.stores;
  await new Registry(database).registerDevices(Object.keys(codes).map((id) => deviceRegistration(id)));
  const store = createReadingsStore(database);
  await store.store([
    ...[chunkPack(wave('mixed', 0, 4)), rowPack(wave('mixed', 4, 6)), rowPack(wave('mixed', 6, 8))],
    ...[chunkPack(wave('mixed', 11, 12)), chunkPack(wave('mixed', 20, 25))],
    ...[chunkPack(wave('stepped', 0, 5)), chunkPack(wave('stepped', 4.005, 9.005))],
  ]);
  // Sent again in a longer message, which is stored with a hole.
  await store.store([chunkPack(wave('mixed', 8, 15))]);
  const axes = { acc_x: noise, acc_y: noise, acc_z: noise };
  await store.store(
    Array.from({ length: 300 }, (_, second) => chunkPack({ ...wave('many', second, second + 1), metrics: axes })),
  );
  const channels = await listChannels({ database, network: 'XX' }, operator);
  Object.assign(codes, Object.fromEntries(channels.map(({ device, station }) => [device, station])));
});
after(async () => await api[Symbol.asyncDispose]());

async function request(query: string, body?: string) {
  const init = { headers: { authorization: `Bearer ${token}` }, ...(body !== undefined && { method: 'POST', body }) };
  const response = await fetch(`${api.url}${QUERY}?${query}`, init);
  const bytes = Buffer.from(await response.arrayBuffer());
  return { response, bytes, status: response.status, text: bytes.toString() };
}

const summarise = (bytes: Buffer) =>
  readTraces(bytes).map(({ startUs, rateHz, counts }) => [(startUs - START_US) / 1e6, rateHz, counts]);

test('rows and chunks join into one trace, and a gap stays a gap', async () => {
  const { response, bytes } = await request(`sta=${codes.mixed}&start=${at(-60)}&end=${at(60)}`);
  assert.equal(response.headers.get('content-type'), 'application/vnd.fdsn.mseed');
  assert.equal(readTraces(bytes)[0]?.id, `XX.${codes.mixed}..HN3`);
  assert.deepEqual(summarise(bytes), [
    [0, 100, countsOf(0, 15)],
    [20, 100, countsOf(20, 25)],
  ]);
  const audit = await api.stores.database.query("SELECT FROM audit_entries WHERE action = 'reading.export'");
  assert.equal(audit.rowCount, 1);
});

test('a clock that steps back gives overlapping traces', async () => {
  const { bytes } = await request(`sta=${codes.stepped}&start=${at(0)}&end=${at(60)}`);
  assert.deepEqual(summarise(bytes), [
    [0, 100, countsOf(0, 5)],
    [4.005, 100, countsOf(4.005, 9.005)],
  ]);
});

test('pages of any size return each sample once', async () => {
  const { database } = api.stores;
  for (const [device, toS, expected] of [
    ['mixed', 22, [...timesOf(1, 15), ...timesOf(20, 22)]],
    ['stepped', 8, [...timesOf(1, 5), ...timesOf(4.005, 8.005)]],
  ] as const) {
    const [series] = await loadSeriesAs(database, await listSeries(database, [device]), 'stored');
    assert.ok(series !== undefined);
    for (const limit of [70, 250, 401]) {
      const range = { fromUs: START_US + 1e6, toUs: START_US + toS * 1e6 };
      const timesUs: number[] = [];
      for await (const page of streamMessages(database, { ...series, ...range }, limit))
        timesUs.push(...page.flatMap((message) => [...message.timesUs]));
      const ascending = (a: number, b: number): number => a - b;
      assert.deepEqual(timesUs.sort(ascending), expected.toSorted(ascending), `${device} by ${limit}`);
    }
  }
});

test('a bulk request includes both ends of each line, and overlapping lines once', async () => {
  const line = (fromS: number, toS: number) => `XX ${codes.mixed} -- HN? ${at(fromS)} ${at(toS)}\n`;
  const { bytes } = await request('', `quality=B\n${line(21, 21)}${line(1, 3)}${line(2, 5)}`);
  assert.deepEqual(summarise(bytes), [
    [1, 100, countsOf(1, 5.01)],
    [21, 100, countsOf(21, 21.01)],
  ]);
});

test('a period without samples is 204, or 404 on request', async () => {
  const gap = `sta=${codes.mixed}&start=${at(16)}&end=${at(19)}`;
  assert.deepEqual([(await request(gap)).status, (await request(`${gap}&nodata=404`)).status], [204, 404]);
});

test('a request without a period is 400, and an oversized one is 413 with the limit', async () => {
  const days = (count: number) => `start=${at(0)}&end=${at(count * 86_400)}`;
  for (const [query, status, message] of [
    [`start=${at(0)}`, 400, /starttime and endtime are required/],
    [`${days(1)}&longestonly=true`, 400, /not supported/],
    [`${days(32)}&sta=${codes.mixed}`, 413, /limit of 31 days/],
    [days(10), 413, /limit of 300000000 samples/],
  ] as const) {
    const refused = await request(query);
    assert.equal(refused.status, status, query);
    assert.match(refused.text, message);
  }
  assert.equal((await request(`${days(10)}&sta=${codes.many}`)).status, 200);
});

test('an export that fails midway breaks the transfer', async (context) => {
  const { database } = api.stores;
  // The audit entry is written between the first channel and the others.
  await database.query(`
    CREATE FUNCTION damage() RETURNS trigger LANGUAGE plpgsql AS
      $$ BEGIN ALTER TABLE chunk_ranges RENAME TO hidden; RETURN NULL; END $$;
    CREATE TRIGGER damage AFTER INSERT ON audit_entries FOR EACH ROW EXECUTE FUNCTION damage()`);
  context.after(() => database.query('DROP FUNCTION damage CASCADE; ALTER TABLE hidden RENAME TO chunk_ranges'));
  const url = `${api.url}${QUERY}?sta=${codes.many}&start=${at(0)}&end=${at(300)}`;
  const sent = get(url, { headers: { authorization: `Bearer ${token}` }, agent: false }).on('error', () => undefined);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  assert.equal(response.statusCode, 200);
  await assert.rejects(once(response.resume(), 'end'));
});
