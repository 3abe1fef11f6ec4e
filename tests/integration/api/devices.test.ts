import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { after, before, test } from 'node:test';
import type { Device, DeviceListResponse, ReadingsResponse } from '../../../contracts/api/devices.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { openApi, type ApiRequest, type AskedApi } from '../../support/asked-api.ts';

let api: AskedApi;
let region: ObservedRegion;
let admin: string;
const nowMs = Date.now();

/** In the order in which lists have them. */
const LISTED = ['silent-a', 'silent-b', 'north-1', 'south-1', 'nowhere-1', 'off'];

before(async () => {
  api = await openApi();
  region = await ObservedRegion.open(api.stores);
  await new Registry(api.stores.database).registerDevices(
    ['silent-b', 'silent-a', 'off'].map((id) => deviceRegistration(id, { tags: ['Harbour'], position: null })),
  );
  await api.stores.database.query(`UPDATE devices SET disabled = true WHERE id = 'off'`);
  await api.stores.database.query(`UPDATE devices SET name = 'zz' WHERE id = 'nowhere-1'`);
  const fresh = Array.from({ length: 90 }, (_, index) =>
    numberReading('acc_x', (nowMs - index * 100) * 1000, Math.sin(index)),
  );
  const old = [numberReading('x', (nowMs - 120_000) * 1000, 1)];
  await region.send(
    { device: 'north-1', readings: old },
    ...['south-1', 'nowhere-1'].map((device) => ({ device, readings: fresh })),
  );
  admin = await api.grant({ role: 'admin', zones: null });
});
after(async () => {
  await api[Symbol.asyncDispose]();
});

const ask = async (request: ApiRequest) => await api.ask({ token: admin, ...request });

async function list(query: string): Promise<DeviceListResponse> {
  const { status, body } = await ask({ path: `/v1/devices?${query}` });
  assert.equal(status, 200, JSON.stringify(body));
  return body as DeviceListResponse;
}

const idsOf = ({ items }: DeviceListResponse): readonly string[] => items.map(({ id }) => id);

test('those that need somebody come first, and pages follow each other without a gap', async () => {
  const all = await list('');
  assert.deepEqual(idsOf(all), LISTED);
  assert.deepEqual(all.counts, { online: 2, late: 1, silent: 2, disabled: 1 });
  const lateByS = all.items[2]?.late_by_s ?? 0;
  assert.ok(lateByS >= 120 && lateByS < 180, String(lateByS));
  const seen: string[] = [];
  for (let after: string | null = ''; after !== null;) {
    const page: DeviceListResponse = await list(`limit=2${after === '' ? '' : `&after=${after}`}`);
    seen.push(...idsOf(page));
    after = page.next;
  }
  assert.deepEqual(seen, LISTED);
});

test('simultaneous requests for one URL get what their own zones allow', async () => {
  const north = await api.grant({ role: 'admin', zones: ['north'] });
  const tokens = Array.from({ length: 40 }, (_, index) => (index % 2 === 0 ? admin : north));
  const replies = await Promise.all(tokens.map((token) => api.ask({ token, path: '/v1/devices' })));
  assert.deepEqual(
    replies.map(({ body }) => idsOf(body as DeviceListResponse)),
    tokens.map((token) => (token === admin ? LISTED : ['north-1'])),
  );
});

test('lists are narrowed by state, tag, text, zone and silence', async () => {
  assert.deepEqual(idsOf(await list('state=late')), ['north-1']);
  assert.deepEqual(idsOf(await list('tag=Harbour')), ['silent-a', 'silent-b', 'off']);
  assert.deepEqual(idsOf(await list('text=harb')), ['silent-a', 'silent-b', 'off']);
  assert.deepEqual(idsOf(await list('text=h%C3%A1rb')), ['silent-a', 'silent-b', 'off']);
  assert.deepEqual(idsOf(await list('text=ZZ')), ['nowhere-1']);
  assert.deepEqual(idsOf(await list('zone=south')), ['south-1']);
  assert.deepEqual(idsOf(await list(`silent_since=${new Date(nowMs - 3_600_000).toISOString()}`)), [
    'silent-a',
    'silent-b',
    'off',
  ]);
  const none = await list('zone=south&state=silent');
  assert.deepEqual([idsOf(none), none.counts.online], [[], 1]);
});

test('why a device is silent that sends is told by its last refusal', async () => {
  const atMs = Date.now() + 1000;
  const refusal = {
    code: 'timestamp-skew',
    detail: 'its clock was 6 min behind',
    at_ms: atMs,
    since_ms: atMs,
    count: 2,
  };
  await api.stores.redis.hset(redisKeys.rejections, 'silent-a', JSON.stringify([refusal]));
  assert.equal((await list('')).items[0]?.refused, 'timestamp-skew');
});

