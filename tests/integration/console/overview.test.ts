import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, before, test } from 'node:test';
import type { Page } from 'puppeteer-core';
import {
  overviewSchema,
  sensorGroupsSchema,
  sensorTilesSchema,
  stationTracesSchema,
  townSetupSchema,
  type TownSetup,
} from '../../../contracts/api/overview.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';
import { transitionRequest } from '../../../testbed/alerts/alert-requests.ts';
import { DRAFT, says, untilLoaded, type ConsoleBrowser } from '../../../testbed/browser/console-browser.ts';
import { metricName, numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { appendPack } from '../../support/admitted-packs.ts';
import {
  assertForEverybody,
  click,
  countColoursOfMap,
  enableMaps,
  fill,
  openConsoleBrowser,
  PHONE,
  press,
  shows,
  textOf,
  type,
} from '../../support/console-browser.ts';
import { eventually } from '../../support/eventually.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { startStoringAlerts } from '../../support/storing-alerts.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';
import { seededUuid } from '../../support/seeded.ts';

// The tests run in order: an empty installation becomes a cold store, and then a mixed fleet.
let api: RunningApi;
let browser: ConsoleBrowser;
let page: Page;
let region: ObservedRegion;
let token: string;
let northToken: string;

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  token = await api.signInAs({ handle: 'ana', role: 'admin' });
  browser = await openConsoleBrowser(api.url);
  page = await browser.open(`/#welcome=${await api.createLink('ana')}`);
  await untilLoaded(page);
});
after(async () => {
  await browser[Symbol.asyncDispose]();
  await api[Symbol.asyncDispose]();
});

const get = async (path: string, as = token) => (await api.ask('GET', path, { token: as })).body;
const attributes = (selector: string, name: string) =>
  page.evaluate(`[...document.querySelectorAll('${selector}')].map((node) => node.getAttribute('${name}'))`);
const temperature = (value: number, ageS: number) =>
  numberReading('temperature', (Date.now() - ageS * 1000) * 1000, value, 'Cel');

test('a new installation asks what is monitored, which picks the checklist, and has no map', async () => {
  await says(page, 'What do you monitor?');
  assert.equal(await page.$('.map'), null);
  await assertForEverybody(page);
  await press(page, 'Continue');
  await says(page, '0 of 4 done');
  assert.deepEqual(await attributes('.setup li a', 'href'), ['/devices#add', '/settings/channels']);
  assert.equal((await api.stores.database.query(`DELETE FROM rules WHERE id = 'limit-offline'`)).rowCount, 1);
  await browser.go(page, '/devices');
  await untilLoaded(page);
  assert.doesNotMatch(await textOf(page, 'body'), /Coverage/);

  const choose = async (answer: string, firstStep: string) => {
    await browser.go(page, '/settings/setup');
    await click(page, answer);
    await press(page, 'Save');
    await shows(page, firstStep, '.setup');
  };
  await choose('A cold store', 'Add a thermometer');
  await choose('Earthquakes', '0 of 6 done');
  await click(page, 'Earthquakes');
  await says(page, 'Coverage');
  // The following tests are those of an installation that was never asked.
  await api.stores.database.query('DELETE FROM installation');
});

