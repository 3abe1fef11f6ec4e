import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { z } from 'zod';
import { parseServerMessage } from '../../../clients/js/src/messages.ts';
import { request } from '../../../console/api/request.ts';
import { streetMapApi } from '../../../contracts/api/endpoints/street-map.ts';
import { streetMapSchema } from '../../../contracts/api/street-map.ts';
import { notificationRouteSchema } from '../../../contracts/operations/routes.ts';
import { parseAdmittedPack, serialiseAdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { parseDemoStatus } from '../../../contracts/redis/demo.ts';
import { parseIngestCounts, parseLastSeenByDevice } from '../../../contracts/redis/ingest-counts.ts';
import { parseProbeRecord } from '../../../contracts/redis/probe-record.ts';
import { parseMaintenanceRecord, parsePlaceRecord, parseRuleRecord } from '../../../contracts/redis/registry.ts';
import { parseDeviceRejections } from '../../../contracts/redis/rejection.ts';
import { parseSensorStates } from '../../../contracts/redis/sensor-health.ts';
import { parseRules } from '../../../control/alerting/rules/parse-rules.ts';
import { fromChannelColumns } from '../../../control/notifications/channels/configuration.ts';
import { parseRouteRow, type RouteRow } from '../../../control/notifications/routes/stored-route.ts';
import { ignoringUnknownFields, keepingUnknownFields } from '../../../core/unknown-fields.ts';
import { parseFleet } from '../../../firmware-sim/fleet/fleet-device.ts';
import { loadLocalRuntimeInfo } from '../../../platform/config/run-file.ts';
import { mergeSettings } from '../../../services/gateway/settings.ts';
import { loadSetup } from '../../../services/gateway/setup.ts';
import { generateApiKey } from '../../../control/fleet/credentials/write-api-keys.ts';
import { chunkPack, evenTimes, noise } from '../../../testbed/readings/waveforms.ts';
import { shippedRules } from '../../support/shipped-rules.ts';
import { withUnknownFields } from '../../support/unknown-fields.ts';

// The records of stored-records.test.ts and checkpoints.test.ts get the same check there.

const schedule = { time_zone: 'UTC', windows: [{ days: ['mon'], from: '08:00', to: '17:00' }] };
const common = { id: 'a', version: 1, severity: 'Minor', headline: 'A', schedule, cap: {} };
const limits = { scope: { metrics: ['x'] }, when: 'above', limit: 8, clear_limit: 7 };
const RULES: readonly object[] = [
  ...Object.values(shippedRules()),
  {
    kind: 'threshold',
    ...common,
    ...limits,
    or_below: { limit: 2, clear_limit: 3 },
    levels: [{ severity: 'Severe', limit: 10, clear_limit: 9 }],
    flapping: { raises: 2, within_s: 60 },
    mutes: [{ until: '2030-01-01T00:00:00Z' }],
  },
  { kind: 'rate', ...common, ...limits, over_s: 60 },
  { kind: 'absence', ...common, scope: limits.scope, absent_s: 60 },
  { kind: 'geofence', ...common, scope: {}, zone: 'port', when: 'inside' },
];
const ROUTE = {
  channels: ['mail'],
  to: { roles: ['admin'] },
  schedule,
  storm: { after: 5, within_s: 60 },
  escalation: [{ after_s: 60, to: { people: ['ana'] } }],
};
const STREET_MAP = { kind: 'raster', url: 'https://tiles.example.org/{z}/{x}/{y}.png', attribution: 'Us' };
const MAPPINGS = [{ topic: 'cellar/#', device: 'cellar' }];
const position = { lat: 1, lon: 2 };
const coordinate = 'c'.repeat(43);
const key = { id: '1', private_key: { kty: 'EC', crv: 'P-256', x: coordinate, y: coordinate, d: coordinate } };
const device = { id: 'sim-1', site: 's', owner: 'o', ...position, key, nonce_reserved: 0 };
const chunked = chunkPack({ device: 'dev-1', metrics: { x: noise }, timesUs: evenTimes(1e15, 10) });

const readRoute = (json: string) => parseRouteRow(JSON.parse(json) as RouteRow).route;
const readChannel = (json: string) => fromChannelColumns(JSON.parse(json) as Parameters<typeof fromChannelColumns>[0]);

const FORMATS: readonly (readonly [name: string, read: (json: string) => unknown, record: object])[] = [
  ...RULES.map((rule) => ['rule', parseRuleRecord, rule] as const),
  ['route', readRoute, { definition: ROUTE, all_clear: true }],
  [
    'route with tags',
    readRoute,
    { definition: { ...ROUTE, rules: ['(device tags need a newer release)'] }, tag_filter: { tags: ['cold'] } },
  ],
  [
    'webhook',
    readChannel,
    {
      kind: 'webhook',
      settings: { preset: 'ntfy' },
      secrets: { url: 'https://example.org', token: null, secrets: [{ secret: 'whsec_a', until_ms: null }] },
    },
  ],
  [
    'provider channel',
    readChannel,
    {
      kind: 'webhook',
      settings: { extended: { kind: 'pagerduty' } },
      secrets: { extended: { routing_key: 'k'.repeat(32) } },
    },
  ],
  ['chunks', (json) => parseAdmittedPack(json)?.chunks, JSON.parse(serialiseAdmittedPack(chunked)) as object],
  ['place', parsePlaceRecord, { id: 'a', name: 'A', rank: 1, position, zones: [] }],
  ['maintenance', parseMaintenanceRecord, { from_ms: 1, until_ms: 2 }],
  ['demo status', parseDemoStatus, { devices: 1, first_quake_ms: 1, quake_every_ms: 1 }],
  ['rejections', parseDeviceRejections, [{ code: 'replay-detected', detail: '', at_ms: 1, since_ms: 1, count: 1 }]],
  [
    'probe',
    parseProbeRecord,
    { checked_ms: 1, links: [{ link: 'worker', passed_ms: 1, failure: null }], write_failure: null, stream_only: true },
  ],
  [
    'sensor health',
    (json) => parseSensorStates({ a: json }).get('a'),
    { atUs: 1, cadence: { lastUs: 1, gapsUs: [] }, clockMs: [], skipped: [], problems: [] },
  ],
  ['fleet file', parseFleet, { version: 1, devices: [{ ...device, api_key: generateApiKey().text }] }],
];

test('stored formats read the same with unknown fields at every level', () => {
  for (const [name, read, record] of FORMATS) {
    const expected = read(JSON.stringify(record));
    assert.notEqual(expected, undefined, name);
    assert.deepEqual(read(JSON.stringify(withUnknownFields(record))), expected, name);
  }
  assert.equal(parseLastSeenByDevice({ a: '[1,2,null,3,4,"later"]' }).get('a')?.readings, 4);
  assert.equal(parseIngestCounts({ '900|': '[3,4,"later"]' }).get('900|')?.readings, 4);
});

test('state files may have unknown fields, but a file of mappings from the user may not', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'telltale-unknown-'));
  t.after(() => rm(folder, { recursive: true }));
  const write = (name: string, value: object) =>
    writeFile(join(folder, name), JSON.stringify(withUnknownFields(value)));
  const url = 'http://127.0.0.1:1';
  const run = { pid: 1, ingest_url: url, alerts_url: url, database_url: url, redis_url: url };
  await write('run.json', run);
  assert.deepEqual(await loadLocalRuntimeInfo(folder), run);

  const enrolment = { tokenHash: 'h', secret: 's', gateway: 'hall', ingestUrl: url };
  await write('gateway.json', { version: 1, clientId: 'c', settings: { url, mappings: MAPPINGS }, enrolment });
  assert.deepEqual((await loadSetup(folder, {}, {})).settings.mappings, MAPPINGS);
  await write('mappings.json', MAPPINGS);
  assert.throws(() => mergeSettings({ url }, { mappings: join(folder, 'mappings.json') }, {}), /later/);
});

