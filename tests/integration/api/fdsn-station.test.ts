import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { retireDevice, updateDevice } from '../../../control/fleet/devices/change-device.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, noise } from '../../../testbed/readings/waveforms.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import type { RunningApi } from '../../support/running-api.ts';
import { openVisitedApi } from '../../support/visited-api.ts';

const QUERY = '/fdsnws/station/1/query';
const START_MS = Math.floor(Date.now() / 3_600_000 - 2) * 3_600_000;
const timeAt = (afterMs: number): string => new Date(START_MS + afterMs).toISOString().slice(0, -1);

let api: RunningApi;
let token: string;

async function record(device: string, names: readonly string[], rateHz: number, afterMs = 0, unit = 'm/s2') {
  const timesUs = evenTimes(1000 * (START_MS + afterMs), 200, 1e6 / rateHz).map(Math.round);
  const pack = chunkPack({ device, timesUs, metrics: Object.fromEntries(names.map((name) => [name, noise])) });
  await new ReadingsStore(api.stores.database, 1).store([{ ...pack, units: names.map(() => unit) }]);
}

before(async () => {
  api = (await openVisitedApi({ TELLTALE_FDSN_NETWORK: 'TT' })).running;
  await ObservedRegion.open(api.stores);
  await new Registry(api.stores.database).registerDevices([
    deviceRegistration('fiji', { position: { lat: -17, lon: 179.5 }, name: 'A <b> & "c" | ñ' }),
    deviceRegistration('bench', { status: 'Test' }),
    ...['moved', 'rate'].map((id) => deviceRegistration(id, { position: PLACES.south })),
  ]);
  await api.stores.database.query(
    `INSERT INTO gateways (id, token_hash, token_expires_at) VALUES ('hut', '', now());
     INSERT INTO gateway_devices (device_id, gateway_id, sensor, model) VALUES ('south-1', 'hut', 'shake', 'RS4D')`,
  );
  await record('north-1', ['acc_x', 'acc_y', 'acc_z', 'tilt'], 31.25);
  await record('south-1', ['acc_x', 'acc_y', 'acc_z'], 100);
  await record('south-1', ['vel_z'], 100, 0, 'm/s');
  for (const device of ['fiji', 'bench']) await record(device, ['acc_z'], 79);
  token = await api.signInAs({ handle: 'ana' });
});
after(async () => await api[Symbol.asyncDispose]());

async function get(query: string, as = token) {
  const { status, body } = await api.ask('GET', `${QUERY}?${query}`, { token: as });
  return { status, text: body as unknown as string };
}

const rowsOf = (text: string) =>
  text
    .split('\n')
    .slice(1, -1)
    .map((line) => line.split('|'));
const channels = async (query: string, as = token) =>
  rowsOf((await get(`format=text&level=channel&${query}`, as)).text);
const stations = async (query: string) => rowsOf((await get(`format=text&${query}`)).text).map((row) => row[1]);

test('channel codes follow the rate, the sensor and what is known of its orientation', async () => {
  assert.deepEqual(
    (await channels('')).map((row) => [row.slice(0, 4).join('.'), ...row.slice(8, 12), row[13], row[14]].join(' ')),
    [
      'TT.FIJI..HN3   Accelerometer 1000000 m/s**2 79',
      'TT.NORT1..BN1   Accelerometer 1000000 m/s**2 31.25',
      'TT.NORT1..BN2   Accelerometer 1000000 m/s**2 31.25',
      'TT.NORT1..BN3   Accelerometer 1000000 m/s**2 31.25',
      'TT.SOUT1..EHZ 0 -90 Geophone 1000000000 m/s 100',
      'TT.SOUT1..HNE 90 0 Accelerometer 1000000 m/s**2 100',
      'TT.SOUT1..HNN 0 0 Accelerometer 1000000 m/s**2 100',
      'TT.SOUT1..HNZ 0 -90 Accelerometer 1000000 m/s**2 100',
      'XX.BENCH..HN3   [TEST] Accelerometer 1000000 m/s**2 79',
    ],
  );
});