test('a cold store gets rows with all values and alerts, which the API also lists worst first', async () => {
  const common = { scope: { metrics: ['temperature'] }, status: 'Actual' };
  const range = { when: 'above', limit: 8, clear_limit: 7.5, or_below: { limit: 2, clear_limit: 2.5 } };
  region = await ObservedRegion.open(api.stores, [
    thresholdRule({ ...common, ...range, id: 'range', headline: 'Out of range' }),
    thresholdRule({ ...common, id: 'off', when: 'above', limit: 3, clear_limit: 3, enabled: false }),
    thresholdRule({
      ...common,
      id: 'stricter',
      when: 'above',
      limit: 44.6,
      clear_limit: 44,
      unit: 'degF',
      scope: { metrics: ['temperature'], zones: ['north'] },
    }),
  ]);
  northToken = await api.signInAs({ handle: 'nora', zones: ['north'] });
  await api.stores.database.query(`UPDATE devices SET site = 'Kitchen', tags = '{dairy}' WHERE id <> 'nowhere-1'`);
  await using _storing = await startStoringAlerts(api.stores);
  const door = { metric: metricName('door'), timeUs: Date.now() * 1000, value: true };
  await region.send(
    { device: 'north-1', readings: [door, temperature(6.5, 7200), temperature(5, 3)] },
    { device: 'south-1', readings: [temperature(-5.1, 3)] },
  );
  await eventually(async () => {
    const { items } = sensorTilesSchema.parse(await get('/v1/overview/sensors'));
    assert.deepEqual(
      items.map(({ id, alert, metrics }) => [id, alert?.headline, metrics[0]?.band]),
      [
        ['south-1', 'Out of range', { min: 2, max: 8 }],
        ['nowhere-1', undefined, undefined],
        ['north-1', undefined, { min: 2, max: 7 }],
      ],
    );
    assert.deepEqual(
      items[2]?.metrics.map(({ name, watched }) => [name, watched]),
      [
        ['temperature', true],
        ['door', false],
      ],
    );
    assert.deepEqual(items[2].metrics[0]?.history?.max.filter(Boolean), [6.5, 5]);
  });
  const own = sensorTilesSchema.parse(await get('/v1/overview/sensors', northToken));
  assert.deepEqual([own.total, own.items.map(({ id }) => id)], [1, ['north-1']]);

  await browser.load(page, '/');
  await says(page, 'Kitchen');
  await shows(page, /^south-1 Temperature −5\.1 °C below 2 °C for \d/, '[data-device=south-1]');
  await shows(page, /^north-1 Temperature 5 °C Door Open/, '[data-device=north-1]');
  await shows(page, 'Waiting for the first reading', '[data-device=nowhere-1]');
  assert.deepEqual(await attributes('.device', 'data-device'), ['north-1', 'south-1', 'nowhere-1']);
  assert.equal(await page.$('.map'), null);
  assert.doesNotMatch(await textOf(page, 'main'), /earthquake|station|warning time/i);
  await press(page, 'By tag');
  await says(page, 'dairy');
  await assertForEverybody(page);

  const alertId = sensorTilesSchema.parse(await get('/v1/overview/sensors')).items[0]?.alert?.id;
  await api.ask('POST', `/v1/alerts/${alertId}/cancellation`, { token, body: { reason: 'Seen' } });
  await eventually(async () => {
    const [first] = sensorTilesSchema.parse(await get('/v1/overview/sensors')).items;
    assert.deepEqual([first?.id, first?.alert, first?.cancelled_alert], ['south-1', null, alertId]);
  });
});

test('the checklist follows the real state, and stays dismissed', async () => {
  const setup = async () => overviewSchema.parse(await get('/v1/overview')).setup;
  const channel = { id: 'hook', name: 'Hook', kind: 'webhook', url: 'https://hook.example.org/' };
  assert.equal((await api.ask('POST', '/v1/channels', { token, body: channel })).status, 201);
  await api.stores.database.query('DELETE FROM routes');
  assert.deepEqual(await setup(), {
    device: 'done',
    rule: 'done',
    channel: 'pending',
    test_alert: 'todo',
    channels: [],
  });
  const route = await api.ask('POST', '/v1/routes', { token, body: { id: 'all', name: 'All', channels: ['hook'] } });
  assert.equal(route.status, 201, JSON.stringify(route.body));
  assert.equal(overviewSchema.parse(await get('/v1/overview', northToken)).setup, null);
  await api.stores.database.query(
    `INSERT INTO deliveries (id, purpose, channel_id, recipient, state)
     SELECT gen_random_uuid(), purpose, 'hook', 'channel', 'delivered' FROM unnest(ARRAY['alert', 'drill']) purpose`,
  );
  assert.equal((await setup())?.test_alert, 'todo', 'nobody has sent a test');

  await browser.load(page, '/');
  await press(page, 'Send a test alert');
  // No notifier runs here, so the test records the outcome in its place.
  const finish = (state: string, reason: string | null) =>
    eventually(async () => {
      const sql = `UPDATE deliveries SET state = $1, reason = $2 WHERE purpose = 'test' AND state = 'waiting'`;
      assert.equal((await api.stores.database.query(sql, [state, reason])).rowCount, 1);
    });
  await finish('failed', 'connection refused');
  await says(page, 'connection refused');
  assert.equal((await setup())?.test_alert, 'todo');
  await press(page, 'Dismiss');
  await browser.load(page, '/');
  assert.equal(await page.$('.setup'), null);

  await page.evaluate(`localStorage.removeItem('telltale-setup-dismissed')`);
  await browser.load(page, '/');
  await press(page, 'Send a test alert');
  await finish('delivered', null);
  await page.waitForSelector('.setup', { hidden: true });
});