test('the map is not sent again to whoever has it', async () => {
  const first = await ask({ path: '/v1/devices/map' });
  const tag = String(first.headers.get('etag'));
  const again = await ask({ path: '/v1/devices/map', headers: { 'if-none-match': tag } });
  assert.deepEqual([again.status, again.body, again.headers.get('etag')], [304, null, tag]);
  assert.equal((await ask({ path: '/v1/devices/map?limit=1', headers: { 'if-none-match': tag } })).status, 200);
});

test('nobody overwrites what somebody else has changed', async () => {
  const { headers } = await ask({ path: '/v1/devices/off' });
  const change = {
    method: 'PATCH',
    path: '/v1/devices/off',
    headers: { 'if-match': String(headers.get('etag')) },
  } as const;
  const changed = await ask({ ...change, body: { name: 'Pier', disabled: false } });
  assert.deepEqual([changed.status, (changed.body as Device).state], [200, 'silent']);
  assert.equal((await ask({ ...change, body: { name: 'Quay' } })).status, 412);
  assert.equal((await ask({ ...change, headers: {}, body: { disabled: true } })).status, 200);
});

test('new readings invalidate a cached device, but not the version for If-Match', async () => {
  const path = '/v1/devices/nowhere-1';
  const tag = String((await ask({ path })).headers.get('etag'));
  await region.send({ device: 'nowhere-1', readings: [numberReading('acc_x', Date.now() * 1000, 7)] });
  const { status, body } = await ask({ path, headers: { 'if-none-match': tag } });
  assert.deepEqual([status, (body as Device | null)?.metrics[0]?.value], [200, 7]);
  const rename = async (name: string, seen: string) =>
    (await ask({ method: 'PATCH', path, headers: { 'if-match': seen }, body: { name } })).status;
  assert.equal(await rename('zy', tag), 200);
  // Earlier releases sent the bare version.
  const bare = String((await ask({ path })).headers.get('etag')).replace(/\.\w+/, '');
  assert.equal((await ask({ path, headers: { 'if-none-match': bare } })).status, 200);
  assert.deepEqual([await rename('zz', bare), await rename('zx', bare)], [200, 412]);
});

