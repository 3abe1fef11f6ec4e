import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { gatewaySyncReplySchema, type FieldMapping, type GatewayStatus } from '../../../contracts/protocol/gateway.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { adoptSensor } from '../../../control/fleet/gateways/adopt-sensor.ts';
import { revokeGateway, setGatewayTrust } from '../../../control/fleet/gateways/change-gateways.ts';
import { toHealthResponse } from '../../../control/system/health/present.ts';
import { buildHealthReport } from '../../../control/system/health/report.ts';
import { HealthSnapshotReader } from '../../../control/system/health/snapshot.ts';
import { RULE_TEMPLATES } from '../../../core/detection/rules/rule-templates.ts';
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { Registry } from '../../../testbed/registry/registry.ts';
import { GatewayClient, HEALTHY_STATUS, heardSensor } from '../../support/gateway-client.ts';
import { ObservedRegion, PLACES } from '../../support/observed-region.ts';
import { openApi, type RunningApi } from '../../support/running-api.ts';
import { SHARD_COUNT } from '../../support/worker-stores.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { adoptSensorSchema } from '../../../contracts/operations/gateways.ts';

let api: RunningApi;
let region: ObservedRegion;
let gateway: GatewayClient;

before(async () => {
  api = await openApi();
  await api.stores.redis.set(redisKeys.shardCount, SHARD_COUNT);
  const { rules = [] } = RULE_TEMPLATES.find(({ id }) => id === 'earthquake-dense') ?? {};
  region = await ObservedRegion.open(
    api.stores,
    rules.map((rule) => ruleSchema.parse({ version: 1, ...rule })),
  );
  const readings = [numberReading('x', Date.now() * 1000, 1)];
  await region.send(...['north-1', 'south-1', 'nowhere-1'].map((device) => ({ device, readings })));
  gateway = await GatewayClient.enrol(api, 'school');
  const sensors = Array.from({ length: 10 }, (_, index) => heardSensor(`shake-${index}`));
  await gateway.announce(...sensors);
  for (const [index, { sensor }] of sensors.entries()) {
    const { lat, lon } = index < 8 ? PLACES.north : PLACES.south;
    valueOf(await adoptSensor(api.stores, ADMIN, 'school', { sensor, lat: lat + index / 100, lon }));
  }
});
after(async () => await api[Symbol.asyncDispose]());

/** Findings about sensors. No worker runs here, so the platform's own findings are left out. */
async function findings(zones: readonly string[] | null = null): Promise<readonly string[]> {
  await region.project();
  const read = await new HealthSnapshotReader(api.stores).read();
  const snapshot = { ...read, platform: [], states: read.lastStates };
  const report = await buildHealthReport(api.stores, snapshot, { role: 'admin', zones });
  return toHealthResponse(report, 'en')
    .findings.filter(({ code }) => code !== 'no-channel' && code !== 'backup-unscheduled')
    .map(({ level, title, cause }) => `${level}: ${title}: ${cause}`);
}

async function lastSyncedLongAgo(): Promise<void> {
  const report = JSON.stringify({ at_ms: Date.now() - 60_000, status: HEALTHY_STATUS });
  await api.stores.redis.hset(redisKeys.gatewayReports, 'school', report);
}

test('the health status explains that an untrusted gateway is one vote', async () => {
  assert.match(
    (await findings()).join('\n'),
    /10 devices share one untrusted gateway \(school\): 1 vote of the 4 needed/,
  );
});

test('a device in maintenance is one piece of information, whatever rules watch it', async () => {
  await region.project();
  const read = await new HealthSnapshotReader(api.stores).read();
  const rules = ['a', 'b'].map((id) => thresholdRule({ id, scope: { metrics: ['x'], devices: ['north-1'] } }));
  const model = new RuleCoverageAnalyser({ ...read.model.registry, rules });
  const states = { ...(read.lastStates ?? assert.fail()), isInMaintenance: (id: string) => id === 'north-1' };
  const report = await buildHealthReport(api.stores, { ...read, model, states, lastStates: states }, ADMIN);
  assert.deepEqual(
    toHealthResponse(report, 'en')
      .findings.filter(({ cause }) => cause.includes('north-1'))
      .map(({ level, title }) => `${level}: ${title}`),
    ['info: 1 device in maintenance'],
  );
});

