import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFile, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { Redis } from 'ioredis';
import { connectAsync } from 'mqtt';
import { readRules } from '../../cli/rules-file.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { readStationDelays } from '../../control/fleet/gateways/gateway-reports.ts';
import { revokeGateway, setGatewayTrust } from '../../control/fleet/gateways/change-gateways.ts';
import { PresenceReader } from '../../control/fleet/devices/presence.ts';
import { listLatestReadings } from '../../control/fleet/readings/list-latest-readings.ts';
import { addVoid } from '../../control/fleet/voids/change-voids.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { closePostgresPool, openPostgresPool } from '../../platform/postgres/open-postgres.ts';
import { makeRecords } from '../../testbed/seismic/make-records.ts';
import { SeedLinkServer } from '../../testbed/seismic/seedlink-server.ts';
import { ADMIN, valueOf } from '../../testbed/registry/control.ts';
import { runTelltale } from '../support/command-line.ts';
import { standBefore } from '../support/cut-off-server.ts';
import { endWithTests } from '../support/end-with-tests.ts';
import { eventually } from '../support/eventually.ts';
import { FdsnServer } from '../../testbed/seismic/fdsn-server.ts';
import { findRecording } from '../support/find-recording.ts';
import { GatewaySite, publish, watchAlerts, type GatewayPlatform } from '../../testbed/stack/gateway-site.ts';
import { startMosquitto } from '../support/mosquitto.ts';
import { startPlatform, type TestPlatform } from '../support/platform.ts';
import { seisComP } from '../support/seedlink.ts';
import {
  EXCERPT_FRAMES,
  findFreeUdpPort,
  frameOf,
  FRAMES_PER_S,
  readRecordedStations,
  SAMPLES_PER_FRAME,
  ShakeSender,
} from '../../measure/bench/gateway/shake-stations.ts';

const threshold = (id: string, metric: string, limit: number) => ({
  kind: 'threshold',
  id,
  headline: id,
  scope: { metrics: [metric] },
  severity: 'Severe',
  when: 'above',
  limit,
  clear_limit: limit,
});
const RULES = [
  threshold('warm', 'temperature', 20),
  threshold('smoke', 'smoke', 0.5),
  { ...threshold('tilted', 'tilt', 5), emits: 'trigger' },
  {
    kind: 'quorum',
    id: 'landslide',
    headline: 'Landslide',
    severity: 'Severe',
    triggers: ['tilted'],
    k: 3,
    within_m: 5000,
    window_s: 5,
  },
];
const MAPPINGS = [
  {
    topic: 'site/+',
    timeField: 'time',
    fields: { level: ['level', 'm'], depth: ['depth', 'm'], tilt: ['tilt', 'rad'], smoke: ['smoke', null] },
  },
];

let platform: TestPlatform;
let context: GatewayPlatform;
let alerts: Awaited<ReturnType<typeof watchAlerts>>;
let redis: Redis;
let mappingsPath: string;

before(async () => {
  platform = await startPlatform();
  await platform.start('api');
  const { redisUrl, databaseUrl } = platform.stores;
  const rulesPath = join(platform.folder, 'rules.json');
  mappingsPath = join(platform.folder, 'mappings.json');
  await Promise.all([writeFile(rulesPath, JSON.stringify(RULES)), writeFile(mappingsPath, JSON.stringify(MAPPINGS))]);
  await platform.register((registry) =>
    registry.applyRules([...readRules('deploy/rules/earthquake.json'), ...readRules(rulesPath)]),
  );
  redis = new Redis(redisUrl);
  const database = openPostgresPool(
    { url: databaseUrl, name: 'test', maxConnections: 4 },
    createLogger('test', 'silent'),
  );
  const { consoleUrl, folder } = platform;
  context = { stores: { database, redis }, redisUrl, consoleUrl, folder, onStart: endWithTests };
  alerts = await watchAlerts(redisUrl);
});

after(async () => {
  alerts[Symbol.dispose]();
  redis.disconnect();
  await closePostgresPool(context.stores.database);
  await platform[Symbol.asyncDispose]();
});

