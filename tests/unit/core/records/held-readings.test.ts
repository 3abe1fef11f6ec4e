import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { holdReadings } from '../../../../core/records/held-readings.ts';

const DAY = 1440;
const END = 4 * DAY;
const LIMIT = 8;

/** The true temperature in each minute: a slow drift, perhaps the compressor's cycle, and two openings of the door a day. */
const fridges = fc
  .record({
    cycle: fc.constantFrom(0, 0, 1),
    drift: fc.integer({ min: 0, max: 10 }),
    phase: fc.integer({ min: 0, max: 6 }),
    openings: fc.array(fc.tuple(fc.nat(300), fc.integer({ min: 2, max: 9 }), fc.integer({ min: 10, max: 150 })), {
      minLength: 8,
      maxLength: 8,
    }),
  })
  .map(({ cycle, drift, phase, openings }) =>
    Array.from({ length: END }, (_, minute) => {
      const [after, rise, length] = openings[Math.floor(minute / 720)]!;
      const progress = ((minute % 720) - 200 - after) / length;
      const door = progress > 0 && progress < 1 ? rise * Math.sin(Math.PI * progress) : 0;
      return 4 + (drift / 20) * Math.sin(phase + minute / 300) + cycle * Math.sin(minute / 16) + door;
    }),
  );

interface Sensor {
  /** The longest wait after a report in this minute. */
  readonly intervalAt: (minute: number) => number;
  readonly threshold?: number;
  /** Its heartbeat follows the clock, instead of the last report. */
  readonly isOnClock?: boolean;
}
const steady = (interval: number): Sensor => ({ intervalAt: () => interval });
const changing = (before: number, after: number) =>
  fc.integer({ min: DAY, max: 3 * DAY }).map((at): Sensor => ({ intervalAt: (now) => (now < at ? before : after) }));
const onChange = (isOnClock: boolean) =>
  fc
    .tuple(fc.constantFrom(30, 60, 120), fc.constantFrom(0.2, 0.5, 1))
    .map(([heartbeat, threshold]): Sensor => ({ ...steady(heartbeat), threshold, isOnClock }));

const SENSORS = {
  steady: fc.constantFrom(2, 5, 10, 60).map(steady),
  'steady with jitter': fc
    .constantFrom(5, 10, 60)
    .map((interval): Sensor => ({ intervalAt: (minute) => interval + Math.round(Math.sin(minute)) })),
  'on change, with a heartbeat': onChange(false),
  'on change, with a heartbeat on the clock': onChange(true),
  'from USB to battery': changing(10, 120),
  'from battery to USB': changing(120, 10),
};

function reportsOf(truth: readonly number[], { intervalAt, threshold = Infinity, isOnClock }: Sensor): number[] {
  const minutes = [0];
  for (let minute = 1, last = 0; minute < END; minute += 1) {
    const isDue = isOnClock ? minute % intervalAt(last) === 0 : minute - last >= intervalAt(last);
    if (isDue || Math.abs(truth[minute]! - truth[last]!) >= threshold) minutes.push((last = minute));
  }
  return minutes;
}

const hold = (starts: number[], end: number, valueAt = (_minute: number) => 4, gapMinutes?: number) =>
  holdReadings({ starts, ends: starts.map((start) => start + 1), means: starts.map(valueAt) }, [0, end], gapMinutes);
const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const every = (step: number, from: number, to: number): number[] =>
  Array.from({ length: Math.ceil((to - from) / step) }, (_, index) => from + index * step);