test('a mixed fleet also gets the map, and live traces that label a stuck and a noisy station', async () => {
  const noise = { a: 0.002, b: 0.003, c: 0.002, noisy: 0.15, stuck: 0, velocity: 1e-6 };
  await new Registry(api.stores.database).registerDevices(
    Object.keys(noise).map((id, index) => {
      const { lat, lon } = id === 'a' ? PLACES.north : PLACES.south;
      return deviceRegistration(id, { position: { lat: lat + index / 1000, lon } });
    }),
  );
  await region.project();
  const pack = (device: string, amplitude: number, samples: number) => {
    const [metric, unit, rest] = device === 'velocity' ? ['vel_z', 'm/s', 0] : ['acc_z', 'm/s2', 9.81];
    const sample = (age: number) =>
      numberReading(metric, (Date.now() - age * 40) * 1000, rest + (age % 2 === 0 ? amplitude : -amplitude), unit);
    return { device, readings: Array.from({ length: samples }, (_, index) => sample(samples - index)) };
  };
  await region.send(...Object.entries(noise).map(([device, amplitude]) => pack(device, amplitude, 200)));
  await eventually(async () => assert.equal((await get('/v1/overview'))['stations'], 6));
  await browser.load(page, '/#traces');
  await says(page, 'Noisier than the others');
  assert.deepEqual(await attributes('.views a', 'href'), ['/#map', '/#traces']);
  assert.match(await textOf(page, '[data-device=stuck]'), /Flat signal|Stuck sensor/);
  assert.match(await textOf(page, '[data-device=velocity]'), /vel_z, peak 0\.000001\sm\/s(?!²)/);
  assert.equal(((await attributes('[data-faulty=true]', 'data-device')) as string[]).sort().join(), 'noisy,stuck');

  // Only the log has this pack: the trace does not wait for storage.
  await appendPack(api.stores.redis, pack('a', 1.5, 2));
  await eventually(async () => assert.match(await textOf(page, '[data-device=a]'), /peak 1\.5\sm\/s²/));
  await assertForEverybody(page);
  await eventually(async () => {
    const own = stationTracesSchema.parse(await get('/v1/overview/traces', northToken));
    assert.deepEqual([own.total, own.items.map(({ id }) => id)], [1, ['a']]);
  });
  const { as_of: asOf } = stationTracesSchema.parse(await get('/v1/overview/traces'));
  const later = new Date(Date.parse(asOf) + 60_000).toISOString();
  const unchanged = stationTracesSchema.parse(await get(`/v1/overview/traces?limit=2&offset=1&since=${later}`));
  assert.deepEqual([unchanged.total, unchanged.items.map(({ min }) => min)], [6, [[], []]]);
  // No broadcaster runs here.
  assert.deepEqual(
    browser.faults.filter((fault) => !fault.includes('/ws/alerts')),
    [],
  );

  await page.setOfflineMode(true);
  await says(page, 'Not live');
  await page.setOfflineMode(false);
});

