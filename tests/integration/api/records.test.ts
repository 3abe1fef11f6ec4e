import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { after, before, test } from 'node:test';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { downloadLinkSchema, reportSchema } from '../../../contracts/api/records.ts';
import { parseCsv } from '../../../core/text/parse-csv.ts';
import { publishRetentionSettings } from '../../../platform/redis/retention-report.ts';
import { ReadingsStore } from '../../../services/worker/persist/readings-store.ts';
import { chunkPack, evenTimes, rowPack } from '../../../testbed/readings/waveforms.ts';
import { runTelltale } from '../../support/command-line.ts';
import { eventually } from '../../support/eventually.ts';
import { insertSite } from '../../support/insert-site.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApiOnScene, type RunningApi } from '../../support/running-api.ts';
import { COLD_STORE, usOf } from '../../support/scenes/cold-store.ts';

const WAVE_SAMPLES = 200_000;
const WAVE_EXPORT = '/v1/readings/export?device=wave&from=2025-10-29&to=2025-10-29';

let api: RunningApi;
let token: string;
before(async () => {
  api = await openApiOnScene(COLD_STORE);
  token = String((await api.signInByLink('ana')).body['access_token']);
  await new Registry(api.stores.database).registerDevices([deviceRegistration('wave')]);
  const waveform = (firstUs: number, count: number) => ({
    device: 'wave',
    timesUs: evenTimes(firstUs, count),
    metrics: { x: (_: number, index: number) => (index % 100) / 100 },
  });
  const startUs = usOf('2025-10-29T00:00:00Z');
  const mixed = rowPack({ device: 'fridge-2', timesUs: [startUs + 1], metrics: { door: () => 0, note: () => '=1+1' } });
  await new ReadingsStore(api.stores.database, 1).store([
    { ...mixed, units: [null, null], value: [true, '=1+1'] },
    rowPack(waveform(startUs - 1e6 + 3600e6, 100)),
    ...Array.from({ length: WAVE_SAMPLES / 500 }, (_, index) => chunkPack(waveform(startUs + index * 5e6, 500))),
  ]);
});
after(async () => await api[Symbol.asyncDispose]());

async function fetchBytes(path: string, bearer: string | null = token) {
  const headers = bearer === null ? {} : { authorization: `Bearer ${bearer}` };
  const response = await fetch(`${api.url}${path}`, { headers });
  return { response, text: Buffer.from(await response.arrayBuffer()).toString() };
}

/** Starts a download whose body nobody reads yet. */
async function openPaused(path: string): Promise<IncomingMessage> {
  const request = get(`${api.url}${path}`, { headers: { authorization: `Bearer ${token}` }, agent: false });
  request.on('error', () => undefined);
  return ((await once(request, 'response')) as [IncomingMessage])[0];
}

async function report(query: string) {
  const answer = await api.ask('GET', `/v1/readings/report?${query}`, { token });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  return reportSchema.parse(answer.body);
}

test('an export has the local days asked for, with the offset that tells a repeated hour apart', async () => {
  const query = 'device=fridge-1&from=2025-10-26&to=2025-10-26&time_zone=Europe/Madrid';
  const { response, text } = await fetchBytes(`/v1/readings/export?${query}`);
  assert.match(response.headers.get('content-disposition') ?? '', /readings-2025-10-26-to-2025-10-26\.csv/);
  assert.equal(response.headers.get('telltale-retained-from'), null);
  const lines = text.split('\r\n');
  assert.equal(lines[0], '\ufefflocal_time,utc_offset,device,device_name,metric,value,unit,sum,time');
  assert.equal(lines.length, 25 * 6 + 2);
  assert.equal(
    lines.at(-2),
    '2025-10-26 23:50:00,UTC+01:00,fridge-1,Cámara 1,temperature,-1.5,Cel,,2025-10-26T22:50:00.000000Z',
  );
  assert.deepEqual(
    lines.filter((line) => line.startsWith('2025-10-26 02:30')).map((line) => line.split(',')[1]),
    ['UTC+02:00', 'UTC+01:00'],
  );
  const { stdout, code } = await runTelltale(
    ['export', 'fridge-1', '--from', '2025-10-26', '--to', '2025-10-26', '--time-zone', 'Europe/Madrid'],
    { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url },
  );
  assert.deepEqual([code, stdout], [0, text]);
});