test('the console and the JavaScript client accept replies with unknown fields', async (t) => {
  t.mock.method(globalThis, 'fetch', () =>
    Promise.resolve(Response.json(withUnknownFields({ street_map: STREET_MAP }))),
  );
  const { data } = await request(streetMapApi.get, {});
  assert.deepEqual(data, { street_map: streetMapSchema.parse(STREET_MAP) });
  const message = withUnknownFields({ type: 'alert', epoch: 'e', cursor: '1-0', evidence: { readings: [{}] } });
  assert.deepEqual(parseServerMessage(JSON.stringify(message)), message);
});

test('user input with an unknown field is still refused, at the top and further down', () => {
  for (const maps of [[], ['']]) {
    for (const rule of RULES) {
      assert.ok(parseRules(rule).ok);
      assert.equal(parseRules(withUnknownFields(rule, maps)).ok, false);
    }
    assert.equal(notificationRouteSchema.safeParse(withUnknownFields(ROUTE, maps)).success, false);
  }
  assert.equal(streetMapSchema.safeParse(withUnknownFields(STREET_MAP)).success, false);
});

test('a derived reader reaches into every container, and keeps the checks and defaults', () => {
  const leaf = z.strictObject({ n: z.int() }).refine(({ n }) => n > 0);
  const strict = z.strictObject({
    map: z.record(z.string(), leaf.nullable()),
    tuple: z.tuple([leaf], leaf).readonly(),
    union: z.union([z.string(), z.lazy(() => leaf)]),
    piped: leaf.transform((each) => each),
    list: z.array(leaf).default([]),
  });
  const value = { map: { a: { n: 1 } }, tuple: [{ n: 1 }, { n: 2 }], union: { n: 1 }, piped: { n: 1 } };
  const later = withUnknownFields(value, ['map']);
  const reader = ignoringUnknownFields(strict);
  assert.deepEqual(reader.parse(later), { ...value, list: [] });
  assert.deepEqual(keepingUnknownFields(strict).parse(later), { ...later, list: [] });
  assert.notEqual(reader.parse(later).list, reader.parse(later).list);
  assert.equal(reader.safeParse({ ...later, piped: { n: 0 } }).success, false);
  assert.equal(strict.safeParse(later).success, false);
});
