import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planLimit, type LimitRequest } from '../../../../core/detection/rules/plan-limits.ts';
import { ruleSchema } from '../../../../core/detection/rules/rule.ts';
import { classifyAgainstLimits } from '../../../../core/detection/state/hysteresis.ts';
import { describeFinding } from '../../../../core/health/describe-finding.ts';
import { checkLimitFit, MAX_FITTED_DEVICES } from '../../../../core/health/limit-findings.ts';
import {
  findMisfits,
  isNumericLimit,
  NO_HISTORY,
  withFittedMargins,
  type NumericLimit,
  type ValueHistory,
} from '../../../../core/health/limit-fit.ts';
import { parseSourceUnit } from '../../../../core/telemetry/source-units.ts';
import { converterBetween, storedUnitOf } from '../../../../core/telemetry/unit-conversion.ts';
import { SENML_UNITS } from '../../../../core/telemetry/units.ts';

type Request = Omit<LimitRequest, 'metric'>;

/** A limit with the margin that it gets before any history is considered. */
function limitOf(request: Request, own?: NumericLimit): NumericLimit {
  const context = { id: 'limit', own, replaced: own, overrides: [], language: 'en' } as const;
  const rule = ruleSchema.parse({ ...planLimit({ metric: 'value', ...request }, context), version: 1 });
  assert.ok(isNumericLimit(rule));
  return rule;
}

/** A week in which a sensor that states `unit` repeats these hours. A number is an hour in which the value is constant. */
function weekOf(unit: string, ...hours: (number | [number, number, number])[]): ValueHistory {
  const stored = storedUnitOf(unit)!;
  const all = hours.map((hour) => (typeof hour === 'number' ? [hour, hour, hour] : hour).map(stored.toPrimary));
  const week = Array.from({ length: 168 }, (_, index) => all[index % all.length] as [number, number, number]);
  return { unit: stored.unit, statedUnit: unit, displayUnit: unit, hours: week };
}

const codesOf = (rule: NumericLimit, history: ValueHistory) => findMisfits(rule, history).map(({ code }) => code);

function findingsOf(rule: NumericLimit, ...histories: ValueHistory[]) {
  const devices = histories.map((each, index) => ({
    device: { id: `d${index}` },
    displayUnit: each.displayUnit,
    misfits: findMisfits(rule, each),
  }));
  return checkLimitFit(rule, devices).map((finding) => ({ level: finding.level, ...describeFinding(finding) }));
}