test('an offline gateway is one problem, which names its sensors and the rules that depend on them', async () => {
  valueOf(await setGatewayTrust(api.stores, ADMIN, 'school', true));
  await gateway.sync();
  // Only a sensor that has sent something can be offline: here one in each zone.
  await api.stores.database.query(
    `INSERT INTO metrics (device_id, metric_id, name, unit) VALUES ('shake-7', 1, 'x', 'm/s2'), ('shake-9', 1, 'x', 'm/s2')`,
  );
  assert.equal((await findings()).filter((text) => text.includes('offline')).length, 3, 'two zones and the quorum');
  await lastSyncedLongAgo();
  assert.deepEqual(await findings(), [
    'problem: gateway school is offline: nothing comes from its 10 sensors; rules that cannot fire: "Earthquake"',
  ]);
});

test("a zone-limited user learns only of the gateway's sensors in their zones", async () => {
  await lastSyncedLongAgo();
  assert.match((await findings(['south'])).join('\n'), /gateway school is offline: nothing comes from its 2 sensors/);
  assert.doesNotMatch((await findings(['elsewhere'])).join('\n'), /school/);
});

test('a lost broker, an unreachable ingest and a filling queue are reported', async () => {
  const { queue } = HEALTHY_STATUS;
  const cases: readonly (readonly [Partial<GatewayStatus>, RegExp])[] = [
    [
      { inputs: [{ kind: 'mqtt', address: 'mqtt://hub', connected: false, error: null }] },
      /disconnected from mqtt:..hub/,
    ],
    [
      { inputs: [{ kind: 'mqtt', address: 'mqtt://hub', connected: true, error: 'tele/#', refused: true }] },
      /problem: gateway school does not hear all its sensors: mqtt:..hub refuses subscriptions/,
    ],
    [{ ingest_error: 'ECONNREFUSED' }, /cannot deliver readings: .* 10 sensors, and reports: ECONNREFUSED/],
    [{ queue: { ...queue, bytes: 0.9 * queue.max_bytes } }, /warning: .* nearly full: 90%/],
    [{ queue: { ...queue, dropped: 7, last_dropped_at: Date.now() / 1000 } }, /problem: .* 7 readings discarded/],
  ];
  for (const [status, expected] of cases) {
    await gateway.sync({ status: { ...HEALTHY_STATUS, ...status } });
    assert.match((await findings()).join('\n'), expected);
    assert.doesNotMatch((await findings(['south'])).join('\n'), /gateway/);
  }
});

test('a lost feed is one problem, which says that earthquakes cannot be detected', async () => {
  const station = { lat: 0, lon: 0, delay_s: null, timing_quality: null, stalled: [], suspended: null };
  const sensors = Array.from({ length: 10 }, (_, index) => heardSensor(`shake-${index}`, { station }));
  const inputs = [{ kind: 'seedlink', address: 'centre:18000', connected: false, error: 'refused' }];
  await gateway.sync({ status: { ...HEALTHY_STATUS, inputs }, inventory: { sensors, topics: [] } });
  assert.deepEqual(await findings(), [
    'problem: earthquakes cannot be detected now: gateway school gets no data from a feed: the data centre at centre:18000 does not answer as expected (refused); nothing comes from 10 stations; rules that cannot fire: "Earthquake"',
  ]);
});

test('an offline gateway names every rule that it stops, also those whose sensors are not overdue yet', async (t) => {
  const alarms = ['co2', 'door', 'freezer', 'leak', 'smoke', 'window'];
  const scope = { metrics: ['alarm'], devices: ['shake-0'] };
  await new Registry(api.stores.database).applyRules(
    alarms.map((id) => thresholdRule({ id, headline: id.toUpperCase(), scope, status: 'Actual' })),
  );
  await region.project();
  await region.send({ device: 'shake-0', readings: [numberReading('alarm', Date.now() * 1000, 0)] });
  await gateway.sync();
  assert.doesNotMatch((await findings()).join('\n'), /smoke/i);

  // After its first report, a sensor is not overdue for an hour.
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() + 120_000 });
  assert.deepEqual(await findings(), [
    'problem: gateway school is offline: nothing comes from its 10 sensors; rules that cannot fire: "CO2", "DOOR", "Earthquake", "FREEZER", "LEAK", "SMOKE", "WINDOW"',
  ]);
});

