import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { DroppedValues } from '../../../../contracts/protocol/gateway.ts';
import { FleetPresence } from '../../../../control/fleet/devices/presence.ts';
import { toGatewayDeviceStates } from '../../../../control/system/health/read-gateways.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates } from '../../../../core/health/device-states.ts';
import type { FleetDevice } from '../../../../core/health/finding.ts';
import { INITIAL_HEALTH_NOTICE_STATE, problemsToReport } from '../../../../core/health/notices.ts';
import { findZonesWithOfflineDevices } from '../../../../core/health/offline-zones.ts';
import { RuleCoverageAnalyser } from '../../../../core/health/rule-coverage-analyser.ts';

const RULE = ruleSchema.parse({
  kind: 'threshold',
  id: 'smoke',
  version: 1,
  severity: 'Severe',
  headline: 'Smoke',
  when: 'above',
  limit: 0.5,
  clear_limit: 0.5,
  scope: { metrics: ['smoke'] },
});
const QUEUE = {
  readings: 0,
  bytes: 0,
  max_bytes: 1,
  backlog_hours: 0,
  capacity_hours: null,
  dropped: 0,
  last_dropped_at: null,
};
const refusal = (code: string) => [`ingest refuses hall (${code}); its readings are queued`];

function check({
  notes = [] as string[],
  dropped = [] as DroppedValues,
  isKeyRevoked = false,
  changes = {} as Partial<DeviceStates>,
  keys = [] as FleetDevice['keys'],
}) {
  const status = { version: '0.3.0', inputs: [], queue: QUEUE, ingest_error: null, notes };
  const adoptions = [{ device: 'hall', sensor: '0x1', key_revoked: isKeyRevoked }];
  const states: DeviceStates = {
    adopted: toGatewayDeviceStates({ id: 'home', adoptions }, { at_ms: 0, status, dropped_values: dropped }, 0),
    connection: () => 'online',
    lastSeenMs: () => 0,
    clockOffsetMs: () => 0,
    reportIntervalS: () => undefined,
    readingsPerReport: () => 1,

    isClockCorrected: () => false,
    isFaulty: () => false,
    isQuarantined: () => false,
    isInMaintenance: () => false,
    skipped: new Map(),
    overdue: new Map(),
    switches: new Map(),
    lowBatteries: new Set(),
    ...changes,
  };
  const device: FleetDevice = {
    id: 'hall',
    site: null,
    owner: null,
    position: null,
    zones: [],
    tags: [],
    status: 'Actual',
    keys,
    metrics: new Map([['smoke', null]]),
  };
  const model = new RuleCoverageAnalyser({ rules: [RULE], unreadableRules: [], devices: [device], zones: new Map() });
  const fleet = { devices: [device], zones: null, hasZones: false, nameOfZone: String, quorums: [], states };
  return [...model.check(RULE, states, 1000), ...findZonesWithOfflineDevices(fleet)];
}

test("a gateway's device with refused keys is a problem, and the fix is to resume its sensor", () => {
  const revoked = [{ not_before_ms: null, not_after_ms: null, revoked_at_ms: 0 }];
  for (const [given, code] of [
    [{ notes: refusal('unauthorized') }, 'readings-refused'],
    [{ isKeyRevoked: true }, 'readings-refused'],
    [{ keys: revoked }, 'keys-invalid'],
  ] as const) {
    const finding = check(given)[0] ?? assert.fail(code);
    assert.deepEqual([finding.code, finding.level], [code, 'problem']);
    for (const language of ['en', 'es'] as const)
      assert.match(describeFinding(finding, language).fix, /"telltale gateways adopt home 0x1 --resume"/);
  }
  assert.doesNotMatch(describeFinding(check({ notes: refusal('quota-exceeded') })[0] ?? assert.fail()).fix, /resume/);
  assert.deepEqual(check({}), []);
});