for (const [name, sensors] of Object.entries(SENSORS)) {
  test(`${name}: the figures follow the true temperature, and only withheld reports are a gap`, async () => {
    const property = fc.property(fridges, sensors, fc.integer({ min: 300, max: END - 900 }), (truth, sensor, lost) => {
      const minutes = reportsOf(truth, sensor);
      // A heartbeat of over an hour that never occurs cannot be learned.
      const heartbeat = sensor.intervalAt(0);
      fc.pre(heartbeat <= 60 || minutes.some((minute, at) => minutes[at + 1] === minute + heartbeat));
      const { weights, gaps, means } = hold(minutes, END, (minute) => truth[minute]!);
      assert.deepEqual(gaps, []);

      // A sensor without a threshold is as far from the truth as the temperature moves between its reports.
      const errors = minutes.flatMap((from, at) =>
        truth.slice(from, minutes[at + 1]).map((value) => Math.abs(value - truth[from]!)),
      );
      const mean = sum(means.map((value, at) => value * weights[at]!)) / sum(weights);
      assert.ok(Math.abs(mean - sum(truth) / END) <= (sensor.threshold ?? sum(errors) / END + 0.02), `mean ${mean}`);

      const crossings = every(1, 1, END).filter((minute) => truth[minute]! > LIMIT !== truth[minute - 1]! > LIMIT);
      const reportAround = (minute: number): number =>
        (minutes.find((each) => each >= minute) ?? END) - minutes.findLast((each) => each < minute)!;
      const outside = sum(weights.filter((_, at) => means[at]! > LIMIT));
      assert.ok(Math.abs(outside - truth.filter((value) => value > LIMIT).length) <= sum(crossings.map(reportAround)));

      // Within hours of a change of interval, the slower one applies.
      const interval = Math.max(...[-360, 0, 360].map((offset) => sensor.intervalAt(lost + offset)));
      const back = lost + 4 * interval;
      const received = minutes.filter((minute) => minute < lost || minute >= back);
      const broken = hold(received, END, (minute) => truth[minute]!);
      const last = received.findLastIndex((minute) => minute < lost);
      assert.deepEqual(broken.gaps, [[received[last]! + broken.weights[last]!, received[last + 1]]]);
    });
    await fc.assert(property, { endOnFailure: true, numRuns: 8 });
  });
}

test('an outage of the same length every night is a gap each time', () => {
  const isReceived = (minute: number): boolean => minute % DAY <= 120 || minute % DAY >= 360;
  for (const step of [10, 60]) {
    assert.deepEqual(
      hold(every(step, 0, END).filter(isReceived), END).gaps,
      [0, 1, 2, 3].map((day) => [day * DAY + 120 + step, day * DAY + 360]),
    );
  }
});

test('bursts that repeat the value, as when another metric changes, leave the heartbeat as it is', () => {
  const bursts = [301, 421, 541].flatMap((from) => every(1, from, from + 20));
  const minutes = [...every(60, 0, DAY), ...bursts].sort((a, b) => a - b);
  assert.deepEqual(hold(minutes, DAY).gaps, []);
});

test('an hourly heartbeat that shows only while a failed fridge rests is no gap', () => {
  let minute = 0;
  const changes = every(1, 0, 300).map((at) => (minute += 2 + ((at * 7) % 11)));
  const minutes = [...changes, minute + 61, minute + 120, ...changes.map((each) => minute + 120 + each)];
  assert.deepEqual(hold(minutes, minutes.at(-1)!, (at) => 4 + 0.3 * (minutes.indexOf(at) % 2)).gaps, []);
});

test('the last report of a burst holds for a heartbeat, and its gap starts then', () => {
  const minutes = [...every(60, 0, 600), ...every(1, 600, 620)];
  assert.deepEqual(hold(minutes, DAY, (minute) => Math.max(600, minute)).gaps, [[679, DAY]]);
});

test('the newest reading holds until the end, unless a gap follows it', () => {
  const { weights, gaps } = hold([0, 1], 21);
  assert.deepEqual([weights, gaps], [[1, 20], []]);
});

test('readings five minutes apart are a gap, whose minutes count in no figure', () => {
  const until = (minute: number) => hold([0, minute], minute + 1, undefined, 5);
  assert.deepEqual([until(5).gaps, until(5).weights[0]], [[[1, 5]], 1]);
  assert.deepEqual([until(4).gaps, until(4).weights[0]], [[], 4]);
});