test("a town's checklist takes over, and ticks only what would warn the town", async () => {
  const { database, redis } = api.stores;
  const expectSetup = (expected: Partial<TownSetup>) =>
    eventually(async () => {
      const setup = townSetupSchema.parse(await get('/v1/overview/town'));
      assert.deepEqual(setup, { ...setup, ...expected });
    });
  const change = async (sql: string, expected: Partial<TownSetup>) => {
    await database.query(sql);
    await expectSetup(expected);
  };
  await expectSetup({ town: null, stations: 'off', siren: 'todo', has_drill: false });
  await change(
    `INSERT INTO places (id, name, position, registry_version) VALUES ('port', 'Port', 'POINT(-99.9 16.8)', 1)`,
    {
      town: { id: 'port', name: 'Port', zone: 'south' },
    },
  );
  await browser.load(page, '/');
  await says(page, '1 of 6 done');
  await press(page, 'All steps');
  assert.doesNotMatch(await textOf(page, '.setup'), /quorum|vertices|route/i);
  await press(page, 'Add a relay');
  await fill(page, 'URL', 'http://relay.example.org');
  await press(page, 'Save');
  await says(page, '2 of 6 done');
  const routes = (await get('/v1/routes'))['items'] as { name: string }[];
  assert.match(JSON.stringify(routes.find(({ name }) => name === 'Siren')), /"min_intensity":4,"zones":\["south"]/);
  await change(`UPDATE channels SET failing_since = now() WHERE name = 'Siren'`, { siren: 'failing' });
  await change(`UPDATE routes SET definition = definition || '{"tags": ["fridge"]}'`, { siren: 'todo' });
  await change(`UPDATE routes SET definition = definition - 'tags'`, { siren: 'failing' });
  await change(`UPDATE routes SET definition = definition || '{"zones": ["north"]}'`, { siren: 'todo' });

  await press(page, 'Switch detection on');
  await eventually(async () =>
    assert.ok((await database.query(`SELECT FROM rules WHERE id = 'earthquake'`)).rowCount, 'no rule'),
  );
  await region.project();
  // Enough stations, but no worker runs here.
  await expectSetup({ stations: 'stopped' });
  await change(`UPDATE places SET position = 'POINT(9 45)'`, { stations: 'far' });
  const setOwner = async (owner: string) => {
    for (const [id, json] of Object.entries(await redis.hgetall(redisKeys.devices)))
      await redis.hset(redisKeys.devices, id, JSON.stringify({ ...(JSON.parse(json) as object), owner }));
    await redis.incr(redisKeys.registryVersion);
  };
  await setOwner('gateway:feed');
  await expectSetup({ stations: 'untrusted' });
  await setOwner('ana');
  await expectSetup({ stations: 'few' });
});

test('on a phone, Alerts has its own tab, and Statistics keeps its figures', async () => {
  await page.setViewport(PHONE);
  await browser.load(page, '/statistics');
  assert.deepEqual(await attributes('.tabs > a', 'href'), [
    '/',
    '/#map',
    '/alerts',
    '/devices',
    '/track-record',
    '/settings/channels',
    '/settings/people',
  ]);
  const hidden = `[...document.querySelectorAll('.zones td')].filter((cell) => !cell.checkVisibility()).length`;
  assert.equal(await page.evaluate(hidden), 0);
  await eventually(async () => assert.match(await textOf(page, '.key-figures'), /\d+ of 9/));
  assert.equal(await textOf(page, '.switch [aria-pressed=true]'), 'Day', 'the period fits a new installation');
  await press(page, 'Week');
  await shows(page, /^([A-Z][a-z]{2} \d+\s*){2,}$/, '.chart > .plot text');
});

/** One green pixel. */
const TILE = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGM48WwLAATcAmPsomTKAAAAAElFTkSuQmCC',
  'base64',
);

