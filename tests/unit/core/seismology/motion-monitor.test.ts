import assert from 'node:assert/strict';
import { test } from 'node:test';
import { motionMonitorStateSchema } from '../../../../contracts/redis/motion.ts';
import {
  processMotionSamples,
  initialMotionMonitorState,
  type MotionMonitorState,
} from '../../../../core/seismology/motion-monitor.ts';
import type { MotionReport } from '../../../../core/seismology/motion.ts';
import { gaussianAt } from '../../../../firmware-sim/random.ts';

const START_US = 1_700_000_000e6;
const SETTINGS = { noiseFloor: 0.00133, warmUpS: 20, canPick: true };
const ONSET_S = 10;

type Signal = (elapsedS: number) => number;

/** One message for each second and axis: gravity on one axis, the signal on another. */
function messagesOf(
  signal: Signal,
  { hz = 50, statedHz = hz, seconds = 25 }: { hz?: number; statedHz?: number; seconds?: number } = {},
) {
  return Array.from({ length: seconds }, (_, second) =>
    ['x', 'z'].map((metric, axis) => {
      const numbers = Array.from({ length: hz }, (__, sample) => second * hz + sample);
      return {
        metric,
        timesUs: Float64Array.from(
          numbers,
          (number) => START_US + Math.round((second + (number % hz) / statedHz) * 1e6),
        ),
        values: Float64Array.from(
          numbers,
          (number) => (axis === 0 ? signal(number / hz) : 9.81) + 0.0005 * gaussianAt(axis, number),
        ),
      };
    }),
  );
}

function reportsOf(
  messages: ReturnType<typeof messagesOf>,
  between = (state: MotionMonitorState) => state,
): MotionReport[] {
  let state = initialMotionMonitorState();
  return messages.flatMap((message) => {
    state = between(state);
    return processMotionSamples(state, message, SETTINGS) ?? [];
  });
}

/** 2 Hz and 0.5 m/s², after a ramp of one second. */
const tone: Signal = (elapsedS) =>
  Math.min(1, Math.max(0, elapsedS - ONSET_S)) * 0.5 * Math.sin(4 * Math.PI * elapsedS);

test('a quiet station reports nothing, also through an electrical spike', () => {
  assert.deepEqual(reportsOf(messagesOf((elapsedS) => (elapsedS === 12.5 ? 3 : 0))), []);
});

test('steady noise is not motion, wherever in a second the data begin', () => {
  const moving = [];
  for (let seed = 0; seed < 8; seed += 1) {
    for (let skipped = 0; skipped < 25; skipped += 1) {
      const noise: Signal = (elapsedS) => 0.01 * gaussianAt(seed, skipped, Math.round(elapsedS * 25));
      const [first = [], ...rest] = messagesOf(noise, { hz: 25, seconds: 8 });
      const partial = first.map(({ metric, timesUs, values }) => {
        return { metric, timesUs: timesUs.slice(skipped), values: values.slice(skipped) };
      });
      if (reportsOf([partial, ...rest]).length > 0) moving.push({ seed, skipped });
    }
  }
  assert.deepEqual(moving, []);
});

test('a step in the offset and a fill with zeros are not motion, also across checkpoints', () => {
  const restored = (state: MotionMonitorState) => motionMonitorStateSchema.parse(JSON.parse(JSON.stringify(state)));
  const messages = messagesOf((elapsedS) => (elapsedS < 9.95 ? 0 : 2));
  for (const { values } of messages.slice(15, 18).flat()) values.fill(0);
  assert.deepEqual(reportsOf(messages, restored), []);
});

test('a tone has its analytic velocity and displacement at any sample rate, also a misstated one', () => {
  for (const options of [{ hz: 30 }, { hz: 100 }, { hz: 30, statedHz: 31.25 }]) {
    const reports = reportsOf(messagesOf(tone, options));
    const { acceleration = 0, velocity = 0, displacement = 0 } = reports.at(-1)?.recent ?? {};
    const ratios = [acceleration / 0.5, (velocity * 4 * Math.PI) / 0.5, (displacement * (4 * Math.PI) ** 2) / 0.5];
    assert.ok(
      ratios.every((ratio) => Math.abs(ratio - 1) < 0.08),
      ratios.join(),
    );
    assert.ok(Math.abs(((reports[0]?.onsetUs ?? 0) - START_US) / 1e6 - ONSET_S) <= 0.2);
  }
});

test('a much stronger arrival is picked in the coda of the first', () => {
  const reports = reportsOf(messagesOf((elapsedS) => tone(elapsedS) * (elapsedS < 18 ? 0.1 : 1)));
  assert.deepEqual(
    reports.filter(({ isPick }) => isPick).map(({ onsetUs }) => Math.round((onsetUs - START_US) / 1e6)),
    [10, 18],
  );
});

test('a knock and a tilt are reported as faults, never as strong motion', () => {
  const knock: Signal = (elapsedS) =>
    elapsedS < ONSET_S ? 0 : 3 * Math.exp((ONSET_S - elapsedS) / 0.1) * Math.sin(90 * elapsedS);
  for (const [fault, signal] of [
    ['knock', knock],
    ['tilt', (elapsedS: number) => 2 * Math.min(1, Math.max(0, (elapsedS - ONSET_S) / 0.2))],
  ] as const) {
    const reports = reportsOf(messagesOf(signal));
    assert.equal(reports.at(-1)?.fault, fault);
    assert.ok(reports.every(({ strong }) => strong === undefined));
  }
});

test('a checkpoint after each message, a repeated message and axes sent apart change nothing', () => {
  const messages = messagesOf(tone);
  const expected = JSON.stringify(reportsOf(messages));
  assert.ok(expected.includes('peakIntensity'));
  const restored = (state: MotionMonitorState) => motionMonitorStateSchema.parse(JSON.parse(JSON.stringify(state)));
  const same = (reports: readonly MotionReport[]) =>
    assert.deepEqual(JSON.parse(JSON.stringify(reports)), JSON.parse(expected));
  same(reportsOf(messages, restored));
  same(reportsOf(messages.flatMap((message) => [message, message])));
  const apart = reportsOf(messages.flatMap((message) => message.map((axis) => [axis])));
  assert.deepEqual(apart.at(-1)?.peak, reportsOf(messages).at(-1)?.peak);
});

test('a checkpoint keeps all that a shaken monitor knows', () => {
  reportsOf(messagesOf(tone), (state) => {
    const stored: unknown = JSON.parse(JSON.stringify(state));
    assert.deepEqual(motionMonitorStateSchema.parse(stored), stored);
    return state;
  });
});

test('after a gap the integration restarts, and invents no displacement', () => {
  const messages = messagesOf(tone);
  const whole = reportsOf(messages).at(-1)?.peak.displacement ?? 0;
  const interrupted =
    reportsOf(messages.filter((_, second) => second !== 15 && second !== 16)).at(-1)?.peak.displacement ?? 0;
  assert.ok(interrupted < 1.2 * whole, `${interrupted} against ${whole}`);
});