test('a site selects the devices of a report and an export, keeps their digests, and finds their alerts', async () => {
  const days = 'from=2025-10-26&to=2025-10-26';
  const before = await report(`device=fridge-1&${days}`);
  await insertSite(api.stores.database, 'kitchen', 'Kitchen');
  await insertSite(api.stores.database, 'attic', 'Attic');
  assert.deepEqual((await report(`zone=kitchen&${days}`)).devices, before.devices);

  const { text } = await fetchBytes('/v1/readings/export?device=fridge-1&from=2025-10-26');
  assert.equal((await fetchBytes('/v1/readings/export?zone=kitchen&from=2025-10-26')).text, text);
  const settings = { DATABASE_URL: api.stores.databaseUrl, REDIS_URL: api.stores.server.url };
  assert.equal((await runTelltale(['export', '--zone', 'kitchen', '--from', '2025-10-26'], settings)).stdout, text);

  const outsider = await api.signInAs({ handle: 'outsider', zones: ['attic'] });
  for (const [query, bearer, problem] of [
    ['report?zone=cellar', token, /^zone must be the id of a site or zone.*telltale sites list/],
    ['export?zone=cellar', token, /^zone must be the id of a site or zone/],
    ['export?zone=kitchen', outsider, /^zone must be the id of a site or zone/],
    ['export?zone=attic', token, /^zone has no devices/],
    ['report?zone=kitchen&device=fridge-2', token, /^zone has none of the chosen devices/],
    ['report?metric=temperature', token, /^device is missing/],
  ] as const) {
    const { body } = await api.ask('GET', `/v1/readings/${query}&${days}`, { token: bearer });
    assert.match(String(body['detail']), problem, query);
  }

  const sitesFound = async (bearer: string) => {
    const { body } = await api.ask('GET', '/v1/alerts?text=KITCH', { token: bearer });
    return (body['items'] as Alert[]).map(({ site }) => site);
  };
  assert.deepEqual([await sitesFound(token), await sitesFound(outsider)], [['Kitchen'], []]);
});

test("a device's uptime has the samples of the period's hours, and leaves its digest alone", async () => {
  const query = 'device=fridge-1&from=2025-10-26&to=2025-10-26';
  const [before] = (await report(query)).devices;
  await api.stores.database.query(
    `CREATE TABLE device_hours_test PARTITION OF device_hours FOR VALUES FROM ('2025-10-01') TO ('2025-11-01');
     INSERT INTO device_hours (device_id, time, samples, heard, packs) VALUES
       ('fridge-1', '2025-10-25T23:00Z', 60, 0, 0), ('fridge-1', '2025-10-26T00:00Z', 60, 60, 0),
       ('fridge-1', '2025-10-26T23:00Z', 60, 30, 0), ('fridge-1', '2025-10-27T00:00Z', 60, 0, 0),
       ('fridge-2', '2025-10-26T00:00Z', 60, 0, 0)`,
  );
  const [after] = (await report(query)).devices;
  await api.stores.database.query('DROP TABLE device_hours_test');
  assert.deepEqual([before?.uptime, after?.uptime], [undefined, { samples: 120, online: 90 }]);
  assert.equal(after?.digest, before?.digest);
});

test('text cannot run as a formula, and semicolons come with decimal commas', async () => {
  const range = 'from=2025-10-26T22:50:00Z&to=2025-10-30&separator=semicolon';
  const { text } = await fetchBytes(`/v1/readings/export?device=fridge-2&device=fridge-1&${range}`);
  const rows = parseCsv(text).map(({ cells }) => cells.slice(3, 6));
  assert.deepEqual(
    [rows[1], ...rows.slice(-2)],
    [
      ['Cámara 1', 'temperature', '-1,5'],
      [`'=Freezer; "two"`, 'door', 'true'],
      [`'=Freezer; "two"`, 'note', "'=1+1"],
    ],
  );
  const typo = await api.ask('GET', `/v1/readings/export?metric=temprature&${range}`, { token });
  assert.equal(typo.body['code'], 'metric-unknown');
});

test('a link downloads rows and chunks once, without a token', async () => {
  const body = { device: ['wave'], from: '2025-10-29' };
  const { url } = downloadLinkSchema.parse((await api.ask('POST', '/v1/readings/export', { token, body })).body);
  const times = (await fetchBytes(url, null)).text
    .split('\r\n')
    .slice(1, -1)
    .map((line) => line.slice(-27));
  assert.equal(times.length, WAVE_SAMPLES + 100);
  assert.ok(times.every((time, index) => time > (times[index - 1] ?? '')));
  assert.equal((await fetchBytes(url, null)).response.status, 404);
});