test('a street map loads from the one allowed origin, and falls back to the offline map', async (context) => {
  const requests: string[] = [];
  let isBroken = false;
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    const style = {
      version: 8,
      sources: { roads: { type: 'vector', tiles: ['/vector/{z}/{x}/{y}.pbf'] } },
      layers: [{ id: 'roads', type: 'line', source: 'roads', 'source-layer': 'roads' }],
    };
    response.writeHead(isBroken ? 500 : 200, { 'access-control-allow-origin': '*', 'cache-control': 'no-store' });
    if (url.endsWith('.png')) response.end(TILE);
    else response.end(url.endsWith('.json') ? JSON.stringify(style) : '');
  }).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const connectSources = async (path: string) =>
    /connect-src ([^;]*)/.exec((await api.ask('GET', path)).headers.get('content-security-policy') ?? '')?.[1];
  const put = (body: object) => api.ask('PUT', '/v1/street-map', { token, body: { attribution: 'Example', ...body } });

  for (const url of ['http://*/{z}/{x}/{y}', 'http://a;script-src/{z}/{x}/{y}', 'ftp://a/{z}/{x}/{y}', `${origin}/`])
    assert.equal((await put({ kind: 'raster', url })).body['code'], 'schema-invalid', url);
  const link = { kind: 'style', url: `${origin}/style.json`, attribution_url: 'javascript:alert(1)' };
  assert.equal((await put(link)).body['code'], 'schema-invalid');
  assert.equal(await connectSources('/'), undefined);

  await using _maps = await enableMaps(page);
  await browser.load(page, '/settings/map');
  await eventually(async () => assert.match(await textOf(page, '.scale-bar'), /^[\d,]+\skm$/));
  await page.waitForSelector('.map[aria-busy=false]');
  const offlineColours = await countColoursOfMap(page);
  await page.select('main select', 'raster');
  await type(page, 'Tile URL template', `${origin}/{z}/{x}/{y}.png`);
  await type(page, 'Attribution', '<b>Town</b> maps');
  await Promise.all([page.waitForNavigation(), press(page, 'Save')]);
  await eventually(async () => assert.equal(await textOf(page, '.attribution'), '<b>Town</b> maps'));
  await eventually(() => assert.match(requests[0] ?? '', /^\/\d+\/\d+\/\d+\.png$/));
  // The tiles cover the coasts. The map's border and corners add a few colours.
  await eventually(async () =>
    assert.ok((await countColoursOfMap(page)) < offlineColours / 2, 'the tiles are not drawn'),
  );
  assert.deepEqual([await connectSources('/'), await connectSources('/public')], [`'self' ${origin}`, undefined]);
  await assertForEverybody(page);

  requests.length = 0;
  assert.equal((await put({ kind: 'style', url: `${origin}/style.json` })).status, 200);
  assert.ok(!requests.includes('/style.json'), 'the server fetches nothing');
  await browser.load(page, '/settings/map');
  await eventually(() =>
    assert.ok(
      requests.some((url) => url.startsWith('/vector/')),
      'no vector tile was requested',
    ),
  );
  assert.equal(await textOf(page, '.attribution'), 'Example');

  isBroken = true;
  await put({ kind: 'raster', url: `${origin}/{z}/{x}/{y}.png` });
  await browser.load(page, '/settings/map');
  await says(page, 'Street map unavailable. Showing the offline map.');
  assert.equal(await page.$('.attribution'), null);
  await api.ask('DELETE', '/v1/street-map', { token });
  assert.equal(await connectSources('/'), undefined);
});

test('live traces can list an offline station after those that send data', async () => {
  await api.stores.database.query(
    `INSERT INTO devices (id, registry_version) VALUES ('offline', 1);
     INSERT INTO metrics (device_id, metric_id, name, unit, is_number) VALUES ('offline', 1, 'acc_z', 'm/s2', true)`,
  );
  await eventually(async () => {
    await region.send({ device: 'velocity', readings: [numberReading('vel_z', Date.now() * 1000, 0, 'm/s')] });
    for (const [query, expected] of [
      ['', 'offline,velocity'],
      ['?online_first=true', 'velocity,offline'],
    ]) {
      const { items } = stationTracesSchema.parse(await get(`/v1/overview/traces${query}`));
      assert.equal(items.flatMap(({ id }) => (id === 'offline' || id === 'velocity' ? id : [])).join(), expected);
    }
  });
});

const SITES = ['Garden', 'North building', 'South building'];
const ROOMS = Array.from({ length: 15 }, (_, index) => `room-${index + 1}`);
const HOUR_MS = 3_600_000;

