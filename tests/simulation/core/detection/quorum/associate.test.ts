import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { EMPTY_QUORUM_STATE, type QuorumState } from '../../../../../core/detection/quorum/quorum-state.ts';
import { distanceM } from '../../../../../core/geo/position.ts';
import { arrivalUs, quakeRule, raised, square, START_US, type Source } from '../../../../support/wave-triggers.ts';
import { DEVICES, kinds, ordered, quake, QUAKE, run, type Step, told } from '../../../../support/quorum-course.ts';
import { sweep } from '../../../../support/sweeps.ts';

/** With more than 20 stations, a source is located from a selection of them. */
const devices = sweep({ sample: square(5, 7), whole: DEVICES });

test('the whole quake is one alert that is updated as more devices feel it, and clears when it is over', () => {
  const course = run(quakeRule(), quake(QUAKE), { untilUs: START_US + 120e6 });
  assert.equal(kinds(course)[0], 'raised');
  assert.equal(kinds(course).at(-1), 'cleared');
  assert.ok(
    kinds(course)
      .slice(1, -1)
      .every((kind) => kind === 'updated') && kinds(course).length >= 4,
    kinds(course).join(),
  );
  assert.equal(new Set(course.transitions.map(({ subject }) => subject)).size, 1);
  assert.deepEqual(course.state, EMPTY_QUORUM_STATE);
});

test('two quakes at once, far enough apart, are two alerts', () => {
  const other: Source = { lat: 47.42, lon: 19.62, timeUs: START_US + 0.5e6 };
  const here = { ...QUAKE, lat: 47.05, lon: 19.08 };
  const near = (source: Source, rival: Source): Step[] =>
    quake(source).filter(({ news: { trigger } }) => {
      const mine = arrivalUs(source, trigger.position);
      return mine <= arrivalUs(rival, trigger.position);
    });
  const course = run(quakeRule(), ordered([...near(here, other), ...near(other, here)]), { untilUs: START_US + 120e6 });
  const places = course.transitions.filter(({ kind }) => kind === 'raised').map(({ position }) => position);
  assert.equal(places.length, 2, told(course).join());
  for (const source of [here, other]) {
    assert.ok(
      places.some((place) => distanceM(place, source) < 15_000),
      JSON.stringify(places),
    );
  }
});

test('triggers at random, and what moves with the speed of sound, convince nobody', async () => {
  // Without a bias towards small numbers: what comes in one moment from one place is a quake.
  const second = fc.noBias(fc.integer({ min: 0, max: 300_000 }));
  await fc.assert(
    fc.property(fc.array(fc.tuple(second, fc.noBias(fc.nat(DEVICES.length - 1))), { maxLength: 60 }), (noises) => {
      const steps = noises.flatMap(([ms, index]) => {
        const device = DEVICES[index];
        const onsetUs = START_US + ms * 1000;
        return device === undefined ? [] : [{ news: raised(device, onsetUs), nowUs: onsetUs + 0.5e6 }];
      });
      assert.deepEqual(run(quakeRule(), ordered(steps)).transitions, []);
    }),
    { numRuns: sweep({ sample: 2, whole: 8 }) },
  );
  const thunder = DEVICES.map((device) => {
    const onsetUs = Math.round(START_US + (distanceM(device.position, QUAKE) / 340) * 1e6);
    return { news: raised(device, onsetUs), nowUs: onsetUs + 0.5e6 };
  });
  assert.deepEqual(run(quakeRule(), ordered(thunder)).transitions, []);
});

test('devices that should have heard it and have not keep it from being an alert, unless they are not there', () => {
  const deaf = (index: number): boolean => index % 3 !== 0;
  const hearing = DEVICES.filter((_, index) => !deaf(index));
  const steps = quake(QUAKE, { devices: hearing }).map((step) => ({ ...step, nowUs: step.nowUs + 10e6 }));
  assert.deepEqual(run(quakeRule(), steps).transitions, []);
  assert.equal(kinds(run(quakeRule(), steps, { devices: hearing }))[0], 'raised');
  assert.equal(kinds(run(quakeRule({ fraction: 0.2 }), steps))[0], 'raised');
});

test('a stronger quake in the shaking of a weaker one makes its alert more severe', () => {
  const steps = quake(QUAKE, { devices });
  const again = quake({ ...QUAKE, timeUs: START_US + 30e6 }, { devices, peak: 3 });
  const course = run(quakeRule(), [...steps, ...again], { devices, untilUs: START_US + 200e6 });
  const severities = course.transitions.map(({ kind, severity }) => `${kind} ${severity}`);
  assert.ok(severities.includes('updated Extreme'), severities.join());
});

test('a quake after the alert of another one has cleared is another alert', () => {
  const again = quake({ ...QUAKE, timeUs: START_US + 120e6 }, { devices });
  const course = run(quakeRule(), [...quake(QUAKE, { devices }), ...again], { devices, untilUs: START_US + 300e6 });
  assert.equal(kinds(course).filter((kind) => kind === 'raised').length, 2, kinds(course).join());
  assert.equal(kinds(course).filter((kind) => kind === 'cleared').length, 2);
});

/** Onsets are a little off, and what is told takes up to two seconds on its way. */
const anyDelays = fc.array(fc.integer({ min: 0, max: 2000 }), { minLength: 64, maxLength: 64 });

test('the same news again changes nothing, and state that was kept and read goes on alike', async () => {
  await fc.assert(
    fc.property(anyDelays, (delays) => {
      const steps = ordered(
        quake(QUAKE, { devices }).map(({ news, nowUs }, index) => ({
          news,
          nowUs: nowUs + (delays[index] ?? 0) * 1000,
        })),
      );
      const options = { devices, untilUs: START_US + 100e6 };
      const once = run(quakeRule(), steps, options);
      const twice = steps.flatMap((step) => [step, step]);
      assert.deepEqual(told(run(quakeRule(), twice, options)), told(once));
      const kept = run(quakeRule(), steps, {
        ...options,
        keep: (state) => JSON.parse(JSON.stringify(state)) as QuorumState,
      });
      assert.deepEqual(kept.transitions, once.transitions);
      assert.equal(once.transitions.filter(({ kind }) => kind === 'raised').length, 1, 'in whatever order they come');
    }),
    { numRuns: sweep({ sample: 1, whole: 2 }) },
  );
});
