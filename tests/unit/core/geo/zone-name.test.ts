import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readLabelProperty, slugifyZoneId } from '../../../../core/geo/zone-name.ts';

test('an id is made of small letters, digits and hyphens, up to 64', () => {
  for (const [text, id] of [
    ['old-harbour', 'old-harbour'],
    ['Old  Harbour!', 'old-harbour'],
    ['-Őrség (nyugat)-', 'orseg-nyugat'],
    ['Łódź, Ærø', 'lodz-aero'],
    ['Adıyaman', 'adiyaman'],
    ['Þórður, Cœur, đ', 'thordur-coeur-d'],
    ['x'.repeat(70), 'x'.repeat(64)],
    [`${'x'.repeat(63)} y`, 'x'.repeat(63)],
    ['中央', undefined],
    ['', undefined],
  ] as const) {
    assert.equal(slugifyZoneId(text), id, text);
  }
});

test('a label is a text or a number under a name in any case, the exact one first', () => {
  assert.equal(readLabelProperty({ NAME: 'upper', name: ' exact ' }, 'name'), 'exact');
  assert.equal(readLabelProperty({ NAME: 'upper' }, 'name'), 'upper');
  assert.equal(readLabelProperty({ name: 0 }, 'name'), '0');
  for (const value of [{ name: '  ' }, { name: true }, { title: 'x' }, null, 'name', undefined]) {
    assert.equal(readLabelProperty(value, 'name'), undefined, JSON.stringify(value));
  }
});
