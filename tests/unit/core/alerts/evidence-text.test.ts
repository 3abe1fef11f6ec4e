import assert from 'node:assert/strict';
import { test } from 'node:test';
import { appendMeasureUnit, appendReadingUnit } from '../../../../core/alerts/evidence-text.ts';

test('limits and measures have the unit of the rule where they are values, or their change', () => {
  const texts = ['threshold', 'rate', 'deviation', 'absence', 'quorum'].map((kind) =>
    appendMeasureUnit('7', kind, { unit: 'Cel' }),
  );
  assert.deepEqual(texts, ['7 Cel', '7 Cel per s', '7', '7', '7']);
  assert.equal(appendMeasureUnit('7', 'threshold', {}), '7');
});

test('a reading has the unit of the rule, if it has one', () => {
  assert.deepEqual([appendReadingUnit('7', { unit: 'Cel' }), appendReadingUnit('7', {})], ['7 Cel', '7']);
});
