import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { matchesCode } from '../../../../core/seismic-formats/code-patterns.ts';
import { parseFdsnTime } from '../../../../core/seismic-formats/fdsn-time.ts';
import { estimateRateHz } from '../../../../core/seismic-formats/sample-rate.ts';
import { element } from '../../../../core/seismic-formats/xml.ts';

test('a time without a zone is UTC, and keeps its microseconds', () => {
  const midnightMs = Date.UTC(2020, 1, 29);
  assert.equal(parseFdsnTime('2020-02-29'), midnightMs);
  assert.equal(parseFdsnTime('2020-02-29T00:00:01.000250'), midnightMs + 1000.25);
  assert.equal(parseFdsnTime('2020-02-29T02:00:00+02:00'), midnightMs);
  for (const text of ['', '2021-02-29', '2020-13-01', '2020-01-01T25:00:00', '1577836800'])
    assert.equal(parseFdsnTime(text), undefined, text);
});

test('wildcards match like their regular expression', async () => {
  const textOf = (letters: string, maxLength: number) =>
    fc.string({ unit: fc.constantFrom(...letters.split('')), maxLength });
  await fc.assert(
    fc.property(textOf('AB?*', 8), textOf('AB', 5), (pattern, code) => {
      const expected = new RegExp(`^${pattern.replaceAll('?', '.').replaceAll('*', '.*')}$`).test(code);
      assert.equal(matchesCode([pattern], code), expected);
    }),
    { numRuns: 2000 },
  );
});

test('the rate ignores gaps and rounded timestamps', () => {
  const timesUs = Array.from({ length: 64 }, (_, index) => 1000 * Math.round(12.5 * index) + (index > 40 ? 5e6 : 0));
  assert.equal(Math.round(estimateRateHz(timesUs) ?? 0), 80);
  assert.deepEqual([estimateRateHz([0]), estimateRateHz([0, 60e6, 120e6])], [undefined, undefined]);
});

test('text cannot become markup or contain characters that XML forbids', () => {
  assert.equal(
    element('a', ['</a>\u0001\ud800', element('b', 0), null], { c: '"&', d: undefined }).markup,
    '<a c="&quot;&amp;">&lt;/a&gt;??<b>0</b></a>',
  );
});
