import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isValidCoordinate, coordinateKindOf } from '../../../../core/telemetry/position-record.ts';
import { parseMetricName } from '../../../../core/telemetry/reading.ts';
import { primaryUnitOf } from '../../../../core/telemetry/units.ts';

/** Secondary units of the IANA registry (RFC 8798): scale and offset to the primary one. */
const SECONDARY = `
ms s 0.001      min s 60          h s 3600           MHz Hz 1e6        kW W 1000         kVA VA 1000      kvar var 1000
Ah C 3600       Wh J 3600         kWh J 3.6e6        varh vars 3600    kvarh vars 3.6e6  VAh VAs 3600     kVAh VAs 3.6e6
Wh/km J/m 3.6   KiB B 1024        GB B 1e9           Mbit/s bit/s 1e6  B/s bit/s 8       MB/s bit/s 8e6   mV V 0.001
mA A 0.001      ug/m3 kg/m3 1e-9  ug/l kg/m3 1e-6    mg/l kg/m3 0.001  g/l kg/m3 1       mm/h m/s 2.7777777777777776e-7
m/h m/s 0.0002777777777777778     ppm / 1e-6         ppb / 1e-9        ppt / 1e-12       /100 / 0.01      /1000 / 0.001
hPa Pa 100      mm m 0.001        cm m 0.01          km m 1000         km/h m/s 0.2777777777777778
`
  .trim()
  .split(/ {2,}|\n/)
  .map((line) => line.split(' '));

for (const [given = '', primary, scale] of SECONDARY) {
  test(`1 ${given} is ${scale} ${primary}`, () => {
    const unit = primaryUnitOf(given);
    assert.equal(unit?.unit, primary);
    for (const convert of [unit?.toPrimary, unit?.scaleToPrimary]) {
      assert.ok(Math.abs((convert?.(7) ?? NaN) / 7 / Number(scale) - 1) < 1e-12);
    }
  });
}

test('a power in dBm is shifted, and a difference of two is not', () => {
  const unit = primaryUnitOf('dBm');
  assert.deepEqual([unit?.unit, unit?.toPrimary(10), unit?.scaleToPrimary(10)], ['dBW', -20, 10]);
});

test('a primary unit stays as it is, and others are none', () => {
  for (const name of ['m', 'm/s2', 'Cel', 'cd/m2', '%RH', 'beat/min', 'J/m', 'kg/m3', 'deg', 'NTU', '/']) {
    const unit = primaryUnitOf(name);
    assert.deepEqual([unit?.unit, unit?.toPrimary(2.5), unit?.scaleToPrimary(2.5)], [name, 2.5, 2.5]);
  }
  for (const name of ['', 'furlong', 'M', 'constructor']) assert.equal(primaryUnitOf(name), undefined);
});

test('a metric has a name of up to 64 characters that begins with a letter or a digit', () => {
  for (const name of ['a', '7_.-A', 'a'.repeat(64)]) assert.equal(parseMetricName(name), name);
  for (const name of ['', '_a', 'a b', 'a ', ' a', 'a'.repeat(65)]) assert.equal(parseMetricName(name), undefined);
});

test('latitudes, longitudes and altitudes are told by their units, the last one by its name too', () => {
  assert.deepEqual(
    [
      coordinateKindOf('x', 'lat'),
      coordinateKindOf('x', 'lon'),
      coordinateKindOf('alt', 'm'),
      coordinateKindOf('x', 'm'),
    ],
    ['lat', 'lon', 'altM', undefined],
  );
  assert.deepEqual([coordinateKindOf('alt', null), coordinateKindOf('alt', 'km')], [undefined, undefined]);
  assert.deepEqual(
    [
      isValidCoordinate('lat', -90),
      isValidCoordinate('lat', 90.1),
      isValidCoordinate('lon', 180),
      isValidCoordinate('lon', -180.1),
    ],
    [...[true, false], ...[true, false]],
  );
  assert.deepEqual([isValidCoordinate('altM', -1e6), isValidCoordinate('altM', '1')], [true, false]);
});
