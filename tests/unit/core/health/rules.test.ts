import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notificationRouteSchema } from '../../../../contracts/operations/routes.ts';
import { toNotificationRoutingState } from '../../../../control/system/health/read-routing.ts';
import { serialiseRouteDefinition } from '../../../../control/notifications/routes/stored-route.ts';
import { namedMetricsOf } from '../../../../core/detection/rules/rule-metrics.ts';
import { RULE_TEMPLATES } from '../../../../core/detection/rules/rule-templates.ts';
import { ruleSchema, type Rule } from '../../../../core/detection/rules/rule.ts';
import { DeliverabilityChecker } from '../../../../core/health/delivery.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates } from '../../../../core/health/device-states.ts';
import type { Finding, FleetDevice } from '../../../../core/health/finding.ts';
import { findZonesWithOfflineDevices } from '../../../../core/health/offline-zones.ts';
import { RuleCoverageAnalyser } from '../../../../core/health/rule-coverage-analyser.ts';

const rulesOf = (template: string): Rule[] =>
  (RULE_TEMPLATES.find(({ id }) => id === template)?.rules ?? []).map((rule) =>
    ruleSchema.parse({ ...rule, version: 1 }),
  );

const square = (lon: number) => ({
  name: '',
  area: {
    type: 'MultiPolygon',
    coordinates: [
      [
        [
          [lon, -1],
          [lon + 1, -1],
          [lon + 1, 1],
          [lon, 1],
          [lon, -1],
        ],
      ],
    ],
  },
});

/** Ten sensors 2 km apart, a zone without sensors 100 km away, and one on another continent. */
function townWith(rules: readonly Rule[]): RuleCoverageAnalyser {
  const names = RULE_TEMPLATES.flatMap(({ id }) => rulesOf(id)).flatMap(namedMetricsOf);
  const metrics = new Map(names.map((name) => [name, null]));
  const devices = Array.from({ length: 10 }, (_, index): FleetDevice => ({
    id: String(index),
    site: null,
    owner: null,
    zones: [],
    tags: [],
    status: 'Actual',
    metrics,
    position: { lat: 0, lon: 0.018 * index },
  }));
  return new RuleCoverageAnalyser({
    rules,
    unreadableRules: [],
    devices,
    zones: new Map([
      ['near', square(1)],
      ['far', square(60)],
    ]),
  });
}

const STATES: DeviceStates = {
  connection: () => 'online',
  lastSeenMs: () => 0,
  clockOffsetMs: () => 100,
  isClockCorrected: () => false,
  isFaulty: () => false,
  isInMaintenance: () => false,
  isQuarantined: () => false,
  skipped: new Map(),
  overdue: new Map(),
  switches: new Map(),
  lowBatteries: new Set<string>(),
  reportIntervalS: () => undefined,
  readingsPerReport: () => 1,
};

function codesOf(changes: Partial<DeviceStates>): string[] {
  const model = townWith(rulesOf('earthquake-dense'));
  const states = { ...STATES, ...changes };
  return model.alerting.flatMap((rule) => model.check(rule, states, 0)).map(({ code, level }) => `${code} ${level}`);
}

test("a limit for one of the demo's sensors, or one that still waits for real devices, is not reported", () => {
  const limit = {
    kind: 'threshold',
    version: 1,
    headline: 'Warm',
    severity: 'Minor',
    when: 'above',
    limit: 8,
    clear_limit: 7,
  };
  const metrics = new Map([['level', null]]);
  const simulated = {
    site: null,
    owner: null,
    zones: [],
    tags: [],
    status: 'Exercise',
    metrics,
    position: null,
  } as const;
  const ids = ['demo-52-tank', 'mine'];
  const rules = [
    { id: 'all', limit_for: 'all', scope: { metrics: ['level'] } },
    ...ids.map((id) => ({ id, limit_for: 'device', scope: { metrics: ['level'], devices: [id] } })),
  ].map((rule) => ruleSchema.parse({ ...limit, ...rule }));
  const devices = [...ids, 'demo-54-office'].map((id) => ({ id, ...simulated }));
  const model = new RuleCoverageAnalyser({ rules, unreadableRules: [], devices, zones: new Map() });
  assert.deepEqual(model.possibleSwitches, ['demo-52-tank']);
  const found = model.alerting.flatMap((rule) => model.check(rule, STATES, 0).map(({ code }) => `${rule.id} ${code}`));
  assert.deepEqual(found, ['mine only-simulated']);
});