test('stations are selected by code, area and time', async () => {
  for (const [query, expected] of Object.entries({
    'sta=n*,?OUT1&loc=--': ['NORT1', 'SOUT1'],
    'net=XX': ['BENCH'],
    'cha=E*': ['SOUT1'],
    'minlat=17&maxlat=20': ['NORT1'],
    'minlon=170&maxlon=-170': ['FIJI'],
    'lat=-17&lon=-179.5&maxradius=1': ['FIJI'],
    'lat=19.4&lon=-99.1&minradius=1&maxradius=5': ['SOUT1'],
    [`sta=FIJI&end=${timeAt(0)}`]: ['FIJI'],
    [`sta=FIJI&startbefore=${timeAt(1)}&endafter=2100-01-01`]: ['FIJI'],
  }))
    assert.deepEqual(await stations(query), expected, query);
  for (const query of ['loc=00', `end=${timeAt(-1)}`, `startafter=${timeAt(0)}`, 'endbefore=2100-01-01'])
    assert.deepEqual([(await get(query)).status, (await get(`${query}&nodata=404`)).status], [204, 404], query);
});

test('the optional standard parameters are accepted, and matchtimeseries selects by stored samples', async () => {
  assert.deepEqual(await stations('sta=FIJI&includeavailability=true&updatedafter=2020-01-01'), ['FIJI']);
  const from = (afterMs: number) => stations(`sta=FIJI,NORT1&start=${timeAt(afterMs)}&matchtimeseries=true`);
  assert.deepEqual([await from(0), await from(5000)], [['FIJI', 'NORT1'], ['NORT1']]);
  assert.equal((await get(`sta=FIJI&start=${timeAt(5000)}&matchtimeseries=true`)).status, 204);
});

test('an export warns if it includes test devices', async () => {
  const settings = { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url };
  const warnings = async (...args: string[]) =>
    (await runTelltale(['export', '--from', '1d', '--format', ...args], settings)).stderr;
  for (const format of ['miniseed', 'stationxml'])
    assert.match(await warnings(format), /exercise devices.*: XX\.BENCH/);
  assert.doesNotMatch(await warnings('miniseed', 'fiji'), /exercise/);
});

test('each level adds its elements, and names stay text', async () => {
  const elements = ['<Network ', '<Station ', '<InstrumentSensitivity>', '<PolesZeros>'];
  for (const [index, level] of ['network', 'station', 'channel', 'response'].entries()) {
    const { text } = await get(`level=${level}`);
    assert.deepEqual(
      elements.filter((each) => text.includes(each)),
      elements.slice(0, index + 1),
    );
  }
  assert.match((await get('sta=FIJI')).text, /<Name>A &lt;b&gt; &amp; &quot;c&quot; \| ñ<\/Name>/);
  assert.equal(rowsOf((await get('sta=FIJI&format=text')).text)[0]?.length, 8);
  assert.match((await get('sta=BENCH')).text, /Simulated or test device/);
});

test('a bulk request selects the union of its lines, whatever its content type', async () => {
  const post = async (body: string) => {
    const headers = { 'content-type': 'application/x-www-form-urlencoded' };
    return (await api.ask('POST', QUERY, { token, body, headers })).body as unknown as string;
  };
  const text = await post(`level=channel\r\nformat=text\r\nTT N* -- BN1 * *\r\nTT * * ?N1,EHZ ${timeAt(0)} 2100-01-01`);
  assert.deepEqual(
    rowsOf(text).map((row) => row[3]),
    ['BN1', 'EHZ'],
  );
  assert.match(await post('level=channel\nTT FIJI'), /^Error 400.*line 2 must be NET STA/s);
  assert.match(await post('* * * * * *\n'.repeat(3001)), /^Error 413.*limit of 3000 lines/s);
  assert.match(await post('x'.repeat(2 ** 20 + 1)), /^Error 413.*limit of 1048576 bytes/s);
});