test('a dropped latest value is a warning for the rules on its metric', () => {
  const drop = (metric: string) => check({ dropped: [{ device: 'hall', metric, reason: 'It is "burning".' }] });
  const finding = drop('smoke')[0] ?? assert.fail();
  assert.equal(finding.level, 'warning');
  assert.match(describeFinding(finding).cause, /hall.*It is "burning"/);
  assert.deepEqual(drop('battery'), []);
});

test('ongoing discarding is a problem, until a message of the device is accepted', () => {
  const levels = (given: Parameters<typeof check>[0]) => check(given).map(({ code, level }) => `${code} ${level}`);
  const dropped = [{ device: 'hall', metric: 'smoke', reason: 'It is "burning".', ongoing: true }];
  assert.deepEqual(levels({ dropped }), ['value-dropped problem']);
  const rejected = new Map([['hall', [{ detail: 'smoke was sent in V', at_ms: 500 }]]]);
  assert.deepEqual(levels({ changes: { rejected, adopted: undefined } }), ['value-dropped problem']);
  assert.deepEqual(levels({ changes: { rejected, adopted: undefined, lastSeenMs: () => 600 } }), []);
  assert.deepEqual(levels({ changes: { rejected } }), [], 'a gateway resends what it can');
});

test('a rejected pack impairs only the rules whose metrics it may have had', () => {
  const explain = (metrics: Record<string, number>) => {
    const rejected = new Map([['hall', [{ detail: '/1/u C is coulomb', at_ms: 500, metrics }]]]);
    const findings = check({ changes: { rejected, adopted: undefined, lastSeenMs: () => 300 } });
    return findings
      .map((finding) => describeFinding(finding))
      .map(({ cause, fix }) => `${cause}; ${fix}`)
      .join();
  };
  assert.equal(explain({ soil_temp: 500, smoke: 200, '*': 200 }), '');
  assert.match(
    explain({ soil_temp: 500, smoke: 400 }),
    /with smoke from hall .*\(record 2: C is coulomb\); correct what/,
  );
  assert.match(explain({ soil_temp: 500, '*': 400 }), /a message from hall was rejected as a whole/);
});

test('admins get no notice about a silent device until its interval is known or 75 minutes have passed', () => {
  const isNoticed = (packs: number, silentMin: number, intervalUs?: number, dropped: DroppedValues = []): boolean => {
    const contact = { atUs: 0, newestUs: 0, periodUs: 1e6, packs, readings: packs };
    const fleet = new FleetPresence(new Map([['hall', contact]]), silentMin * 60_000, () => ({ intervalUs }));
    const findings = check({
      dropped,
      changes: { connection: () => 'offline', isTooNewToMiss: (id) => fleet.isTooNewToMiss(id) },
    });
    assert.equal(findings[0]?.code, 'devices-offline');
    return problemsToReport(findings, INITIAL_HEALTH_NOTICE_STATE).length > 0;
  };
  assert.equal(isNoticed(4, 74), false);
  assert.equal(isNoticed(4, 76), true);
  assert.equal(isNoticed(5, 1), true);
  assert.equal(isNoticed(2, 1, 1e6), true);
  assert.equal(isNoticed(2, 1, undefined, [{ device: 'hall', metric: '*', reason: 'smoke has no value.' }]), true);
});

test('an offline device that its gateway hears is not called silent', () => {
  const dropped = [{ device: 'hall', metric: '*', reason: 'smoke has no value.' }];
  const findings = check({ dropped, changes: { connection: () => 'offline' } });
  assert.deepEqual(
    findings.map(({ code }) => code),
    ['devices-offline', 'zone-offline'],
  );
  for (const finding of findings) {
    assert.equal(
      describeFinding(finding).cause,
      'the gateway hears hall, but discards the values (smoke has no value)',
    );
    for (const language of ['en', 'es'] as const)
      assert.match(describeFinding(finding, language).fix, /telltale devices show/);
  }
});