function findUndelivered(rules: readonly Rule[], route: object, minIntensity: number | null = null): Finding[] {
  const definition: unknown = JSON.parse(
    serialiseRouteDefinition(notificationRouteSchema.parse({ channels: ['hook'], ...route })),
  );
  const hook = { id: 'hook', kind: 'webhook', name: '', version: 1, disabled: false, zones: null, settings: {} };
  const routing = toNotificationRoutingState({
    routes: [
      {
        id: 'route',
        definition,
        all_clear: true,
        min_intensity: minIntensity,
        reach: null,
        disabled: false,
        version: 1,
      },
    ],
    channels: [{ ...hook, failing_since: null, failure: null }],
    accounts: [],
    stoppedMails: [],
  });
  const [model, check] = [townWith(rules), new DeliverabilityChecker(routing, 0)];
  assert.ok(model.alerting.every((rule) => model.placesOf(rule).length > 0));
  return model.alerting.flatMap((rule) => check.checkRule(rule, model.placesOf(rule)) ?? []);
}

const undelivered = (rules: readonly Rule[], route: object): string[] =>
  findUndelivered(rules, route).map(({ code }) => code);

test('clocks are judged by their differences, and unmeasured ones are unknown', () => {
  assert.deepEqual(codesOf({}), []);
  assert.deepEqual(codesOf({ clockOffsetMs: () => 5000 }), []);
  assert.deepEqual(codesOf({ clockOffsetMs: (device) => (device === '0' ? 5000 : 0) }), ['voter-clocks warning']);
  const aheadS = [0, 1.5, 2, 3, 4.5, 5, 6, 7.5, 8, 9];
  assert.deepEqual(codesOf({ clockOffsetMs: (device) => -1000 * (aheadS[Number(device)] ?? 0) }), [
    'voter-clocks problem',
  ]);
  assert.deepEqual(codesOf({ clockOffsetMs: () => undefined }), ['clocks-unknown unknown']);
});

test('a clock warning states the tolerance of the device page, and that triggers are corrected', () => {
  const model = townWith(
    rulesOf('earthquake').map((rule) => (rule.kind === 'quorum' ? { ...rule, adaptive: false } : rule)),
  );
  const isFirst = (device: string): boolean => device === '0';
  const clockOffsetMs = (device: string): number => (isFirst(device) ? 6000 : 0);
  const states = { ...STATES, clockOffsetMs, isClockCorrected: isFirst };
  const causes = model.alerting
    .flatMap((rule) => model.check(rule, states, 0))
    .map((each) => describeFinding(each).cause);
  assert.match(causes.join(), /more than the 1\.25 s .*the triggers of 1 of them are being corrected/);
});

test('quarantined and late sensors have no vote', () => {
  assert.deepEqual(codesOf({ isInMaintenance: (device) => Number(device) > 1 }), ['voters-in-maintenance problem']);
  assert.deepEqual(codesOf({ isQuarantined: (_, device) => Number(device) > 1 }), ['voters-quarantined problem']);
  assert.deepEqual(codesOf({ connection: (device) => (Number(device) > 1 ? 'late' : 'online') }), [
    'voters-offline problem',
  ]);
});

test('a faulty station is a warning while the others reach the quorum, unless it is in maintenance', () => {
  const isFirst = (device: string): boolean => device === '0';
  assert.deepEqual(codesOf({ isFaulty: isFirst }), ['voters-faulty warning']);
  assert.deepEqual(codesOf({ isFaulty: isFirst, isInMaintenance: isFirst }), []);
  assert.deepEqual(codesOf({ isFaulty: (device) => Number(device) > 1 }), ['voters-faulty problem']);
});

test('a route for a zone without sensors counts if an earthquake in the network would shake it', () => {
  assert.deepEqual(undelivered(rulesOf('earthquake-dense'), { zones: ['near'] }), []);
  assert.deepEqual(undelivered(rulesOf('earthquake-dense'), { zones: ['far'] }), ['no-route']);
});

test('a min_intensity that no assumed shaking reaches is named', () => {
  const fixes = (minimum: number): string =>
    findUndelivered(rulesOf('earthquake'), {}, minimum)
      .map((each) => describeFinding(each).fix)
      .join();
  assert.equal(fixes(8), '');
  assert.match(fixes(9), /min_intensity 9 to 8, the strongest shaking that this check assumes/);
});

test("the console's default route, from Moderate up, matches every template", () => {
  for (const { id } of RULE_TEMPLATES) assert.deepEqual(undelivered(rulesOf(id), { min_severity: 'Moderate' }), [], id);
});