test('a creation that is asked for again is answered as the first time', async () => {
  const { publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const body = { id: 'keyed', public_key: publicKey.export({ type: 'spki', format: 'pem' }), site: 'Pier' };
  const add = { method: 'POST', path: '/v1/devices', headers: { 'idempotency-key': 'a-1' }, body } as const;
  const first = await ask(add);
  assert.equal(first.status, 201, JSON.stringify(first.body));
  assert.match((first.body as { api_key: string }).api_key, /^tt_/);
  assert.deepEqual((await ask(add)).body, first.body);
  assert.equal((await ask({ ...add, headers: {} })).status, 409);
  assert.equal((await ask({ ...add, body: { ...body, site: 'Quay' } })).status, 409);
  const stored = await api.stores.redis.keys('tt:{api}:created:*');
  const texts = await Promise.all(stored.map(async (key) => await api.stores.redis.get(key)));
  const { api_key: apiKey } = first.body as { api_key: string };
  assert.deepEqual(
    texts.map((text) => text?.includes(apiKey)),
    [false],
  );
});

test('readings come as fine as fits: each, by steps, by minutes, by hours', async () => {
  const read = async (fromMs: number, toMs: number, more = ''): Promise<ReadingsResponse> => {
    const range = `from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;
    return (await ask({ path: `/v1/devices/south-1/readings?${range}${more}` })).body as ReadingsResponse;
  };
  const raw = await read(nowMs - 60_000, nowMs + 1000);
  assert.deepEqual([raw.resolution, raw.series[0]?.at_ms.length, raw.series[0]?.at_ms.at(-1)], ['raw', 90, 60_000]);
  const minutes = await read(nowMs - 86_400_000, nowMs + 60_000);
  assert.equal(minutes.resolution, 'minute');
  // The readings may span two minutes.
  assert.ok(Math.max(...(minutes.series[0]?.max ?? []).map(Number)) > 0.99);
  assert.equal((await read(nowMs - 30 * 86_400_000, nowMs)).resolution, 'hour');
  assert.deepEqual((await read(nowMs - 60_000, nowMs, '&metric=acc_y')).series, []);

  const many = Array.from({ length: 12_000 }, (_, index) =>
    numberReading('acc_x', (nowMs - 3_000_000 + index * 100) * 1000, index % 7),
  );
  const packs = Array.from({ length: 24 }, (_, pack) => many.slice(pack * 500, (pack + 1) * 500));
  await region.send(...packs.map((readings) => ({ device: 'south-1', readings })));
  const steps = await read(nowMs - 3_000_000, nowMs - 1_800_000);
  assert.deepEqual([steps.resolution, steps.step_s], ['step', 0.5]);
  assert.ok((steps.series[0]?.at_ms.length ?? 0) <= 5000);
  assert.equal(Math.max(...(steps.series[0]?.max ?? []).map(Number)), 6);
});

test('a few seconds of three axes are raw, and a boolean is its changes at any resolution', async () => {
  const startMs = Math.floor(nowMs / 60_000 - 600) * 60_000;
  for (let second = 0; second < 60; second += 5) {
    const times = Array.from({ length: 200 }, (_, index) => (startMs + second * 1000 + index * 25) * 1000);
    const readings = ['a_x', 'a_y', 'a_z'].flatMap((axis) => times.map((timeUs) => numberReading(axis, timeUs, 1)));
    const door = { metric: metricName('open'), timeUs: times[0] ?? 0, unit: undefined, value: second >= 20 };
    await region.send({ device: 'north-1', readings: [...readings, door] });
  }
  const read = async (fromMs: number, toMs: number, more: string): Promise<ReadingsResponse> => {
    const range = `from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;
    return (await ask({ path: `/v1/devices/north-1/readings?${range}${more}` })).body as ReadingsResponse;
  };
  const zoomed = await read(startMs + 31_000, startMs + 33_000, '&metric=a_x&metric=a_y&metric=a_z&metric=open');
  assert.deepEqual([zoomed.resolution, zoomed.series.map(({ at_ms: at }) => at.length)], ['raw', [80, 80, 80, 0]]);
  assert.deepEqual(zoomed.series[3]?.boolean, { initial: 1 });
  const day = await read(startMs, startMs + 86_400_000, '&metric=open');
  assert.deepEqual(
    [day.resolution, day.series[0]?.at_ms, day.series[0]?.max],
    ['minute', [0, 20_000, 55_000], [0, 1, 1]],
  );
  assert.equal((await read(startMs, startMs + 86_400_000, '&metric=open&prefer_raw=true')).series[0]?.at_ms.length, 12);
});

test('a short range whose readings have expired is charted from its minutes', async () => {
  const fromMs = Math.floor(nowMs / 3_600_000 - 72) * 3_600_000;
  await region.send({ device: 'north-1', readings: [numberReading('level', fromMs * 1000, 7, 'm')] });
  const read = async () => {
    const range = `from=${new Date(fromMs).toISOString()}&to=${new Date(fromMs + 3_600_000).toISOString()}`;
    const { body } = await ask({ path: `/v1/devices/north-1/readings?${range}&metric=level` });
    return [(body as ReadingsResponse).resolution, (body as ReadingsResponse).series[0]?.at_ms];
  };
  assert.deepEqual(await read(), ['raw', [0]]);
  await api.stores.database.query('DELETE FROM readings WHERE time = $1', [new Date(fromMs)]);
  assert.deepEqual(await read(), ['minute', [0]]);
});

test('a day whose minute rollups have expired is charted from its readings', async () => {
  const fromMs = Math.floor(nowMs / 3_600_000 - 120) * 3_600_000;
  const readings = [0, 1, 2].map((hour) => numberReading('depth', (fromMs + hour * 3_600_000) * 1000, hour, 'm'));
  await region.send({ device: 'south-1', readings });
  const read = async () => {
    const range = `from=${new Date(fromMs).toISOString()}&to=${new Date(fromMs + 86_400_000).toISOString()}`;
    const body = (await ask({ path: `/v1/devices/south-1/readings?${range}&metric=depth` })).body as ReadingsResponse;
    return [body.resolution, body.series[0]?.mean];
  };
  assert.deepEqual(await read(), ['minute', [0, 1, 2]]);
  await api.stores.database.query('DELETE FROM readings_minute WHERE time < $1', [new Date(fromMs + 86_400_000)]);
  assert.deepEqual(await read(), ['raw', [0, 1, 2]]);
});

test('a long range comes in pages that follow each other', async () => {
  const fromMs = Math.floor(nowMs / 60_000 - 2880) * 60_000;
  const minutes = Array.from({ length: 2880 }, (_, minute) => (fromMs + minute * 60_000) * 1000);
  for (const metric of ['level', 'flow']) {
    for (let first = 0; first < minutes.length; first += 960) {
      const readings = minutes
        .slice(first, first + 960)
        .map((timeUs, index) => numberReading(metric, timeUs, index, 'm'));
      await region.send({ device: 'nowhere-1', readings });
    }
  }
  const range = `from=${new Date(fromMs).toISOString()}&to=${new Date(nowMs).toISOString()}`;
  const path = `/v1/devices/nowhere-1/readings?metric=level&metric=flow&${range}`;
  const first = (await ask({ path })).body as ReadingsResponse;
  const second = (await ask({ path: `${path}&after=${first.next ?? ''}` })).body as ReadingsResponse;
  const lengths = [first, second].flatMap(({ series }) => series.map(({ at_ms: at }) => at.length));
  assert.deepEqual([lengths, second.next], [[2500, 2500, 380, 380], null]);
  assert.equal(second.series[0]?.at_ms[0], 2500 * 60_000);
  assert.equal((await ask({ path: `${path}&after=bm8` })).status, 422);
});
