import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { DAY_US } from '../../../../../core/time/units.ts';
import {
  utcDayStartsOf,
  groupPacksByDevice,
  sortReadingsByPrimaryKey,
  packIndexOf,
  readingIndexOf,
  type PackWithMetricIds,
} from '../../../../../services/worker/persist/key-order.ts';
import { numberReading } from '../../../../../testbed/readings/packs.ts';
import { packOf } from '../../../../support/admitted-packs.ts';

const MIDNIGHT_US = 20_000 * DAY_US;

const packs = fc.array(
  fc.record({
    device: fc.constantFrom('a', 'b', 'B', 'a-1', 'a1'),
    readings: fc.array(fc.record({ metric: fc.constantFrom('x', 'y', 'z'), us: fc.integer({ min: -3, max: 3 }) }), {
      minLength: 1,
      maxLength: 8,
    }),
  }),
  { maxLength: 12 },
);

test('whatever devices send, their readings are ordered by day, device, metric and time, and each is there once', async () => {
  await fc.assert(
    fc.property(packs, (sent) => {
      const numbered = sent.map(({ device, readings }, position): PackWithMetricIds => {
        const pack = packOf({
          device,
          readings: readings.map(({ metric, us }) => numberReading(metric, MIDNIGHT_US + us, 1)),
        });
        return { pack, position, metricIds: pack.metrics.map((name) => name.charCodeAt(0)) };
      });
      const keysOf = ({ pack, position, metricIds }: PackWithMetricIds) =>
        pack.time_us.map((timeUs, index) => ({
          day: Math.floor(timeUs / DAY_US),
          device: pack.device,
          metric: metricIds[pack.metric[index] ?? 0] ?? 0,
          timeUs,
          place: [position, index],
        }));
      const expected = numbered
        .flatMap(keysOf)
        .sort(
          (a, b) =>
            a.day - b.day ||
            (a.device < b.device ? -1 : a.device > b.device ? 1 : 0) ||
            a.metric - b.metric ||
            a.timeUs - b.timeUs,
        );
      const batch = sortReadingsByPrimaryKey([...groupPacksByDevice(numbered).values()].flat());
      assert.deepEqual(
        batch.refs.map((place) => [batch.packs[packIndexOf(place)]?.position, readingIndexOf(place)]),
        expected.map(({ place }) => place),
      );
      assert.deepEqual(
        utcDayStartsOf(numbered).map((us) => us / DAY_US),
        [...new Set(expected.map(({ day }) => day))],
      );
    }),
  );
});