test('bad parameters get 400 with the name of the parameter', async () => {
  for (const [query, message] of Object.entries({
    'colour=red': 'unknown parameter "colour"',
    'start=2025-02-30': 'start must be a time',
    'minlat=': 'minlat must be a number from -90 to 90',
    'sta=A&station=B': 'station is given more than once',
    'sta=A%00': 'sta must not contain a NUL',
    'start=2025-02-02&end=2025-02-01': 'starttime must not be greater than endtime',
    'format=text&level=response': 'format=text has no level=response',
  })) {
    const { status, text } = await get(query);
    assert.deepEqual([status, text.startsWith(`Error 400: Bad Request\n\n${message}`)], [400, true], text);
  }
});

test('a move starts an epoch, retirement ends it, and a former position stays within its zone', async () => {
  await record('moved', ['acc_z'], 100);
  valueOf(await updateDevice(api.stores, ADMIN, 'moved', { lat: PLACES.south.lat + 0.00001, lon: PLACES.south.lon }));
  valueOf(await updateDevice(api.stores, ADMIN, 'moved', PLACES.north));
  valueOf(await retireDevice(api.stores, ADMIN, 'moved'));
  const [former = [], latest = [], ...others] = await channels('sta=MOVED');
  assert.deepEqual(
    [former[4], former[15], latest[4], latest[15], others],
    ['16.80001', timeAt(0), '19.4', former[16], []],
  );
  assert.notEqual(latest[16], '');
  const northerner = await api.signInAs({ handle: 'bo', zones: ['north'] });
  assert.deepEqual(await channels('sta=MOVED,SOUT1', northerner), [latest]);
});

test('drift keeps the channel code, and a new rate starts an epoch at its first reading', async () => {
  const epochsAfter = async (rateHz: number, afterMs: number) => {
    await record('rate', ['acc_z'], rateHz, afterMs);
    await api.stores.database.query(`UPDATE sample_rates SET checked_at = checked_at - interval '1 day'`);
    return (await channels('sta=RATE')).map((row) => [row[3], ...row.slice(14)]);
  };
  assert.deepEqual(await epochsAfter(77, 0), [['HN3', '77', timeAt(0), '']]);
  assert.deepEqual(await epochsAfter(75, 10_000), [['HN3', '77', timeAt(0), '']]);
  assert.deepEqual(await epochsAfter(25, 20_000), [
    ['BN3', '25', timeAt(20_000), ''],
    ['HN3', '77', timeAt(0), timeAt(20_000)],
  ]);
  await record('rate', ['acc_z'], 200, 28_000);
  assert.deepEqual((await epochsAfter(500, 30_000)).slice(1), [
    ['CN3', '500', timeAt(30_000), ''],
    ['HN3', '77', timeAt(0), timeAt(20_000)],
    ['HN3', '200', timeAt(28_000), timeAt(30_000)],
  ]);
});

test('a rate that changed seconds ago has its epoch', async () => {
  await record('fiji', ['acc_z'], 25, Date.now() - 10_000 - START_MS);
  await api.stores.database.query(`UPDATE sample_rates SET checked_at = now() - interval '6 seconds'`);
  assert.deepEqual(
    (await channels('sta=FIJI')).map((row) => row[3]),
    ['BN3', 'HN3'],
  );
});

test('a new status starts an epoch, and earlier data keeps its network', async () => {
  valueOf(await updateDevice(api.stores, ADMIN, 'south-1', { status: 'Test' }));
  valueOf(await updateDevice(api.stores, ADMIN, 'south-1', { status: 'Exercise' }));
  valueOf(await updateDevice(api.stores, ADMIN, 'south-1', PLACES.north));
  valueOf(await updateDevice(api.stores, ADMIN, 'south-1', { status: 'Actual' }));
  const epochs = (await channels('sta=SOUT1&cha=HNZ')).toSorted((a, b) => String(a[15]).localeCompare(String(b[15])));
  assert.deepEqual(
    epochs.map((row) => `${row[0]} ${Number(row[4]) === PLACES.north.lat ? 'north' : 'south'}`),
    ['TT south', 'XX south', 'XX north', 'TT north'],
  );
  assert.equal((await get(`net=XX&sta=SOUT1&end=${timeAt(60_000)}`)).status, 204);
});