test("the clocks that differ from the platform's are named, also if they are the majority", () => {
  const model = townWith(rulesOf('earthquake-dense'));
  const states: DeviceStates = {
    ...STATES,
    clockOffsetMs: (device) => (Number(device) < 4 ? 50 : 2500),
  };
  const [finding] = model.alerting.flatMap((rule) => model.check(rule, states, 0));
  assert.ok(finding);
  assert.match(describeFinding(finding).cause, /differ from the platform's .*: 4, 5, 6 and 3 more$/);
});

test('offline devices are "outside all zones" only if there are zones', () => {
  const { devices } = townWith([]).registry;
  const titlesWith = (hasZones: boolean): string[] =>
    findZonesWithOfflineDevices({
      devices,
      zones: null,
      hasZones,
      nameOfZone: String,
      quorums: [],
      states: { ...STATES, connection: () => 'offline' },
    }).map((finding) => describeFinding(finding).title);
  assert.deepEqual(titlesWith(false), ['10 of 10 devices offline']);
  assert.deepEqual(titlesWith(true), ['outside all zones: 10 of 10 devices offline']);
});

test('a device that has never connected is waiting for its first reading, and is no fault', () => {
  const { registry } = townWith([]);
  const devices = registry.devices
    .slice(0, 2)
    .map((each) => (each.id === '0' ? { ...each, metrics: new Map() } : each));
  const states: DeviceStates = {
    ...STATES,
    connection: (id) => (id === '0' ? 'offline' : 'online'),
    lastSeenMs: (id) => (id === '0' ? undefined : 0),
  };
  const fleet = { devices, zones: null, hasZones: false, nameOfZone: String, quorums: [] };
  assert.deepEqual(findZonesWithOfflineDevices({ ...fleet, states }), []);
  const rejected = new Map([['0', [{ detail: 'invalid', at_ms: 1 }]]]);
  assert.equal(findZonesWithOfflineDevices({ ...fleet, states: { ...states, rejected } }).length, 1);

  const levelsFor = (selected: readonly string[]): string[] => {
    const scope = { metrics: ['temperature'], devices: selected };
    const definition = { id: 'warm', kind: 'threshold', headline: 'Warm', severity: 'Severe', status: 'Actual' };
    const rule = ruleSchema.parse({ ...definition, version: 1, scope, when: 'above', limit: 8, clear_limit: 7 });
    const model = new RuleCoverageAnalyser({ ...registry, devices, rules: [rule] });
    return model.check(rule, states, 0).map(({ level }) => level);
  };
  assert.deepEqual([levelsFor(['0']), levelsFor(['0', '1'])], [['setup'], ['info']]);
});

test('lost coverage is a problem only if an actual station is offline, not because of another device', () => {
  const model = townWith(rulesOf('earthquake'));
  const quorums = model.alerting.flatMap((rule) =>
    rule.kind === 'quorum' ? [{ rule, stations: model.networkOf(rule).stations }] : [],
  );
  const levelsWith = (status: FleetDevice['status']): string[] => {
    const stations = model.registry.devices.map((device) => ({ ...device, status }));
    const thermometer = stations
      .slice(0, 1)
      .map((device): FleetDevice => ({ ...device, id: 'fridge', status: 'Actual' }));
    return findZonesWithOfflineDevices({
      devices: [...stations, ...thermometer],
      zones: null,
      hasZones: false,
      nameOfZone: String,
      quorums,
      states: { ...STATES, connection: () => 'offline' },
    }).map(({ level }) => level);
  };
  assert.deepEqual([levelsWith('Actual'), levelsWith('Exercise')], [['problem'], ['warning']]);
});

test('devices that lack the tags of every route are reported', () => {
  const route = notificationRouteSchema.parse({ channels: ['hook'], tags: ['fridge'] });
  const hook = { id: 'hook', kind: 'webhook', name: '', version: 1, disabled: false, zones: null, settings: {} };
  const row = { id: 'route', all_clear: true, min_intensity: null, reach: null, disabled: false, version: 1 };
  const routing = toNotificationRoutingState({
    routes: [{ ...row, definition: JSON.parse(serialiseRouteDefinition(route)), tag_filter: { tags: ['fridge'] } }],
    channels: [{ ...hook, failing_since: null, failure: null }],
    accounts: [],
    stoppedMails: [],
  });
  const { registry } = townWith(rulesOf('cold-chain'));
  const causesWith = (tagged: number): string[] => {
    const devices = registry.devices.map((device, index) => ({ ...device, tags: index < tagged ? ['fridge'] : [] }));
    const model = new RuleCoverageAnalyser({ ...registry, devices });
    return model.alerting
      .flatMap((rule) => new DeliverabilityChecker(routing, 0).checkRule(rule, model.placesOf(rule)) ?? [])
      .map((finding) => describeFinding(finding).cause);
  };
  assert.deepEqual(causesWith(10), []);
  assert.match(causesWith(9).join(), /about devices that lack the tags of the routes/);
});
