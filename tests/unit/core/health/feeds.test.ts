import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import type { DeviceStates } from '../../../../core/health/device-states.ts';
import { checkGateways, withGatewayOutages, type GatewayHealth } from '../../../../core/health/gateways.ts';

const NOW_MS = 1_000_000;
const DEVICES = ['a', 'b', 'c', 'freezer'];
const DOWN = { address: 'centre:18000', error: 'it closed the connection' };

/** @param silentS by device, in the order of `DEVICES` */
function assess(silentS: readonly number[], { down, ...more }: Partial<GatewayHealth> & { down?: typeof DOWN } = {}) {
  const stations = ['a', 'b', 'c'].map((device) => ({ device, delayS: undefined }));
  const gateway: GatewayHealth = {
    id: 'town',
    isRevoked: false,
    devices: DEVICES,
    lastSeenMs: NOW_MS,
    brokenInput: undefined,
    feeds: { stations, down },
    ingestError: null,
    queueShare: 0,
    dropped: undefined,
    ...more,
  };
  const heard: Partial<DeviceStates> = {
    connection: () => 'online',
    lastSeenMs: (device) => NOW_MS - 1000 * (silentS[DEVICES.indexOf(device)] ?? 0),
    reportIntervalS: () => 1,
    isInMaintenance: () => false,
  };
  const states = withGatewayOutages(heard as DeviceStates, [gateway], NOW_MS);
  const { findings, cutOff } = checkGateways([gateway], { states, nowMs: NOW_MS, visible: undefined });
  const offline = DEVICES.filter((device) => states.connection(device) === 'offline');
  return { offline: offline.join(), cutOff: [...cutOff].join(), findings };
}

test("a lost feed takes only its silent stations offline, and not before the residents' page does", () => {
  assert.equal(assess([14, 14, 14, 600], { down: DOWN }).offline, '');
  const { offline, cutOff } = assess([16, 16, 1, 600], { down: DOWN });
  assert.deepEqual([offline, cutOff], ['a,b', 'a,b']);
});

test('a connected feed is blamed only while all stations are silent', () => {
  assert.deepEqual(assess([16, 16, 1]), { offline: '', cutOff: '', findings: [] });
  const { offline, findings } = assess([16, 16, 16]);
  assert.equal(offline, 'a,b,c');
  assert.match(findings.map((each) => describeFinding(each).cause).join(), /^it is connected, but nothing comes/);
});

test('a gateway that stopped together with its stations is blamed instead of its feed', () => {
  const { findings } = assess([16, 16, 16, 16], { lastSeenMs: NOW_MS - 16_000 });
  assert.equal(findings.map(({ code }) => code).join(), 'gateway-offline');
});

test('a lost broker and a lost feed each get their own advice', () => {
  const { findings } = assess([], { down: DOWN, brokenInput: { address: 'mqtt://hub', error: null } });
  const fixes = (language: 'en' | 'es') => findings.map((each) => describeFinding(each, language).fix).join('\n');
  assert.match(fixes('en'), /^start the broker.*\nthe gateway retries by itself/);
  assert.match(fixes('es'), /^inicie el bróker.*\nla pasarela reintenta/);
});
