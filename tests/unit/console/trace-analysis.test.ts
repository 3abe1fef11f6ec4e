import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  commonScale,
  judgeTrace,
  measureTrace,
  visibleWindowMs,
} from '../../../console/pages/overview/trace-analysis.ts';

const trace = (amplitudeAt: (bucket: number) => number, length = 300) =>
  measureTrace(
    new Map(Array.from({ length }, (_, at) => [at * 200, [9.81 - amplitudeAt(at), 9.81 + amplitudeAt(at)] as const])),
  );

test('a stuck and a noisy station stand out, but neither a passing lorry nor a station that just started does', () => {
  const quiet = [0.002, 0.003, 0.004].map((noise) => trace(() => noise));
  const all = [...quiet, trace(() => 0), trace(() => 0.15), trace((at) => (at < 100 ? 0.5 : 0.003)), trace(() => 0, 3)];
  assert.deepEqual(
    all.map((each) => judgeTrace(each, all)),
    [undefined, undefined, undefined, 'flat', 'noisy', undefined, undefined],
  );
  assert.equal(commonScale([...quiet, trace(() => 0), trace(() => 0.15)]), 0.01, 'set by the typical station');
});

test('the window covers the samples at hand, up to a minute', () => {
  const windowOf = (ageMs: number) =>
    visibleWindowMs([new Map(), new Map([[100_000 - ageMs, [0, 1] as const]])], 100_000);
  assert.deepEqual([1000, 33_000, 61_000].map(windowOf), [25_000, 35_000, 60_000]);
});
