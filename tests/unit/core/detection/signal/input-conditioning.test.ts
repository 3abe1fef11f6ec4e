import assert from 'node:assert/strict';
import { test } from 'node:test';
import { HighPassFilter } from '../../../../../core/detection/signal/high-pass.ts';
import { InputFilter, type InputFilterState } from '../../../../../core/detection/signal/input-conditioning.ts';

/** Restores a filter from its state for each sample. */
function conditionInput(
  { largestStep, highpass_hz: cutOffHz }: { largestStep: number; highpass_hz?: number },
  before: InputFilterState | undefined,
  value: number,
  elapsedS: number,
) {
  const filter = new InputFilter(cutOffHz, before);
  const output = filter.add(value, largestStep, elapsedS);
  return { state: filter.state, output };
}

function outputsOf(largestStep: number, values: readonly number[]): readonly number[] {
  let state: InputFilterState | undefined;
  return values.map((value) => {
    const next = conditionInput({ largestStep }, state, value, 0.01);
    state = next.state;
    return next.output;
  });
}

test('a step is believed at once up to the largest one, up and down, and beyond it when the next sample has it too', () => {
  assert.deepEqual(outputsOf(5, [10, 15, 10, 5]), [10, 15, 10, 5]);
  assert.deepEqual(outputsOf(5, [10, 15.1, 10]), [10, 10, 10]);
  assert.deepEqual(outputsOf(5, [10, 4.9, 10]), [10, 10, 10]);
  assert.deepEqual(outputsOf(5, [10, 20, 20, 21]), [10, 10, 20, 21]);
  assert.deepEqual(outputsOf(5, [100]), [100]);
});

test('a step dies away in a high-pass of second order, by its time constant', () => {
  const cutOffHz = 1 / (2 * Math.PI);
  const filter = new HighPassFilter(cutOffHz, [3, 0, 0]);
  assert.deepEqual(filter.state, [3, 0, 0]);
  assert.equal(filter.add(4, 1), 0.25);
  assert.deepEqual(filter.state, [4, 0.5, 0.25]);
  filter.add(4, 1);
  assert.deepEqual(filter.state, [4, 0.25, 0]);
  filter.add(4, 3);
  assert.deepEqual(filter.state, [4, 0.0625, -0.046875]);
});

test('what is conditioned goes through the high-pass without the spike', () => {
  const settings = { largestStep: 5, highpass_hz: 1 / (2 * Math.PI) };
  const first = conditionInput(settings, undefined, 3, 1);
  assert.deepEqual(first, { state: { value: 3, passed: [3, 0, 0] }, output: 0 });
  const spike = conditionInput(settings, first.state, 99, 1);
  assert.deepEqual(spike, { state: { value: 3, doubted: true, passed: [3, 0, 0] }, output: 0 });
  assert.equal(conditionInput(settings, spike.state, 4, 1).output, 0.25);
});