test("Home's bars show alerts, outages and maintenance in their hours, and its counts keep to the caller's zones", async () => {
  const { database } = api.stores;
  await database.query(`UPDATE devices SET retired_at = now(), disabled = true`);
  await new Registry(database).registerDevices(ROOMS.map((id) => deviceRegistration(id)));
  await database.query(
    `UPDATE devices SET site = ($1::text[])[1 + substr(id, 6)::int % 3], created_at = now() - interval '2 days'
     WHERE id LIKE 'room-%'`,
    [SITES],
  );
  await region.project();
  await using _storing = await startStoringAlerts(api.stores);
  const nowUs = Date.now() * 1000;
  await region.send(
    ...ROOMS.map((device) => ({
      device,
      readings: [
        numberReading('battery', nowUs, 81, '%'),
        numberReading('humidity', nowUs, 64, '%RH'),
        ...(device === 'room-2' ? [numberReading('soil_temperature', nowUs, 12, 'Cel')] : []),
        temperature(device === 'room-3' ? 9.4 : 4.1, 0),
      ],
    })),
  );
  await region.sumUp();
  const list = async (query = '') =>
    sensorTilesSchema.parse(await get(`/v1/overview/sensors?sort=name&all_metrics=true${query}`));
  const fromMs = Math.floor(Date.now() / HOUR_MS) * HOUR_MS - 23 * HOUR_MS;
  const at = (hour: number) => new Date(fromMs + hour * HOUR_MS);
  await eventually(async () => {
    const sql = `UPDATE alerts SET raised_at = $1 WHERE subject = 'room-3'`;
    assert.equal((await database.query(sql, [at(20.5)])).rowCount, 1);
  });
  await new PartitionCreator(database).ensureFor('device_hours', [fromMs * 1000]);
  await database.query(`UPDATE metrics SET created_at = $1 WHERE device_id = 'room-3'`, [at(10.5)]);
  await database.query(
    `INSERT INTO device_hours (device_id, time, samples, heard, packs)
     SELECT 'room-3', time, 4, heard, 1 FROM unnest($1::timestamptz[], $2::int[]) AS h (time, heard)`,
    [[9, 10, 11, 12, 13].map(at), [0, 2, 4, 3, 0]],
  );
  await database.query(
    `INSERT INTO device_maintenance (device_id, starts_at, ends_at, started_by) VALUES ('room-3', $1, $2, 'ana')`,
    [at(13.1), at(14.5)],
  );
  await eventually(async () => {
    const { items, total, hours_from: hoursFrom = '' } = await list();
    assert.deepEqual([total, items.map(({ id }) => id)], [15, ROOMS]);
    assert.deepEqual(
      items[1]?.metrics.map(({ name }) => name),
      ['temperature', 'humidity', 'soil_temperature', 'battery'],
    );
    // The hour may have turned since the rows were written.
    const turned = (Date.parse(hoursFrom) - fromMs) / HOUR_MS;
    assert.equal(
      items[2]?.hours?.slice(9 - turned, 24 - turned).join(' '),
      'none ok ok offline maintenance maintenance none none none none none severe severe severe severe',
    );
  });
  assert.equal((await list('&group=Garden')).total, 5);
  assert.equal((await list('&ungrouped=true')).total, 0);

  await api.ask('PUT', '/v1/sites/garden', { token, body: { name: 'Garden' } });
  const gardener = await api.signInAs({ handle: 'gus', zones: ['garden'] });
  const count = async (query: string, as: string) =>
    sensorGroupsSchema
      .parse(await get(`/v1/overview/groups${query}`, as))
      .items.map(({ name, online, alerts, hours }) => [name, online, alerts, hours.at(-1)].join());
  assert.deepEqual(await count('', token), ['Garden,5,1,severe', 'North building,5,0,ok', 'South building,5,0,ok']);
  assert.deepEqual(await count('?zone=garden', token), ['Garden,5,1,severe']);
  assert.match((await count('', gardener)).join(' '), /^Garden,5,\d,\w+$/);
  assert.deepEqual(await count('?zone=garden', northToken), []);
});