test('clients that do not read hold their slots, and free them by leaving', async () => {
  const paused = [await openPaused(WAVE_EXPORT), await openPaused(WAVE_EXPORT)];
  const small = '/v1/readings/export?device=fridge-2&from=2025-10-29';
  assert.equal((await fetchBytes(small)).response.status, 429);
  assert.equal((await fetchBytes(small, await api.signInAs({ handle: 'ben' }))).response.status, 200);
  for (const response of paused) response.destroy();
  await eventually(async () => assert.equal((await fetchBytes(small)).response.status, 200));
  assert.doesNotMatch(api.log, /an export failed/);
});

test('an export that fails midway says so and breaks the transfer', async () => {
  const response = await openPaused(WAVE_EXPORT);
  await api.stores.database.query('ALTER TABLE chunk_ranges RENAME TO hidden');
  let tail = '';
  try {
    response.on('data', (part: Buffer) => (tail = (tail + part.toString()).slice(-200)));
    await assert.rejects(once(response, 'end'));
  } finally {
    await api.stores.database.query('ALTER TABLE hidden RENAME TO chunk_ranges');
  }
  assert.match(tail, /\r\nINCOMPLETE: .*\r\n$/);
});

test('a report has each local day, also one of 25 hours, its gaps and its excursions', async () => {
  const { devices } = await report('device=fridge-1&from=2025-10-25&to=2025-10-28&time_zone=Europe/Madrid');
  const [metric, excursions] = [devices[0]?.metrics[0], devices[0]?.excursions ?? []];
  assert.deepEqual(
    metric?.days.map(({ date, coverage, readings, min, max, mean }) => [date, coverage, readings, min, max, mean]),
    [
      ['2025-10-25', 'complete', 144, 2.5, 4, (142 * 4 + 5.5) / 144],
      ['2025-10-26', 'complete', 150, -1.5, 11.25, (146 * 4 + 27.25) / 150],
      ['2025-10-27', 'partial', 133, 4, 4, 4],
      ['2025-10-28', 'none', 0, null, null, null],
    ],
  );
  assert.deepEqual(metric.gaps, [
    { from: '2025-10-27T06:10:00.000Z', to: '2025-10-27T08:00:00.000Z' },
    { from: '2025-10-27T23:00:00.000Z', to: '2025-10-28T23:00:00.000Z' },
  ]);
  const [excursion] = excursions;
  assert.ok(excursion !== undefined && excursions.length === 1);
  assert.deepEqual(
    [Date.parse(excursion.started_at), excursion.duration_s, excursion.peak?.value, excursion.threshold],
    [Date.parse('2025-10-26T10:00:00Z'), 1800, 11.25, 8],
  );
  assert.deepEqual(
    excursion.actions.map(({ kind, by, name, text }) => [kind, by, name, text]),
    [
      ['acknowledged', 'ana', 'Ana Ruiz', 'Door was ajar'],
      ['comment', 'ana', 'Ana Ruiz', 'Moved the <b>fish</b> to fridge 2'],
    ],
  );
  for (const day of ['2025-10-25', '2025-10-27']) {
    assert.deepEqual((await report(`device=fridge-1&from=${day}&to=${day}`)).devices[0]?.excursions, []);
  }
});

test('an excursion is reported with its highest severity, not its last', async () => {
  await api.stores.database.query(`UPDATE alert_transitions SET severity = 'Extreme' WHERE kind = 'raised'`);
  const { devices } = await report('device=fridge-1&from=2025-10-26&to=2025-10-26');
  assert.equal(devices[0]?.excursions[0]?.severity, 'Extreme');
});

test('the time before a device was added and after it was retired is neither listed nor a gap', async (t) => {
  const setService = (added: string, retired: string | null) =>
    api.stores.database.query(
      `UPDATE devices SET created_at = $1, retired_at = $2, disabled = $2::timestamptz IS NOT NULL WHERE id = 'fridge-1'`,
      [added, retired],
    );
  t.after(() => setService(new Date().toISOString(), null));
  await setService('2025-10-24T12:00:00Z', '2025-10-28T12:00:00Z');
  const metric = (await report('device=fridge-1&from=2025-10-20&to=2025-10-31')).devices[0]?.metrics[0];
  assert.deepEqual(
    metric?.days.map(({ date }) => date.slice(8)),
    ['24', '25', '26', '27', '28'],
  );
  assert.deepEqual(
    [metric.gaps[0]?.from, metric.gaps.at(-1)?.to],
    ['2025-10-24T12:00:00.000Z', '2025-10-28T12:00:00.000Z'],
  );
});

