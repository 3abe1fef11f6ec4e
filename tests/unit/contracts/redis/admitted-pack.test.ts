import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import {
  ADMITTED_PACK_FIELD,
  parseAdmittedPack,
  parsePackLogEntry,
} from '../../../../contracts/redis/admitted-pack.ts';
import { parseMetricName, type Reading } from '../../../../core/telemetry/reading.ts';
import { serialiseReadingsAsPack } from '../../../../testbed/readings/serialise-readings.ts';

const origin = { device: 'dev-1', key: 'thumbprint', nonce: 2 ** 53 - 1, createdUs: 1.8e15, receivedUs: 1.8e15 + 1 };

test('readings survive the log unchanged', async () => {
  const reading = fc.record(
    {
      metric: fc.constantFrom('x', 'y', 'constructor').map((name) => parseMetricName(name)!),
      timeUs: fc.integer({ min: 0, max: 2e15 }),
      unit: fc.constant('m/s2'),
      value: fc.oneof(
        fc.double({ noNaN: true, noDefaultInfinity: true }).map((v) => v + 0),
        fc.string(),
        fc.boolean(),
      ),
      sum: fc.option(fc.integer(), { nil: undefined }),
    },
    { noNullPrototype: true },
  );
  await fc.assert(
    fc.property(fc.array(reading, { minLength: 1, maxLength: 20 }), (readings: Reading[]) => {
      const pack = parseAdmittedPack(serialiseReadingsAsPack(origin, readings));
      assert.ok(pack !== undefined);
      const back = pack.metric.map((metric, index) => ({
        metric: pack.metrics[metric],
        timeUs: pack.time_us[index],
        unit: pack.units[metric],
        value: pack.value[index],
        sum: pack.sum?.[index] ?? undefined,
      }));
      assert.deepEqual(back, readings);
    }),
  );
});

test('an entry that is not one of ours is told apart, not thrown', () => {
  const good = serialiseReadingsAsPack(origin, [{ metric: parseMetricName('x')!, timeUs: 1, value: 1 }]);
  for (const bad of [
    '',
    '{}',
    'null',
    good.slice(1),
    good.replace('"metric":[0]', '"metric":[1]'),
    good.replace('"value":[1]', '"value":[]'),
  ]) {
    assert.equal(parseAdmittedPack(bad), undefined, bad);
  }
});

test('an entry of the log without a pack is none, and who sent a pack is always known', () => {
  const good = serialiseReadingsAsPack(origin, [{ metric: parseMetricName('x')!, timeUs: 1, value: 1 }]);
  assert.deepEqual(parsePackLogEntry(['other', '1', ADMITTED_PACK_FIELD, good]), parseAdmittedPack(good));
  assert.equal(parsePackLogEntry(['other', good]), undefined);
  for (const member of ['device', 'key', 'nonce', 'created_us', 'received_us']) {
    const damaged = { ...(JSON.parse(good) as object), [member]: null };
    assert.equal(parseAdmittedPack(JSON.stringify(damaged)), undefined, member);
  }
  for (const wrong of [
    { metric: [-1] },
    { units: [] },
    { units: [1] },
    { metrics: ['a b'] },
    { time_us: [] },
    { time_us: [1.5] },
    { value: [{}] },
    { sum: [1, 2] },
    { sum: ['1'] },
  ]) {
    const damaged = { ...(JSON.parse(good) as object), ...wrong };
    assert.equal(parseAdmittedPack(JSON.stringify(damaged)), undefined, JSON.stringify(wrong));
  }
  const two = { metrics: ['x'], units: [null], metric: [0, 1], time_us: [1, 1], value: [1, 1] };
  assert.equal(
    parseAdmittedPack(JSON.stringify({ ...(JSON.parse(good) as object), ...two })),
    undefined,
    'no metric 1',
  );
});