const alertsOf = (rule: string, devicePrefix: string) =>
  alerts.raised.filter((alert) => alert.rule === rule && alert.devices.some((id) => id.startsWith(devicePrefix)));

const raises = (rule: string, devicePrefix: string) =>
  eventually(() => assert.equal(alertsOf(rule, devicePrefix).length, 1));

async function storedValues(device: string, metric: string): Promise<(number | boolean)[]> {
  const { rows } = await context.stores.database.query<{ value: number | null; value_bool: boolean }>(
    `SELECT r.value, r.value_bool FROM all_readings r JOIN metrics m USING (device_id, metric_id)
     WHERE device_id = $1 AND m.name = $2 ORDER BY r.time`,
    [device, metric],
  );
  return rows.map((row) => row.value ?? row.value_bool);
}

async function triggeredDevices(prefix: string): Promise<Set<string>> {
  const text = JSON.stringify(await redis.xrange(redisKeys.triggers, '-', '+'));
  return new Set(text.match(new RegExp(`${prefix}\\d+`, 'g')));
}

const trust = async ({ id }: GatewaySite) => valueOf(await setGatewayTrust(context.stores, ADMIN, id, true));
const range = (from: number, to: number) => Array.from({ length: to - from }, (_, index) => from + index);

/** Replays the earthquake faster than real time, so that it ends now. Each network gets its own longitude. */
async function replayThroughGateway(id: string, isTrusted: boolean, lonShift: number): Promise<void> {
  const stations = (await readRecordedStations(dirname(findRecording('california/pleasant_hill_2019')))).slice(0, 6);
  const port = await findFreeUdpPort();
  await using site = await GatewaySite.open(context, id, ['--shake-port', `${port}`]);
  if (isTrusted) await trust(site);
  const shakes = await Promise.all(
    stations.map(async (station, index) => ({ ...station, sender: await ShakeSender.open(index, port) })),
  );
  const send = (frame: number, timeS: number) => {
    for (const { sender, counts } of shakes) sender.send(timeS, frameOf(counts, frame));
  };
  await site.adopt(
    shakes.map(({ sender: { sensor }, lat, lon }, index) => {
      return { sensor, device: `${id}-${index}`, model: 'RS4D', lat, lon: lon + lonShift };
    }),
    () => Promise.resolve(send(0, Date.now() / 1000)),
  );
  const startS = Math.floor(Date.now() / 1000) - EXCERPT_FRAMES / FRAMES_PER_S;
  const readingsPerFrame = stations.length * 3 * SAMPLES_PER_FRAME;
  for (let frame = 0; frame < EXCERPT_FRAMES; frame += 1) {
    send(frame, startS + frame / FRAMES_PER_S);
    if ((frame + 1) % FRAMES_PER_S === 0)
      await site.reaches('gateway_readings_sent_total', (frame + 1) * readingsPerFrame);
  }
  for (const { sender } of shakes) sender[Symbol.dispose]();
}

