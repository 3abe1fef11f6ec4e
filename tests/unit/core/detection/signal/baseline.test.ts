import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BaselineTracker, type Baseline } from '../../../../../core/detection/signal/baseline.ts';
import { deviceRuleSchema, type DeviationRule } from '../../../../../core/detection/rules/rule.ts';

function ruleWith(changes: Record<string, unknown>): DeviationRule {
  const rule = deviceRuleSchema.parse({
    kind: 'deviation',
    id: 'rule',
    version: 1,
    severity: 'Minor',
    headline: 'Rule',
    scope: { metrics: ['x'] },
    when: 'above',
    limit: 4,
    clear_limit: 3,
    long_s: 10,
    noise_floor: 1,
    ...changes,
  });
  assert.ok(rule.kind === 'deviation');
  return rule;
}

const score = (changes: Record<string, unknown> = {}) => ruleWith({ measure: 'z_score', ...changes });
const ratio = (changes: Record<string, unknown> = {}) => ruleWith({ measure: 'sta_lta', short_s: 1, ...changes });

/** Old enough to be compared with. */
const MEANS: Baseline = { measure: 'z_score', sinceUs: 0, atUs: 1000e6, settled: true, level: 20, spread: 4 };
const ENERGIES: Baseline = { ...MEANS, measure: 'sta_lta', level: 4, spread: 4 };

function measureDeviation(rule: DeviationRule, before: Baseline | undefined, amplitude: number, timeUs: number) {
  const tracker = new BaselineTracker(rule, before);
  const value = tracker.add(amplitude, timeUs);
  return { baseline: tracker.state, value: tracker.isSettled ? value : undefined };
}

function baselineAt(before: Baseline | undefined, timeUs: number): Baseline {
  const tracker = new BaselineTracker(score(), before);
  tracker.rewindTo(timeUs);
  return tracker.state;
}

const largestAmplitude = (rule: DeviationRule, state: Baseline | undefined): number =>
  new BaselineTracker(rule, state).maxAmplitude;

const rounded = (value: number | undefined) => Math.round((value ?? NaN) * 1e6) / 1e6;

test('a value is compared with the mean and the deviation of what was before it', () => {
  const measured = measureDeviation(score(), MEANS, 26, 1000.1e6);
  assert.equal(measured.value, 3);
  // The sample has a share of 1 - e^-0.01 in the mean and in the variance.
  const share = 1 - Math.exp(-0.01);
  assert.equal(rounded(measured.baseline.level), rounded(20 + share * 6));
  assert.equal(rounded(measured.baseline.spread), rounded((1 - share) * (4 + share * 36)));
  assert.equal(measureDeviation(score(), MEANS, 14, 1000.1e6).value, -3);
  assert.equal(measureDeviation(score({ noise_floor: 6 }), MEANS, 26, 1000.1e6).value, 1, 'it is never quieter');
});

test('energies of a short and a long window are compared, with the noise of before', () => {
  const measured = measureDeviation(ratio(), ENERGIES, 10, 1000.1e6);
  const [short, long] = [1 - Math.exp(-0.1), 1 - Math.exp(-0.01)];
  assert.equal(rounded(measured.baseline.level), rounded(4 + short * 96));
  assert.equal(rounded(measured.baseline.spread), rounded(4 + long * 96));
  assert.equal(rounded(measured.value), rounded((4 + short * 96) / 4));
  assert.equal(
    rounded(measureDeviation(ratio({ noise_floor: 4 }), ENERGIES, 10, 1000.1e6).value),
    rounded((4 + short * 96) / 16),
  );
  const afterGap = measureDeviation(ratio(), ENERGIES, 10, 1005e6);
  assert.equal(afterGap.baseline.level, 4 + 96 / 8, 'one sample is an eighth of a window at most');
});

test('a young baseline is the mean of all that there was, and tells nothing before it is as old as its window', () => {
  const first = measureDeviation(score(), undefined, 10, 0);
  assert.deepEqual(first, {
    baseline: { measure: 'z_score', sinceUs: 0, atUs: 0, level: 10, spread: 0 },
    value: undefined,
  });
  const second = measureDeviation(score(), first.baseline, 12, 1e6);
  assert.deepEqual([second.baseline.level, second.baseline.spread, second.value], [11, 1, undefined]);
  const third = measureDeviation(score(), second.baseline, 14, 2e6);
  assert.deepEqual([rounded(third.baseline.level), third.value], [12.499999, undefined]);
  const young = { ...MEANS, settled: undefined, sinceUs: 990.1e6 };
  assert.equal(measureDeviation(score(), young, 20, 1000.1e6 - 1).value, undefined);
  assert.equal(measureDeviation(score(), young, 20, 1000.1e6).value, 0);
});

test('what was going on when the baseline began is measured after the first quiet', () => {
  const young = { ...MEANS, settled: undefined };
  const loud = measureDeviation(score(), young, 27, 1000.1e6);
  assert.deepEqual([loud.value, loud.baseline.settled], [undefined, undefined]);
  const quiet = measureDeviation(score(), young, 26, 1000.1e6);
  assert.deepEqual([quiet.value, quiet.baseline.settled], [3, true]);
});

test('after a gap longer than the window, or for another measure, it begins anew', () => {
  assert.equal(measureDeviation(score(), MEANS, 26, 1010e6).baseline.sinceUs, 0);
  assert.equal(measureDeviation(score(), MEANS, 26, 1010e6 + 1).baseline.sinceUs, 1010e6 + 1);
  assert.deepEqual(measureDeviation(ratio(), MEANS, 3, 1001e6).baseline, {
    measure: 'sta_lta',
    sinceUs: 1001e6,
    atUs: 1001e6,
    level: 9,
    spread: 9,
  });
});

test('a baseline is as old as before when time goes back', () => {
  assert.equal(baselineAt(undefined, 5).atUs, NaN);
  assert.deepEqual(baselineAt(MEANS, 1000e6), MEANS);
  assert.deepEqual(baselineAt(MEANS, 990e6), { ...MEANS, atUs: 990e6, sinceUs: -10e6 });
});

test('a sample counts up to the amplitude that takes as long as a spike to reach the limit', () => {
  assert.equal(largestAmplitude(ratio({ spike_s: 0.25 }), ENERGIES), Math.sqrt(4 * 4 * 4));
  assert.equal(largestAmplitude(ratio({ spike_s: 0.25, noise_floor: 3 }), ENERGIES), Math.sqrt(9 * 4 * 4));
  for (const [rule, baseline] of [
    [ratio(), ENERGIES],
    [ratio({ spike_s: 0.25 }), undefined],
    [score(), MEANS],
  ] as const) {
    assert.equal(largestAmplitude(rule, baseline), Infinity);
  }
  const spike = measureDeviation(ratio({ spike_s: 0.25 }), ENERGIES, 1000, 1005e6);
  assert.equal(spike.baseline.level, 4 + (64 - 4) / 8);
});

test('no value is too large to be written', () => {
  const loud = measureDeviation(score(), { ...MEANS, level: -1.7e308 }, 1.7e308, 1000.1e6);
  assert.equal(loud.value, Number.MAX_VALUE / 2);
  assert.ok(Number.isFinite(loud.baseline.spread));
});