/** The unit, a usual value, and the lower and upper limit. */
const PLAUSIBLE: readonly (readonly [string, number, number | undefined, number | undefined])[] = [
  ['Cel', 4, 2, 8],
  ['Cel', 21, undefined, 60],
  ['Cel', 0.2, 0, 30],
  ['Cel', 37.2, 36.9, 37.5],
  ['degF', -4, undefined, 5],
  ['%RH', 98.5, 97, 99],
  ['%', 100, 99, undefined],
  ['%', 0, undefined, 5],
  ['ppm', 600, 300, 1000],
  ['%EL', 100, 20, undefined],
  ['EL', 7200, 600, undefined],
  ['Hz', 50, 49.5, 50.5],
  ['1/min', 1480, 1460, 1600],
  ['V', 230, 207, 253],
  ['V', 3.02, 3, undefined],
  ['A', 0, undefined, 16],
  ['W', 350, 20, 2000],
  ['VA', 400, undefined, 3600],
  ['var', -40, -500, 500],
  ['kWh', 12_400, undefined, 12_500],
  ['kVAh', 900, undefined, 1000],
  ['kvarh', 90, undefined, 100],
  ['Wh/km', 160, undefined, 250],
  ['Ah', 99, 98, undefined],
  ['hPa', 1013, 1000, 1030],
  ['bar', 3, 1.5, 6],
  ['l/min', 0, undefined, 30],
  ['l', 995, 980, undefined],
  ['m', 412.6, 410, 413],
  ['m2', 40, undefined, 50],
  ['km/h', 8, undefined, 60],
  ['m/s2', 9.81, 9.7, 9.9],
  ['kg', 42, 41.5, 80],
  ['ug/m3', 8, undefined, 35],
  ['lx', 300, 50, 2000],
  ['lm', 800, 600, undefined],
  ['cd', 100, 80, undefined],
  ['cd/m2', 250, 100, undefined],
  ['W/m2', 150, undefined, 1000],
  ['dBm', -89, -90, undefined],
  ['dB', 0.5, -10, 85],
  ['Bspl', 4, undefined, 8.5],
  ['pH', 7.3, 7.2, 7.4],
  ['S/m', 0.05, 0.02, 0.15],
  ['NTU', 0.3, undefined, 1],
  ['Ohm', 109, 100, 110],
  ['S', 0.01, 0.005, undefined],
  ['F', 0.001, 0.00099, undefined],
  ['H', 0.1, 0.09, undefined],
  ['T', 0.00005, undefined, 0.0005],
  ['Wb', 0.002, undefined, 0.003],
  ['N', 500, 100, 2000],
  ['s', 0.02, undefined, 0.5],
  ['deg', 0.1, -15, 15],
  ['sr', 1, undefined, 2],
  ['lat', 47.5, 47.4, 47.6],
  ['lon', 0.01, -1.5, 1.5],
  ['mol', 1, 0.99, undefined],
  ['kat', 0.001, 0.0005, undefined],
  ['Bq', 40, undefined, 300],
  ['Gy', 0.001, undefined, 0.02],
  ['Sv', 1e-7, undefined, 1e-6],
  ['GB', 118, 10, 120],
  ['bit', 4096, 256, undefined],
  ['Mbit/s', 100, 99, undefined],
  ['count', 0, undefined, 0],
  ['count', 4, 4, undefined],
  ['beat/min', 70, 40, 140],
  ['beats', 4000, undefined, 9000],
];

test('the table of plausible limits has every quantity that the gateway knows', () => {
  const stored = new Set(SENML_UNITS.flatMap((unit) => parseSourceUnit(unit)?.unit ?? []));
  const isListed = (unit: string) => PLAUSIBLE.some(([listed]) => converterBetween(listed, unit) !== undefined);
  assert.ok(stored.size > 50);
  assert.deepEqual(
    [...stored].filter((unit) => !isListed(unit)),
    [],
  );
});

test('a plausible limit ends at a plausible usual value, and gets no finding', () => {
  for (const [unit, usual, below, above] of PLAUSIBLE) {
    for (const sides of [{ below, above }, { below }, { above }]) {
      if (Object.values(sides).every((side) => side === undefined)) continue;
      const history = weekOf(unit, usual);
      const rule = withFittedMargins(limitOf({ ...sides, unit }), [history]);
      const row = JSON.stringify([unit, usual, sides]);
      assert.equal(classifyAgainstLimits(rule, usual), 'within', row);
      assert.deepEqual(codesOf(rule, history), [], row);
    }
  }
});

test('the default margin is at most half the way to the nearest usual value, or to a bound of the quantity', () => {
  const clearOf = (request: Request, ...histories: ValueHistory[]) =>
    withFittedMargins(limitOf(request), histories).clear_limit;
  assert.equal(clearOf({ below: 49.5, unit: 'Hz' }, weekOf('Hz', 50.1), weekOf('Hz', 50)), 49.75);
  assert.equal(clearOf({ below: 49.5, unit: 'Hz' }, NO_HISTORY), 50.49);
  assert.equal(clearOf({ below: 99, unit: '%' }, NO_HISTORY), 99.5);
  assert.equal(clearOf({ above: 8, unit: 'Cel' }, weekOf('Cel', 4)), 7.5);
  assert.equal(clearOf({ above: 40, unit: 'degF' }, weekOf('degF', 39)), 39.5);
  assert.equal(clearOf({ below: 49.5, unit: 'Hz', margin: 2 }, weekOf('Hz', 50)), 51.5);
});

test('an excursion does not move the usual value into the margin', () => {
  assert.deepEqual(codesOf(limitOf({ above: 8, unit: 'Cel' }), weekOf('Cel', [4, 7.9, 12], 15)), []);
  assert.deepEqual(codesOf(limitOf({ above: 8, unit: 'Cel' }), weekOf('Cel', [7.6, 7.8, 7.9])), ['limit-cannot-end']);
});

