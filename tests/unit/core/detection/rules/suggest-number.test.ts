import assert from 'node:assert/strict';
import { test } from 'node:test';
import { suggestNumberForString } from '../../../../../core/detection/rules/suggest-number.ts';

test('a number in quotes is written without, in the unit of its member', () => {
  for (const [text, member, number] of [
    ['500 ms', 'duration_s', 0.5],
    ['10 seconds', 'duration_s', 10],
    ['5 min', 'duration_s', 300],
    ['2h', 'duration_s', 7200],
    ['1 Day', 'duration_s', 86_400],
    ['3 km', 'within_m', 3000],
    ['7 m', 'within_m', 7],
    ['-3.50', 'limit', '-3.50'],
    ['6000', 'fast_m_s', 6000],
    ['0,1 h', 'duration_s', 360],
  ] as const) {
    assert.equal(suggestNumberForString(text, member), `write ${number}, a number without quotes`, text);
  }
});

test('a unit that does not fit the member is named with what it has to be', () => {
  assert.equal(suggestNumberForString('5 km', 'duration_s'), 'it must be a number of seconds');
  assert.equal(suggestNumberForString('5 min', 'radius_m'), 'it must be a number of metres');
  for (const text of ['', 'soon', '5 5', '1.2.3', '5 km/h']) {
    assert.equal(suggestNumberForString(text, 'duration_s'), undefined, text);
  }
});