test("the command line exports with the API's network code, unless it has its own", async () => {
  const networkWith = async (own: Record<string, string>) => {
    const settings = { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url, ...own };
    const { stdout } = await runTelltale(['export', 'fiji', '--format', 'stationxml'], settings);
    return /<Network code="(\w+)"/.exec(stdout)?.[1];
  };
  assert.deepEqual([await networkWith({}), await networkWith({ TELLTALE_FDSN_NETWORK: 'ZT' })], ['TT', 'ZT']);
});

test("requests beyond a caller's two slots wait for their turn, up to a limit", async (context) => {
  const blocker = await api.stores.database.connect();
  context.after(() => blocker.release(true));
  await blocker.query('BEGIN; LOCK station_codes');
  const requests = Array.from({ length: 2 + 16 + 1 }, async () => (await get('sta=FIJI')).status);
  assert.equal(await Promise.race(requests), 429);
  await blocker.query('COMMIT');
  assert.equal((await Promise.all(requests)).filter((status) => status === 200).length, 18);
});

test('more channel epochs than the limit get 413, unless only stations are listed', async () => {
  const periods = Array.from({ length: 30_001 }, (_, index) => ({ startMs: START_MS + index, rateHz: 100 }));
  await api.stores.database.query(`UPDATE sample_rates SET periods = $1 WHERE device_id = 'rate'`, [
    JSON.stringify(periods),
  ]);
  const { status, text } = await get('sta=RATE&level=channel');
  assert.deepEqual([status, text.includes('30001 channels match, and the limit is 30000')], [413, true]);
  assert.deepEqual(await stations('sta=RATE'), ['RATE']);
});

test('an API token works as the user name of HTTP Digest or Basic', async () => {
  const created = await api.ask('POST', '/v1/tokens', { token, body: { name: 'obspy' } });
  const secret = String(created.body['secret']);
  const statusWith = async (authorization: string) =>
    (await api.ask('GET', QUERY, { headers: { authorization } })).status;
  const wrong = `${secret.slice(0, -8)}AAAAAAAA`;
  assert.match(
    (await api.ask('GET', QUERY)).headers.get('www-authenticate') ?? '',
    /^Digest realm="Telltale", qop="auth", nonce="\w+"$/,
  );
  assert.equal(await statusWith(`Digest username="${secret}", realm="Telltale"`), 200);
  assert.equal(await statusWith(`Basic ${btoa(`ana:${secret}`)}`), 200);
  for (const name of [wrong, 'ana']) assert.equal(await statusWith(`Digest username="${name}"`), 403);
  const elsewhere = await api.ask('GET', '/v1/devices', { headers: { authorization: `Digest username="${secret}"` } });
  assert.equal(elsewhere.status, 401);
});

test('discovery and Digest challenges are rate-limited, but do not count towards a block', async () => {
  const headers = { 'x-forwarded-for': '203.0.113.7' };
  for (const path of ['/fdsnws/station/1/version', '/fdsnws/availability/1/application.wadl', QUERY])
    assert.ok((await api.ask('GET', path, { headers })).headers.has('ratelimit'), path);
  await api.ask('GET', '/fdsnws/other', { headers });
  await api.ask('GET', QUERY, { headers: { ...headers, authorization: 'Digest username="guess"' } });
  await eventually(async () => {
    const { rows } = await api.stores.database.query<{ line: string }>(
      `SELECT status || ' ' || refused AS line FROM api_requests WHERE address = '203.0.113.7' ORDER BY 1`,
    );
    assert.deepEqual(
      rows.map(({ line }) => line),
      ['200 false', '401 false', '403 true', '404 false', '404 true'],
    );
  });
});

test("the station code is in the device's details", async () => {
  assert.equal((await api.ask('GET', '/v1/devices/north-1', { token })).body['station_code'], 'NORT1');
});