test('Home fits 15 devices, an alert and the night on a laptop and 30 on a wall, starts its sensors on a phone, and says when the server does not answer', async () => {
  await api.signInAs({ handle: 'vera', role: 'viewer' });
  const night = ['room-4', 'room-5'].flatMap((subject) => {
    const id = seededUuid();
    return (['raised', 'cleared'] as const).map((kind, step) => {
      const atUs = (Date.now() - (2 - step) * HOUR_MS) * 1000;
      const { transition } = transitionRequest(kind, 0, { subject, status: 'Actual', at_us: atUs });
      return { cursor: seededUuid(), transition: { ...transition, alert_id: id, version: step + 1, decided_us: atUs } };
    });
  });
  await new AlertStore(api.stores.database).store(night);
  const viewer = await browser.open(`/#welcome=${await api.createLink('vera')}`);
  await browser.load(viewer, '/#sensors');
  // No broadcaster runs here.
  await viewer.waitForSelector('.home > .empty');
  await viewer.evaluate(`document.querySelector('.home > .empty').style.display = 'none'`);
  await shows(viewer, '1 active alert 15 of 15 online', '.status-line');
  await viewer.waitForSelector('.device');
  await viewer.waitForSelector('.recap p + p');
  const namesOf = (device: string) =>
    viewer.evaluate(`[...document.querySelectorAll('[data-device=${device}] .label')].map((each) => each.textContent)`);
  assert.deepEqual(await namesOf('room-1'), []);
  assert.deepEqual(await namesOf('room-2'), ['Temperature', 'Soil temperature']);
  assert.doesNotMatch(await textOf(viewer, 'main'), /Acknowledge|Fix:/);
  const boxOf = async (selector: string) => (await (await viewer.$(selector))?.boundingBox()) ?? assert.fail(selector);
  await viewer.setViewport({ ...DRAFT, width: 1280, height: 860 });
  const last = await boxOf('.site:last-of-type .device:last-child');
  assert.ok(last.y + last.height <= 860, `the last row ends at ${last.y + last.height} px`);
  await viewer.setViewport({ ...DRAFT, ...PHONE });
  const first = await boxOf('.device');
  assert.ok(first.y + first.height <= (await boxOf('.tabs')).y, `the first row ends at ${first.y + first.height} px`);
  await assertForEverybody(viewer);

  const more = ROOMS.map((_, index) => `room-${ROOMS.length + index + 1}`);
  await new Registry(api.stores.database).registerDevices(
    more.map((id, index) => deviceRegistration(id, { site: SITES[index % 2] })),
  );
  await region.project();
  const nowUs = Date.now() * 1000;
  const readings = [numberReading('co2', nowUs, 640, 'ppm'), numberReading('humidity', nowUs, 64, '%RH')];
  await region.send(...more.map((device) => ({ device, readings: [...readings, temperature(4.1, 0)] })));
  await viewer.setViewport({ ...DRAFT, width: 1920, height: 1080 });
  await shows(viewer, '1 active alert 30 of 30 online', '.status-line');
  await viewer.waitForSelector('[data-device=room-30] .chip + .chip + .chip');
  assert.equal(await viewer.evaluate('document.documentElement.scrollHeight'), 1080);
  // Otherwise a few more alerts would push devices off the screen.
  const alarmed = await boxOf('.device:has(.chip[data-level])');
  assert.equal(alarmed.height, (await boxOf('[data-device=room-30]')).height);
  assert.equal(await viewer.evaluate(`getComputedStyle(document.querySelector('.chip b')).fontSize`), '16px');

  await region.send({ device: 'room-1', readings: [numberReading('humidity', Date.now() * 1000, 65, '%RH')] });
  await shows(viewer, 'Humidity 65', '[data-device=room-1]');
  const assertOutdated = async () => {
    await says(viewer, 'No answer from the server');
    assert.equal(await viewer.$('.chip:not([data-stale]), .device[data-state]'), null);
    assert.doesNotMatch(await textOf(viewer, 'main'), /online/);
  };
  // The rows and the counts are polled separately, so either request can be the first to fail.
  const network = await viewer.createCDPSession();
  await network.send('Network.enable');
  await network.send('Network.setBlockedURLs', {
    urlPatterns: [{ urlPattern: `${api.url}/v1/overview/sensors`, block: true }],
  });
  await assertOutdated();
  await network.detach();
  await shows(viewer, 'of 30 online', '.status-line');
  await viewer.setOfflineMode(true);
  await assertOutdated();
  await assertForEverybody(viewer);
});