test('a limit whose number suits the stated unit better is questioned, with a command for either answer', () => {
  const fridge = weekOf('degF', 36, 37, 50);
  const [finding, ...others] = findingsOf(limitOf({ above: 40, unit: 'Cel', site: 'shop' }), fridge, fridge);
  assert.deepEqual([finding?.level, others], ['warning', []]);
  assert.equal(finding?.cause, 'it is 104 °F, and the usual value is 37 °F (d0, d1)');
  assert.equal(
    finding.fix,
    'if you meant 40 °F, run "telltale limits set value --site shop --above 40 --unit degF"; ' +
      'if you meant 104 °F, run "telltale limits set value --site shop --above 104 --unit degF"',
  );
  for (const above of [40, 104]) assert.deepEqual(codesOf(limitOf({ above, unit: 'degF' }), fridge), []);
  assert.deepEqual(codesOf(limitOf({ above: 1000, unit: '/' }), weekOf('ppm', 600)), ['limit-wrong-unit']);
  // A limit without a unit is questioned even while the value is beyond it.
  for (const ppm of [600, 1800])
    assert.deepEqual(codesOf(limitOf({ above: 1000 }), weekOf('ppm', ppm)), ['limit-wrong-unit']);
  assert.deepEqual(codesOf(limitOf({ above: 60, unit: 'Cel' }), weekOf('degF', 70, 72, 55)), []);
  assert.deepEqual(codesOf(limitOf({ above: 40, unit: 'Cel' }), { ...fridge, displayUnit: 'Cel' }), []);
});

test('a limit is not questioned if some of its devices use its unit, and its repair keeps the number of its margin', () => {
  assert.deepEqual(findingsOf(limitOf({ above: 80, unit: 'Cel' }), weekOf('Cel', 60), weekOf('degF', 70)), []);
  const [finding] = findingsOf(limitOf({ above: 40, unit: 'Cel', margin: 3 }), weekOf('degF', 36));
  assert.match(finding?.fix ?? '', /--above 40 --unit degF --margin 3"/);
});

test('a limit that is saved in another unit keeps the severities that are still beyond it', () => {
  const levels = [{ severity: 'Extreme' as const, limit: 60, clear_limit: 55 }];
  const own = { ...limitOf({ above: 40, unit: 'Cel' }), levels };
  assert.deepEqual(limitOf({ above: 104, unit: 'degF' }, own).levels, [{ ...levels[0], limit: 140, clear_limit: 131 }]);
  assert.deepEqual(limitOf({ above: 150, unit: 'degF' }, own).levels, []);
});

test('a limit that is impossible, or 100 times beyond the readings, gets a note', () => {
  const [standby] = findingsOf(limitOf({ above: 2000, unit: 'W' }), weekOf('W', 1, 2));
  assert.deepEqual(
    [standby?.level, standby?.cause],
    ['info', 'it is 2000 W, and the nearest recent reading is 2 W (d0)'],
  );
  assert.deepEqual(codesOf(limitOf({ below: 3, unit: 'mV' }), weekOf('mV', 3100)), ['limit-far']);
  assert.deepEqual(codesOf(limitOf({ above: 120, unit: '%RH' }), NO_HISTORY), ['limit-far']);
  assert.deepEqual(codesOf(limitOf({ below: 120, unit: '%RH' }), weekOf('%RH', 50)), ['limit-far']);
  assert.deepEqual(codesOf(limitOf({ above: 300, unit: '%' }), weekOf('%', 40, 250)), []);
});

test('for more devices than saving looks at, the repair names a margin that suits them all', () => {
  const rule = limitOf({ below: 49.5, unit: 'Hz' });
  assert.match(findingsOf(rule, weekOf('Hz', 50))[0]?.fix ?? '', /--below 49.5 --unit Hz --margin default"/);
  const fleet = [...Array.from({ length: MAX_FITTED_DEVICES }, () => weekOf('Hz', 50)), weekOf('Hz', 49.7)];
  assert.match(findingsOf(rule, ...fleet)[0]?.fix ?? '', /--margin 0.1"/);
});