describe('gateways on one platform', { concurrency: true }, () => {
  test('a sensor that rtl_433 hears is discovered, adopted and alerts, until its gateway is revoked', async () => {
    const signal = '{36}b58fdef58{36}b58fdef58{36}b58fdef58';
    const { stdout } = await promisify(execFile)('rtl_433', ['-c', '0', '-R', '19', '-F', 'json', '-y', signal]);
    const event = stdout.split('\n').find((line) => line.includes('temperature_C')) ?? assert.fail(stdout);
    const { model, channel, id, temperature_C: celsius } = JSON.parse(event) as Record<string, number>;
    const sensor = `${model}-${channel}-${id}`;
    await using broker = await startMosquitto();
    await using site = await GatewaySite.open(context, 'garden', ['--mqtt', broker.url]);
    await site.adopt([{ sensor, device: 'greenhouse' }], () =>
      publish(broker.url, [[`rtl_433/${model}/${id}`, event]]),
    );
    const [heard] = (await site.details()).sensors;
    assert.equal(heard?.values.find(({ metric }) => metric === 'temperature')?.value, celsius);

    await publish(broker.url, [
      ['rtl_433/big/events', 'x'.repeat(270_000)],
      ['rtl_433/cut/events', '{"model":'],
      ['rtl_433/pi/events', event.replace(/("temperature_C" *: *)[-\d.]+/, '$131.5')],
    ]);
    await raises('warm', 'greenhouse');
    await eventually(async () => {
      const { topics, status } = await site.details();
      const outcome = (name: string) => topics.find(({ topic }) => topic === `rtl_433/${name}/events`);
      assert.match(outcome('big')?.dropped.join() ?? '', /larger than 256 KiB/);
      assert.match(outcome('cut')?.dropped.join() ?? '', /JSON/);
      assert.ok(
        outcome('pi')?.readings.some(({ value }) => value === 31.5),
        'the reading is not shown',
      );
      assert.deepEqual(status?.inputs, [{ kind: 'mqtt', address: broker.url, connected: true, error: null }]);
    });
    for (const file of ['gateway.json', 'devices.json']) {
      assert.equal((await stat(join(site.directory, file))).mode & 0o777, 0o600);
    }

    const second = await site.spawn(site.setupArgs);
    assert.equal((await second.exited).code, 1);
    assert.match(second.lastLines().join(), /another gateway is running in .*garden: stop it/);
    valueOf(await revokeGateway(context.stores, ADMIN, site.id));
    assert.equal((await site.running.exited).code, 3);
    assert.match(site.running.lastLines().join(), /garden was revoked.*new --token/);
  });

  test('a recorded earthquake raises the warning through a trusted gateway, and nothing through an untrusted one', async () => {
    await replayThroughGateway('untrusted', false, 60);
    await eventually(async () => assert.ok((await triggeredDevices('untrusted-')).size >= 4, 'too few triggers'));
    await replayThroughGateway('vouched', true, 0);
    await raises('earthquake', 'vouched-');
    assert.deepEqual(alertsOf('earthquake', 'untrusted-'), []);
  });

  test('public stations are offered, adopted and forwarded, and a restart needs no station service', async () => {
    const axes = (sensor: string) => ['E', 'N', 'Z'].map((axis) => sensor + axis);
    const listed = (sensor: string, changes = {}) =>
      axes(sensor).map((id) => ({ id, lat: -41.3, lon: 174.8, rateHz: 100, sensitivity: 1e6, ...changes }));
    await using fdsn = await new FdsnServer().start();
    fdsn.channels = [
      ...listed('NZ.GOOD..HN'),
      ...listed('NZ.GOOD.10.HN', { rateHz: 200 }),
      ...listed('NZ.MUTE..HN'),
      ...listed('NZ.FAR..HN', { lat: -36 }),
      ...listed('IU.OTHER..HN'),
      ...listed('NZ.RATE..HN', { rateHz: 50 }),
      ...listed('NZ.GAIN..HN'),
      ...listed('NZ.GAIN..HN', { sensitivity: 2e6 }),
    ];
    const streamed = ['NZ.GOOD', 'NZ.FAR', 'IU.OTHER', 'NZ.RATE', 'NZ.GAIN', 'NZ.BARE'].flatMap((id) =>
      axes(`${id}..HN`),
    );
    await using first = await SeedLinkServer.start(streamed, seisComP());
    await using second = await SeedLinkServer.start(axes('NZ.GOOD..HN'));
    const feeds = ['--seedlink', first.address, '--seedlink', second.address, '--fdsn', fdsn.url];
    await using site = await GatewaySite.open(context, 'feed', [
      ...feeds,
      '--stations',
      'nz.*,NZ.TYPO',
      '--near',
      '-41,175',
    ]);
    await eventually(() =>
      assert.match(site.running.lastLines(Infinity).join(), /no stream: NZ\.TYPO\. Check --stations/),
    );
    const offered = ['NZ.GAIN', 'NZ.GOOD', 'NZ.RATE'];
    const stations = async () => new Map((await site.details()).sensors.map((each) => [each.sensor, each]));
    await eventually(async () => assert.deepEqual([...(await stations()).keys()].sort(), offered));
    assert.equal(first.subscribed, 0);
    await site.adopt(
      offered.map((sensor) => ({ sensor })),
      () => Promise.resolve(),
    );
    const { rows } = await context.stores.database.query(
      `SELECT site, owner, report_interval_s, ST_Y(position::geometry) AS lat FROM devices WHERE id = 'NZ.GOOD'`,
    );
    assert.deepEqual(rows, [{ site: 'NZ.GOOD', owner: 'gateway:feed', report_interval_s: 20, lat: -41.3 }]);

    await site.kill9();
    first.disconnect();
    second.disconnect();
    fdsn.intercept = (_url, response) => Boolean(response.writeHead(503).end());
    await redis.hdel(redisKeys.gatewayReports, 'feed');
    await site.start();
    const firstStatus = await eventually(async () => (await site.details()).status ?? assert.fail('no status'));
    assert.deepEqual(
      [firstStatus.ingest_error, ...firstStatus.inputs.map((each) => each.connected)],
      [null, true, true],
    );
    await eventually(() => assert.deepEqual([first.subscribed, second.subscribed], [3, 1]));
    const startUs = (Math.floor(Date.now() / 1000) - 12) * 1e6;
    const recordOf = (channel: string, atS: number, count: number) =>
      makeRecords({ channel, startUs: startUs + atS * 1e6, rateHz: 100, counts: Array<number>(100).fill(count) })[0]
        ?.record ?? assert.fail();
    for (const channel of streamed) {
      for (const server of [first, second]) server.publish(recordOf(channel, 0, 2000));
      first.publish(recordOf(channel, 1, 2 ** 23 - 1));
    }
    // The flags for calibration and questionable timing, and the last sample's copy.
    for (const [at, byte] of [
      [36, 1],
      [38, 0x80],
      [75, 9],
    ] as const)
      first.publish(recordOf('NZ.GOOD..HNZ', 2, 1).fill(byte, at, at + 1));
    await eventually(async () => {
      const heard = await stations();
      const { station, dropped = [] } = heard.get('NZ.GOOD') ?? assert.fail();
      assert.deepEqual(dropped.map(({ code }) => code).sort(), ['bad_timing', 'calibration', 'malformed', 'repeat']);
      assert.equal(station?.timing_quality, 100);
      assert.ok((station.delay_s ?? 0) > 10, 'the delay is too short');
      assert.equal((await readStationDelays(redis)).get('NZ.GOOD'), station.delay_s);
      assert.match(heard.get('NZ.RATE')?.station?.suspended ?? '', /sends 100 Hz, but is listed with 50 Hz/);
      assert.match(heard.get('NZ.GAIN')?.station?.suspended ?? '', /has two descriptions/);
      const log = site.running.lastLines(Infinity).join('\n');
      assert.match(log, /Suspended NZ\.GAIN: .* has two descriptions[^]*Suspended NZ\.RATE: .* sends 100 Hz/);
      const values = await storedValues('NZ.GOOD', 'acc_z');
      assert.deepEqual([values.length, values[0], values[199]], [200, 0.002, 8.388607]);
      assert.deepEqual(await storedValues('NZ.GOOD', 'lower_bound'), [1]);
      assert.match((await site.details()).status?.notes.join() ?? '', /Cannot update the stations: .* 503/);
    });
    assert.equal(await site.metric('gateway_readings_received_total'), 601);

    second.disconnect();
    const recovery = new RegExp(`${second.address}: .*connected to the SeedLink server ${second.address}`);
    await eventually(() => assert.match(site.running.lastLines(Infinity).join(), recovery));
  });

  test('kill -9 and a broker restart during an outage lose no reading and store none twice', async () => {
    await using broker = await startMosquitto();
    const ingest = await standBefore(platform.ingestUrl);
    const api = await standBefore(platform.consoleUrl);
    const link = await standBefore(broker.url);
    await using _ingest = ingest.server;
    await using _api = api.server;
    await using _link = link.server;
    // The console's first address is dead, so enrolment and adoption have to use the second.
    const dead = await standBefore(platform.consoleUrl);
    await dead.server[Symbol.asyncDispose]();
    const urls = ['--ingest-url', ingest.url, '--url', `${dead.url},${api.url}`];
    const args = ['--mqtt', link.url, '--mappings', mappingsPath, ...urls];
    await using site = await GatewaySite.open(context, 'cellar', args);
    await site.adopt([{ sensor: 'well' }], () => publish(broker.url, [['site/well', { level: -1 }]]));
    const send = (payloads: readonly object[]) =>
      publish(
        broker.url,
        payloads.map((payload) => ['site/well', payload]),
      );
    const nowS = Math.floor(Date.now() / 1000);

    const messagesBefore = await site.metric('gateway_messages_total');
    ingest.server.cutOff = true;
    api.server.cutOff = true;
    await send(range(0, 300).map((depth) => ({ depth, time: nowS - 3 * 86_400 + depth * 800 })));
    await send([{ smoke: true, time: nowS - 3600 }, ...range(0, 50).map((level) => ({ level }))]);
    // If the broker limits the messages in flight, to 20 by default, these make room for the next five.
    await send(range(0, 20).map(() => ({})));
    await site.reaches('gateway_messages_total', messagesBefore + 371);
    // The gateway's acknowledgements no longer reach the broker, which will deliver these messages again.
    for (const socket of link.server.open) socket.pause();
    await send(range(50, 55).map((level) => ({ level })));
    await site.reaches('gateway_readings_received_total', 356);
    await site.kill9();
    link.server.drop();
    const queue = join(site.directory, 'queue');
    await appendFile(join(queue, (await readdir(queue)).sort().at(-1) ?? ''), '0badc0de {"device":"well","ser');
    await send(range(55, 100).map((level) => ({ level })));
    await broker.stop();
    await broker.restart();

    await site.start();
    await site.reaches('gateway_readings_received_total', 45);
    assert.ok((await site.metric('gateway_redeliveries_total')) >= 5, 'the broker repeated nothing');
    assert.equal(await site.metric('gateway_queue_damaged_entries_total'), 1);
    // The API stays unreachable: the saved keys are enough.
    ingest.server.cutOff = false;
    await raises('smoke', 'well');
    await broker.stop();
    await broker.restart();
    await send([{ level: 100 }]);
    await eventually(async () => {
      assert.deepEqual(await storedValues('well', 'level'), range(-1, 101));
      assert.deepEqual(await storedValues('well', 'depth'), range(0, 300));
      // The alarm and its restatement, which is repeated if it was queued before the outage was noticed.
      assert.match((await storedValues('well', 'smoke')).join(), /^true,true(,true)?$/);
    });
    await site.reaches('gateway_queue_readings', 0);
  });

  test('values from before the adoption are stored; an alarm reaches a later rule; a change during a restart is caught up', async () => {
    await using broker = await startMosquitto();
    await using site = await GatewaySite.open(context, 'school', ['--mqtt', broker.url]);
    const lastSeenMs = Date.now();
    const announce = (entity: string, rest: object) =>
      [
        `homeassistant/binary_sensor/boiler/${entity}/config`,
        { stat_t: `zigbee2mqtt/${entity}`, dev: { ids: 'boiler' }, ...rest },
      ] as const;
    await publish(broker.url, [
      announce('floor_wet', { dev_cla: 'moisture' }),
      announce('lid', {}),
      announce('motion', { val_tpl: '{{ value_json.v }}', origin: { name: 'Zigbee2MQTT' } }),
      ['zigbee2mqtt/motion', { v: 'ON', last_seen: lastSeenMs }],
      ['zigbee2mqtt/floor_wet', 'ON'],
      ['zigbee2mqtt/lid', 'OFF'],
    ]);
    await site.reaches('gateway_messages_total', 6);
    await site.adopt([{ sensor: 'boiler', fields: { floor_wet: ['water_leak', null] } }], () => Promise.resolve());
    assert.deepEqual((await site.details()).sensors[0]?.suggested_names, { floor_wet: 'water_leak' });
    await eventually(async () => {
      assert.deepEqual(await storedValues('boiler', 'water_leak'), [true]);
      assert.deepEqual(await storedValues('boiler', 'lid'), [false]);
    });

    const path = join(platform.folder, 'later-rules.json');
    await writeFile(
      path,
      JSON.stringify([...RULES, threshold('leak', 'water_leak', 0.5), threshold('lid', 'lid', 0.5)]),
    );
    await platform.register((registry) =>
      registry.applyRules([...readRules('deploy/rules/earthquake.json'), ...readRules(path)]),
    );
    await raises('leak', 'boiler');
    // The alert does not wait for the gateway, which repeats the value in case it is too old for a new rule.
    await eventually(async () => assert.deepEqual(await storedValues('boiler', 'water_leak'), [true, true]));
    assert.deepEqual(await storedValues('boiler', 'lid'), [false]);

    await site.running.stop(10_000);
    const sensor = await connectAsync(broker.url, { reconnectPeriod: 0 });
    await sensor.publishAsync('zigbee2mqtt/floor_wet', 'OFF', { retain: true });
    await sensor.publishAsync('zigbee2mqtt/lid', 'ON', { retain: true });
    // A timeout, which has the time of the state that it ends.
    await sensor.publishAsync('zigbee2mqtt/motion', JSON.stringify({ v: 'OFF', last_seen: lastSeenMs }), { qos: 1 });
    await sensor.endAsync();
    await site.start();
    await eventually(async () => assert.equal((await storedValues('boiler', 'motion')).at(-1), false));
    await raises('lid', 'boiler');
    await eventually(async () => assert.deepEqual(await storedValues('boiler', 'water_leak'), [true, true, false]));
  });

  test('an excursion that the broker kept while the gateway was stopped becomes a past alert', async () => {
    await using broker = await startMosquitto();
    await using site = await GatewaySite.open(context, 'dairy', ['--mqtt', broker.url]);
    const nowMs = Math.floor(Date.now() / 1000) * 1000;
    const minutesAgo = (minutes: number) => new Date(nowMs - minutes * 60_000);
    const send = (time: Date, values: object) => {
      const localTime = new Date(time.getTime() + 2 * 3_600_000).toISOString().slice(0, 19);
      return publish(broker.url, [['tele/milk/SENSOR', { Time: localTime, AM2301: values }]]);
    };
    await site.adopt([{ sensor: 'tasmota-milk' }], () => send(new Date(), { Humidity: 50 }));
    await site.running.stop(10_000);
    // The gateway stopped an hour ago.
    const path = join(site.directory, 'sensors.json');
    await writeFile(path, (await readFile(path, 'utf8')).replace(/(?<="promptAt":)[\d.]+/, `${nowMs / 1000 - 3600}`));

    await send(minutesAgo(50), { Temperature: 4 });
    await send(minutesAgo(40), { Temperature: 25 });
    await send(minutesAgo(30), { Temperature: 26 });
    await send(minutesAgo(20), { Temperature: 4 });
    await site.start();
    await eventually(async () => {
      const { rows } = await context.stores.database.query(
        `SELECT past, raised_at, ended_at FROM alerts WHERE subject LIKE '%tasmota-milk%'`,
      );
      assert.deepEqual(rows, [{ past: true, raised_at: minutesAgo(40), ended_at: minutesAgo(20) }]);
    });
    assert.deepEqual(alertsOf('warm', 'tasmota-milk'), []);
  });

  test('messages that waited in the broker raise alarms but no quorum; the same messages live do', async () => {
    await using broker = await startMosquitto();
    await using site = await GatewaySite.open(context, 'slope', ['--mqtt', broker.url, '--mappings', mappingsPath]);
    await trust(site);
    const sensors = range(0, 3).map((index) => ({ sensor: `pole-${index}`, lat: 46 + index / 1000, lon: 8 }));
    const send = (payload: object) =>
      publish(
        broker.url,
        sensors.map(({ sensor }) => [`site/${sensor}`, payload]),
      );
    await site.adopt(sensors, () => send({ tilt: 0 }));
    await send({ tilt: 1 });
    await site.reaches('gateway_readings_sent_total', 3);
    await site.running.stop(10_000);

    await send({ tilt: 9, smoke: true });
    await site.start(site.setupArgs);
    for (const { sensor } of sensors) await raises('smoke', sensor);
    // Held: each pole's tilt from before its adoption, and the one from the broker.
    assert.equal(await site.metric('gateway_queue_readings'), 6);
    assert.deepEqual(await triggeredDevices('pole-'), new Set());
    assert.deepEqual(alertsOf('landslide', 'pole-'), []);

    await site.reaches('gateway_broker_catching_up', 0);
    await send({ tilt: 10 });
    await raises('landslide', 'pole-');
  });
});

