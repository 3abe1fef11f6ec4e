import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextSimulatedQuakeMs, parseDemoStatus } from '../../../contracts/redis/demo.ts';
import { serialiseRuleEngineLoad, parseDetectionLag } from '../../../contracts/redis/detection-lag.ts';
import {
  serialiseLastSeen,
  serialiseIngestCounts,
  ingestCountsField,
  parseLastSeenByDevice,
  parseIngestCounts,
  parseRejectionCounts,
  quarterHourStartS,
  rejectionCountField,
} from '../../../contracts/redis/ingest-counts.ts';
import { parseDeviceRejections } from '../../../contracts/redis/rejection.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import { damageEach } from '../../support/damaged-records.ts';

test('a quarter of an hour begins with it', () => {
  assert.deepEqual([899_999, 900_000, 1_799_999].map(quarterHourStartS), [0, 900, 900]);
});

test('contacts are read as they were written; a device whose contact is damaged is counted anew', () => {
  const often = { atUs: 2, newestUs: 1, periodUs: 1.5, packs: 7, readings: 9 };
  const once = { ...often, periodUs: undefined };
  const hash = { a: serialiseLastSeen(often), b: serialiseLastSeen(once), c: '[', d: '[1,2,null,0.5,3]' };
  assert.equal(hash.b, '[2,1,null,7,9]');
  assert.deepEqual(
    parseLastSeenByDevice(hash),
    new Map<string, LastSeen>([
      ['a', often],
      ['b', once],
    ]),
  );
});

test('what came in a quarter is counted by the zones that it came from, in any order', () => {
  assert.deepEqual(
    [[], ['b'], ['b', 'a']].map((zones) => ingestCountsField(900, zones)),
    ['900|', '900|b', '900|a,b'],
  );
  const json = serialiseIngestCounts({ packs: 2, readings: 30 });
  assert.deepEqual(
    parseIngestCounts({ '900|': json, '1800|a,b': json, '2700|': '[1]' }),
    new Map([
      ['900|', { fromS: 900, zones: [], packs: 2, readings: 30 }],
      ['1800|a,b', { fromS: 1800, zones: ['a', 'b'], packs: 2, readings: 30 }],
    ]),
  );
});

test('refusals are counted by code and device, and by code for all', () => {
  const ofAll = { fromS: 900, code: 'blocked', device: '' };
  const field = rejectionCountField(ofAll);
  assert.equal(field, '900|blocked|');
  assert.deepEqual([...parseRejectionCounts({ [field]: '12' })], [[field, { ...ofAll, count: 12 }]]);
  assert.equal(parseRejectionCounts({ '900|blocked|dev-1': '1' }).get('900|blocked|dev-1')?.device, 'dev-1');
});

test('the newest refusal comes first, and none is damaged', () => {
  const refusal = { code: 'blocked', detail: 'why', at_ms: 5, since_ms: 1, count: 2 };
  const newer = { ...refusal, code: 'key-expired', at_ms: 9 };
  assert.deepEqual(parseDeviceRejections(JSON.stringify([refusal, newer])), [newer, refusal]);
  assert.deepEqual(parseDeviceRejections(null), []);
  for (const { what, record } of damageEach([refusal])) {
    assert.throws(() => parseDeviceRejections(JSON.stringify(record)), what);
  }
  assert.throws(() => parseDeviceRejections(JSON.stringify([{ ...refusal, code: 'tired' }])));
});

test('a worker says how far behind rules are, and who keeps them busy', () => {
  assert.equal(serialiseRuleEngineLoad({ busy: 0.974, packUs: new Map([['a:b', 71_000.4]]) }), '0.97 71000:a:b');
  assert.deepEqual(parseDetectionLag('812 17-0 0.97 71000:a:b 2400:c'), {
    ms: 812,
    oldest: '17-0',
    busy: 0.97,
    packUs: new Map([
      ['a:b', 71_000],
      ['c', 2400],
    ]),
  });
  assert.deepEqual(parseDetectionLag('0'), { ms: 0, oldest: undefined, busy: 0, packUs: new Map() });
});

test('the simulation shakes again and again from its first earthquake on', () => {
  const demo = { devices: 9, first_quake_ms: 1000, quake_every_ms: 60 };
  assert.deepEqual(parseDemoStatus(JSON.stringify(demo)), demo);
  assert.equal(parseDemoStatus(null), undefined);
  for (const { what, record } of damageEach(demo))
    assert.equal(parseDemoStatus(JSON.stringify(record)), undefined, what);
  assert.equal(parseDemoStatus(JSON.stringify({ ...demo, quake_every_ms: 0 })), undefined);
  assert.deepEqual(
    [0, 1000, 1001, 1060, 1061].map((nowMs) => nextSimulatedQuakeMs(demo, nowMs)),
    [1000, 1000, 1060, 1060, 1120],
  );
});
