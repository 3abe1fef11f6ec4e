import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggestDecimalCoordinate } from '../../../../core/geo/coordinate-text.ts';
import { explainUnsupportedCrs } from '../../../../core/geo/coordinate-system.ts';

test('coordinates are understood as maps, phones and other countries write them', () => {
  for (const [text, degrees] of [
    ['19,43', '19.43'],
    [' 19.43° N ', '19.43'],
    ['N 19.43', '19.43'],
    ['99.13W', '-99.13'],
    ["S 33° 30'", '-33.5'],
    ['47° 29\' 54" N', '47.498333'],
    ["19° 2' 24'' E", '19.04'],
    ['19°30’O', '19.5'],
    ['\u221219.5', '-19.5'],
    ['-19.5', '-19.5'],
    ['+19.5', '19.5'],
    ['+19.5 S', '-19.5'],
    ["0° 0' 36″", '0.01'],
  ] as const) {
    assert.equal(suggestDecimalCoordinate(text), `write ${degrees}`, text);
  }
  for (const text of ['', 'north', '19.43.1', '19° 30', '19 N 43']) {
    assert.equal(suggestDecimalCoordinate(text), 'write it like 19.43, and -19.43 for south or west', text);
  }
});

test('a coordinate system is taken for degrees when it is WGS 84 or next to it', () => {
  const explain = (properties: unknown) => explainUnsupportedCrs({ crs: { type: 'name', properties } });
  for (const name of ['EPSG:4326', 'urn:ogc:def:crs:EPSG:6.9:4258', 'OGC:CRS84', 'crs84h', 'EPSG::4979', 'EPSG:4269']) {
    assert.equal(explain({ name }), undefined, name);
  }
  assert.equal(explainUnsupportedCrs({}), undefined);
  assert.equal(explainUnsupportedCrs({ crs: null }), undefined);
  assert.match(
    explain({ name: 'urn:ogc:def:crs:EPSG::23700' }) ?? '',
    /another system, EPSG:23700: export it as WGS 84/,
  );
  assert.match(explain({ name: 'EPSG:43269' }) ?? '', /another system, EPSG:43269: /);
  assert.match(explain({ code: 3857 }) ?? '', /another system, 3857: /);
  assert.match(explain({ name: 'Local grid' }) ?? '', /another system, "Local grid": /);
  assert.match(explain({}) ?? '', /another system, \{"type":"name","properties":\{\}\}: /);
});

test('minutes and seconds may have decimals, and a space before their signs', () => {
  for (const text of ["47° 29.85' N", "47° 29,85 ' N", '47°29\'51.00"N', '47° 29\' 51,00 " N']) {
    assert.equal(suggestDecimalCoordinate(text), 'write 47.4975', text);
  }
});