test("a misread sensor is a warning with a command, and only a merged sensor's name can be adopted unheard", async () => {
  const about = { device: 'shake-1', metric: 'moisture' };
  await gateway.sync({
    misreadings: [
      { ...about, kind: 'name', detail: 'water_leak', fields: { "it's/value": ['water_leak', null], t: ['t', 'Cel'] } },
      { ...about, kind: 'unit', detail: '%' },
      { ...about, kind: 'sensor', detail: 'Freezer' },
    ],
  });
  const snapshot = await new HealthSnapshotReader(api.stores).read();
  const report = await buildHealthReport(api.stores, { ...snapshot, states: snapshot.lastStates }, ADMIN);
  assert.deepEqual(
    toHealthResponse(report, 'en').findings.flatMap(({ fix }) => /run: (telltale .*)/.exec(fix)?.[1] ?? []),
    [
      String.raw`telltale gateways adopt school shake-1 --field 'it'\''s/value=water_leak' --field 't=t:Cel'`,
      "telltale devices correct-unit shake-1 moisture '%'",
      'telltale gateways adopt school Freezer',
    ],
  );
  assert.doesNotMatch((await findings(['north'])).join('\n'), /moisture/);
  assert.equal(refusalOf(await adoptSensor(api.stores, ADMIN, 'school', { sensor: 'Fridge' })).code, 'not-found');
  valueOf(await adoptSensor(api.stores, ADMIN, 'school', { sensor: 'Freezer' }));
});

test('a gateway learns the stored metrics, and a rename names the rules on the old name', async () => {
  const { adopted = [] } = gatewaySyncReplySchema.omit({ ingest_url: true }).parse((await gateway.sync()).body);
  assert.deepEqual(adopted.find(({ device }) => device === 'shake-0')?.metrics, { alarm: 'm/s2' });
  const rename = async (sensor: string) =>
    valueOf(await adoptSensor(api.stores, ADMIN, 'school', { sensor, fields: { alarm: ['siren', null] } })).result;
  assert.match((await rename('shake-0')).warnings?.join() ?? '', /^alarm is now siren.* from shake-0: co2, door,/);
  assert.deepEqual([await rename('shake-0'), await rename('shake-1')], [{ device: 'shake-0' }, { device: 'shake-1' }]);
});

test('a new mapping names the entries and units that it removes', async () => {
  const map = async (fields: FieldMapping) =>
    valueOf(await adoptSensor(api.stores, ADMIN, 'school', { sensor: 'shake-2', fields })).result.warnings;
  assert.equal(await map({ t: ['temperature', 'degF'], v: ['vcc', 'V'], d: ['door', null] }), undefined);
  const [entry, unit, ...others] = (await map({ v: ['supply', null], d: ['door', null] })) ?? [];
  assert.match(entry ?? '', /^the mapping of t to temperature \(degF\) was removed: .* --field '?t=temperature:degF/);
  assert.match(unit ?? '', /^the unit V of v was removed: .* --field '?v=supply:V/);
  assert.deepEqual(others, []);
});

test('a device of a revoked gateway that is only enabled again is a problem', async () => {
  valueOf(await revokeGateway(api.stores, ADMIN, 'school'));
  assert.doesNotMatch((await findings()).join('\n'), /gateway school/);
  await new Registry(api.stores.database).enableDevice('shake-0');
  assert.match(
    (await findings()).join('\n'),
    /problem: 1 sensor of the revoked gateway school cannot send: no gateway signs for shake-0/,
  );
});

test("a station's id, which its gateway supplies, moves no device into or out of a site", async () => {
  for (const site of [
    { id: 'lab', name: 'NC.A' },
    { id: 'depot', name: 'Depot' },
  ])
    valueOf(await saveSite(api.stores, ADMIN, site));
  const feed = await GatewayClient.enrol(api, 'stations');
  const station = { lat: 38, lon: -122, delay_s: null, timing_quality: null, stalled: [], suspended: null };
  await feed.announce(...['NC.A', 'NC.B'].map((sensor) => heardSensor(sensor, { source: 'seedlink', station })));
  const adopt = (input: object) => adoptSensor(api.stores, ADMIN, 'stations', adoptSensorSchema.parse(input));
  assert.equal(refusalOf(await adopt({ sensor: 'NC.A' })).errors?.[0]?.pointer, '/site');
  valueOf(await adopt({ sensor: 'NC.A', site: 'Depot' }));
  valueOf(await adopt({ sensor: 'NC.B', device: 'NC.A', resume: true }));
  const { rows } = await api.stores.database.query(`SELECT site FROM devices WHERE id = 'NC.A'`);
  assert.deepEqual(rows, [{ site: 'Depot' }]);
});
