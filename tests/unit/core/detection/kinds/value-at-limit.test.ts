import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { deviceRuleSchema } from '../../../../../core/detection/rules/rule.ts';
import { compatibleUnits, converterBetween } from '../../../../../core/telemetry/unit-conversion.ts';
import { SENML_UNITS } from '../../../../../core/telemetry/units.ts';
import { parseSourceUnit } from '../../../../../core/telemetry/source-units.ts';
import { evaluateReading, replayHistory } from '../../../../support/rule-history.ts';

const COMMON = { id: 'limit', version: 1, scope: { metrics: ['x'] }, severity: 'Severe', headline: 'Out of range' };
const UNITS = [...new Set([...SENML_UNITS].flatMap(compatibleUnits))];
const PAIRS = UNITS.flatMap((unit) =>
  compatibleUnits(unit)
    .slice(1)
    .map((other) => [unit, other] as const),
);
const decimal = fc
  .tuple(fc.integer({ min: -99_999, max: 99_999 }), fc.integer({ min: 0, max: 3 }))
  .map(([digits, places]) => Number(`${digits}e-${places}`));

/** The directions in which a threshold rule alerts on a reading. */
function alertsOn(limit: number, unit: string, reading: { value: number; unit: string }): readonly string[] {
  return ['above', 'below'].filter((when) => {
    const rule = deviceRuleSchema.parse({
      ...COMMON,
      kind: 'threshold',
      unit,
      when,
      limit,
      clear_limit: when === 'above' ? limit - 1 : limit + 1,
    });
    return evaluateReading(rule, undefined, { device: 'dev-1', metric: 'x', timeUs: 1, ...reading }).transition;
  });
}

test('a value equal to its limit is not beyond it, whichever unit it passed through', async () => {
  await fc.assert(
    fc.property(decimal, (limit) => {
      for (const [unit, via] of PAIRS) {
        const value = converterBetween(unit, via)?.convert(limit) ?? NaN;
        assert.equal(converterBetween(via, unit)?.convert(value), limit, `${unit} via ${via}`);
      }
    }),
    { numRuns: 60 },
  );
  await fc.assert(
    fc.property(fc.constantFrom(...PAIRS), decimal, ([unit, via], limit) => {
      const reading = (value: number) => ({ value: converterBetween(unit, via)?.convert(value) ?? NaN, unit: via });
      assert.deepEqual(
        [-0.001, 0, 0.001].map((off) => alertsOn(limit, unit, reading(limit + off))),
        [['below'], [], ['above']],
      );
    }),
    { numRuns: 100 },
  );
});

test('a value that a gateway has converted returns as the sensor reported it', () => {
  for (const unit of ['degF', 'psi', 'kn', 'mph', 'km/h', 'l/min', 'l/h', 'm3/h']) {
    const source = parseSourceUnit(unit) ?? assert.fail(unit);
    for (let value = -40; value <= 120; value += 1)
      assert.equal(converterBetween(source.unit, unit)?.convert(source.convert(value)), value, unit);
  }
  assert.deepEqual(alertsOn(15, 'degF', { value: -9.444444444, unit: 'Cel' }), []);
});

test('a rate equal to its limit is not beyond it', async () => {
  await fc.assert(
    fc.property(fc.integer({ min: -9999, max: 9999 }), fc.integer({ min: 1, max: 99 }), (tenths, step) => {
      const samples = [
        [0, tenths / 10, 'x'],
        [10, (tenths + step) / 10, 'x'],
      ] as const;
      for (const [when, recovery] of [
        ['above', 0],
        ['below', 2],
      ] as const) {
        const rule = deviceRuleSchema.parse({
          ...COMMON,
          kind: 'rate',
          over_s: 10,
          when,
          limit: step / 100,
          clear_limit: recovery,
        });
        assert.deepEqual(replayHistory(rule, samples).transitions, []);
      }
    }),
    { numRuns: 50 },
  );
});