for (const restarts of [false, true]) {
  test(`deleted readings raise nothing and hide no later one${restarts ? ', across restarts' : ''}`, async () => {
    const id = restarts ? 'attic' : 'pantry';
    const tested = `${id}-tested`;
    const wet = `${id}-wet`;
    const retested = `${id}-retested`;
    const { stores } = context;
    const deviceStores = { ...stores, contacts: new PresenceReader(redis) };
    const path = join(platform.folder, `${id}.json`);
    await writeFile(
      path,
      JSON.stringify([{ topic: 'site/+', fields: { pipe: ['pipe', 'Cel'], leak: ['leak', null] } }]),
    );
    await using broker = await startMosquitto();
    await using site = await GatewaySite.open(context, id, ['--mqtt', broker.url, '--mappings', path]);
    const send = (sensor: string, payload: object) => publish(broker.url, [[`site/${sensor}`, payload]]);
    const stored = (device: string, metric: string, values: readonly unknown[]) =>
      eventually(async () => assert.deepEqual(await storedValues(device, metric), values));
    const telltale = async (...args: string[]) => {
      const run = await runTelltale(args, platform.settingsOf('api'));
      assert.equal(run.code, 0, run.stderr);
      return run;
    };
    const restart = async () => {
      if (!restarts) return;
      await Promise.all([platform.kill9('worker'), site.running.stop(10_000)]);
      await Promise.all([platform.start('worker'), site.start()]);
    };
    const currentOf = async (device: string) => {
      const latest = valueOf(await listLatestReadings(deviceStores, ADMIN, { device: [device], limit: 10 }));
      return latest.items.map(({ metric, value }) => `${metric} ${String(value)}`);
    };
    await telltale('sites', 'add', id);
    const sensors = [tested, wet, retested].map((sensor) => ({ sensor, site: id }));
    await site.adopt(sensors, async () => {
      await send(tested, { pipe: 21 });
      await send(wet, { leak: true });
      await send(retested, { leak: false });
    });
    await send(tested, { pipe: 97, leak: true });
    await stored(tested, 'leak', [true]);
    const now = new Date().toISOString();
    const from = new Date(Date.now() - 60_000).toISOString();
    await telltale('voids', 'add', tested, 'pipe', '--from', from, '--to', now, '--reason', 'Test');
    await telltale('metrics', 'delete', tested, 'leak', '--reason', 'Test');
    await restart();

    await telltale('limits', 'set', 'pipe', '--site', id, '--above', '30');
    await telltale('limits', 'set', 'leak', '--site', id, '--state', 'on');
    // The gateway restates all its alarms at once.
    await eventually(async () => assert.ok((await storedValues(wet, 'leak')).length > 1, 'not restated'));
    const alerted = () => alerts.raised.flatMap(({ devices }) => devices).filter((each) => each.startsWith(id));
    assert.deepEqual(alerted(), [wet]);
    assert.deepEqual(await storedValues(tested, 'leak'), [true]);
    assert.deepEqual(await currentOf(tested), []);

    valueOf(
      await addVoid(stores, ADMIN, retested, { metric: 'leak', from, to: '2099-01-01T00:00:00Z', reason: 'Test' }),
    );
    await send(retested, { leak: true });
    await eventually(() => assert.deepEqual(alerted(), [wet, retested]));
    await restart();
    await eventually(async () => assert.deepEqual(await currentOf(retested), ['leak true']));
  });
}