test('a burst of readings does not outweigh the day, and the report has limits and replacements', async () => {
  const { database } = api.stores;
  await new Registry(database).registerDevices([deviceRegistration('probe')]);
  const startUs = usOf('2025-10-27T00:00:00Z');
  const burstUs = startUs + 50 * 60e6;
  const timesUs = [...evenTimes(startUs, 10, 300e6), ...evenTimes(burstUs, 60, 1e6), burstUs + 60e6];
  const values = (us: number): number => (us >= burstUs && us < burstUs + 60e6 ? -100 : 4);
  await new ReadingsStore(database, 1).store([
    rowPack({ device: 'probe', timesUs, metrics: { temperature: values, humidity: () => 50 } }),
  ]);
  const { metrics = [] } = (await report('device=probe&from=2025-10-27&to=2025-10-27')).devices[0] ?? {};
  assert.deepEqual(
    Object.fromEntries(metrics.map(({ metric, mean, watched, band }) => [metric, [mean, watched, band]])),
    {
      temperature: [(55 * 4 - 100) / 56, true, { min: null, max: 8 }],
      humidity: [50, false, null],
    },
  );
  const admin = await api.signInAs({ handle: 'carla', role: 'admin' });
  const replaced = await api.ask('POST', '/v1/devices/probe/replacements', { token: admin, body: {} });
  assert.ok(replaced.status < 300, JSON.stringify(replaced.body));
  const mutes = '/v1/rules/warm/mutes';
  await api.ask('POST', mutes, { token: admin, body: { for_s: 3600 } });
  await api.ask('DELETE', mutes, { token: admin });
  const dateIn = (days: number): string => new Date(Date.now() + days * 86_400_000).toISOString().slice(0, 10);
  const [device] = (await report(`device=probe&from=${dateIn(-1)}&to=${dateIn(0)}`)).devices;
  assert.deepEqual(
    device?.replacements.map(({ by }) => by.replace('operator:', '')),
    ['carla'],
  );
  assert.deepEqual(
    device.mutes.map(({ rule, to }) => [rule, Date.parse(to) <= Date.now()]),
    [['warm', true]],
  );
});

const KOLKATA = 'device=fridge-1&from=2025-10-25&to=2025-10-26&time_zone=Asia/Kolkata';

test('days of a half-hour zone end on the half hour', async () => {
  const days = (await report(KOLKATA)).devices[0]?.metrics[0]?.days;
  assert.deepEqual(
    days?.flatMap(({ min, approximate }) => [min, approximate]),
    [3, false, 2.5, false],
  );
});

test('a report that would be too long is refused', async () => {
  const answer = await api.ask('GET', '/v1/readings/report?device=fridge-1&from=2024-01-01&to=2025-10-26', { token });
  assert.match(String(answer.body['detail']), /longer than 366 days/);
});

test('expired records are reported as expired, and not as gaps', async () => {
  const { database, redis } = api.stores;
  await database.query(
    'DROP TABLE readings_p20251024, readings_p20251025, readings_minute_p20251024, readings_minute_p20251025',
  );
  const { response } = await fetchBytes('/v1/readings/export?device=fridge-1&from=2025-10-25');
  assert.equal(response.headers.get('telltale-retained-from'), '2025-10-26T00:00:00.000Z');
  const hourly = await report(KOLKATA);
  assert.deepEqual(hourly.retained_from, { minutes: '2025-10-26T00:00:00.000Z', statistics: null, alerts: null });
  assert.deepEqual(
    hourly.devices[0]?.metrics[0]?.days.flatMap(({ min, approximate }) => [min, approximate]),
    [2.5, true, 4, true],
  );
  await publishRetentionSettings(redis, { readings_minute: 1, readings_hour: 1, alerts: 1 });
  const expired = await report('device=fridge-1&from=2025-09-01&to=2025-09-01');
  const metric = expired.devices[0]?.metrics[0];
  assert.deepEqual([metric?.days[0]?.coverage, metric?.gaps], ['expired', []]);
  assert.notEqual(expired.retained_from.alerts, null);
});
