import assert from 'node:assert/strict';
import { test } from 'node:test';
import { distanceM } from '../../../../../core/geo/position.ts';
import { quakeRule, raised, START_US, triggerOf, type TestDevice } from '../../../../support/wave-triggers.ts';
import { DEVICES, kinds, ordered, quake, QUAKE, run, type Step, told } from '../../../../support/quorum-course.ts';

test('k devices that one wave reaches raise one alert, with the first trigger as its subject and what convinced it', () => {
  const steps = quake(QUAKE);
  const course = run(quakeRule(), steps.slice(0, 4));
  assert.deepEqual(told(course), [`raised ${steps[0]?.news.trigger.id}`]);
  const [alert] = course.transitions;
  assert.ok(alert !== undefined);
  assert.ok(distanceM(alert.position, QUAKE) < 10_000, String(distanceM(alert.position, QUAKE)));
  assert.equal(alert.evidence.rule_version, 4);
  assert.equal(alert.evidence.limit, 4);
  assert.equal(alert.evidence.measure, 4);
  assert.equal(alert.evidence.readings.length, 4);
  assert.ok((alert.evidence.fraction ?? 0) >= 0.5 && (alert.evidence.origin?.error_m ?? 0) > 0);
  assert.deepEqual(run(quakeRule(), steps.slice(0, 3)).transitions, []);
});

test('one site and one owner have one vote, however many devices they have', () => {
  const steps = quake(QUAKE).slice(0, 10);
  const withSame = (changes: Partial<TestDevice>): Step[] =>
    steps.map(({ news, nowUs }) => ({ news: { ...news, trigger: { ...news.trigger, ...changes } }, nowUs }));
  assert.deepEqual(run(quakeRule(), withSame({ owner: 'one' })).transitions, []);
  assert.deepEqual(run(quakeRule(), withSame({ site: 'one' })).transitions, []);
  assert.deepEqual(kinds(run(quakeRule(), withSame({ owner: null, site: null }))).slice(0, 1), ['raised']);
  const oneLies = steps.map(({ news, nowUs }, index) => ({
    news: { ...news, trigger: { ...news.trigger, owner: index < 7 ? 'liar' : news.trigger.owner } },
    nowUs,
  }));
  const course = run(quakeRule(), oneLies);
  assert.deepEqual(kinds(course), ['raised'], 'one vote of the liar and three of others');
  assert.deepEqual(course.transitions[0]?.evidence.readings.length, 4);
});

test('severity follows what half of k devices have reached: one that lies does not make it extreme', () => {
  const steps = quake(QUAKE).slice(0, 6);
  const [first, second] = steps;
  assert.ok(first !== undefined && second !== undefined);
  const grown = ({ news }: Step, peak: number): Step => ({
    news: { kind: 'updated', trigger: { ...news.trigger, peak } },
    nowUs: START_US + 20e6,
  });
  const one = run(quakeRule(), [...steps, grown(first, 9)]);
  assert.ok(one.transitions.every(({ severity }) => severity === 'Moderate'));
  const two = run(quakeRule(), [...steps, grown(first, 9), grown(second, 3)]);
  assert.equal(two.transitions.at(-1)?.kind, 'updated');
  assert.equal(two.transitions.at(-1)?.severity, 'Extreme');
});

test('an alert is cancelled when it turns out that most devices around have not felt it, and its triggers were false', () => {
  const steps = quake(QUAKE);
  // Every second of those that are reached, told before the others can have felt it.
  const odd = steps.filter((_, index) => index % 4 === 0).slice(0, 4);
  const nowUs = odd.at(-1)?.nowUs ?? 0;
  const rule = quakeRule({ fraction: 0.9, quarantine: { triggers: 1, within_s: 600 } });
  const course = run(
    rule,
    odd.map(({ news }) => ({ news, nowUs: nowUs - 1e6 })),
    { untilUs: START_US + 30e6 },
  );
  assert.deepEqual([kinds(course)[0], kinds(course).at(-1)], ['raised', 'cancelled']);
  assert.equal(Object.keys(course.state.falseTriggers).length, 4);
});

test('one device far out, or one that shakes on, takes back no alert and makes no new one', () => {
  const steps = quake(QUAKE, { withinM: 14_000 });
  assert.ok(steps.length >= 8);
  const lastUs = steps.at(-1)?.nowUs ?? 0;
  const others = DEVICES.filter((device) => distanceM(device.position, QUAKE) > 25_000).slice(0, 3);
  const late = others.map((device, index) => ({
    news: raised(device, lastUs + index * 5e6),
    nowUs: lastUs + index * 5e6 + 0.5e6,
  }));
  const course = run(quakeRule(), [...steps, ...late], { untilUs: lastUs + 100e6 });
  assert.deepEqual([kinds(course)[0], kinds(course).at(-1)], ['raised', 'cleared']);
  assert.ok(!kinds(course).includes('cancelled') && kinds(course).filter((kind) => kind === 'raised').length === 1);
});

test('what shakes before the wave can have come is no part of its alert', () => {
  const steps = quake(QUAKE).slice(0, 9);
  const last = steps.at(-1);
  assert.ok(last !== undefined);
  const { trigger } = last.news;
  const early: Step = { ...last, news: { kind: 'raised', trigger: { ...trigger, onsetUs: trigger.onsetUs - 5e6 } } };
  const { state } = run(quakeRule(), [...steps.slice(0, 8), early]);
  assert.deepEqual(
    state.open.map(({ device }) => device),
    [trigger.device],
  );
  assert.equal(state.events[0]?.members.length, 8);
});

test('nothing is raised for the past', () => {
  const steps = quake(QUAKE).map((step) => ({ ...step, nowUs: step.nowUs + 600e6 }));
  assert.deepEqual(run(quakeRule(), steps).transitions, []);
});

test('a flood of one owner pushes the vote of nobody else out', () => {
  const steps = quake(QUAKE).slice(0, 4);
  const [first, ...others] = steps;
  assert.ok(first !== undefined);
  const flood = Array.from({ length: 600 }, (_, index) => ({
    news: raised(
      { device: `flood-${index}`, site: null, owner: 'flood', position: { lat: 47.5, lon: 19.6 } },
      first.nowUs,
    ),
    nowUs: first.nowUs,
  }));
  const course = run(quakeRule(), [first, ...flood, ...others]);
  assert.equal(kinds(course)[0], 'raised');
  assert.ok(course.state.open.length < 20);
});

test('with k = 2 one device alone does not make an alert extreme either', () => {
  const steps = quake(QUAKE).slice(0, 2);
  const [one, other] = steps;
  assert.ok(one !== undefined && other !== undefined);
  const strong = { ...one, news: { ...one.news, trigger: { ...one.news.trigger, peak: 9 } } };
  assert.equal(run(quakeRule({ k: 2 }), [strong, other]).transitions[0]?.severity, 'Moderate');
});

test('a device that triggers all the time has no vote until it is quiet', () => {
  const rule = quakeRule({ quarantine: { triggers: 3, within_s: 100 } });
  const steps = quake({ ...QUAKE, timeUs: START_US + 60e6 }).slice(0, 4);
  const noisy = steps[1]?.news.trigger;
  assert.ok(noisy !== undefined);
  const chatter = (count: number, fromUs: number): Step[] =>
    Array.from({ length: count }, (_, index) => {
      const onsetUs = fromUs + index * 10e6;
      return { news: { kind: 'raised', trigger: triggerOf(noisy, onsetUs) }, nowUs: onsetUs + 0.5e6 };
    });
  assert.deepEqual(run(rule, [...chatter(3, START_US), ...steps]).transitions, []);
  const lastMinute = chatter(4, START_US + 60e6).map((step, index) => {
    const onsetUs = noisy.onsetUs - 2000 + index * 500;
    return { news: { kind: 'raised' as const, trigger: { ...step.news.trigger, onsetUs } }, nowUs: onsetUs + 0.5e6 };
  });
  const [a, , c, d] = steps;
  assert.ok(a !== undefined && c !== undefined && d !== undefined);
  assert.deepEqual(run(rule, ordered([a, ...lastMinute, c, d])).transitions, [], 'nor with a trigger of before');
  assert.deepEqual(kinds(run(rule, [...chatter(2, START_US), ...steps])), ['raised']);
  assert.deepEqual(kinds(run(rule, [...chatter(3, START_US - 200e6), ...steps])), ['raised']);
});

test('without a wave a quorum is k devices within a distance and a window, as of flood gauges', () => {
  const rule = quakeRule({ wave: undefined, window_s: 600, k: 3, fraction: 0, within_m: 10_000, clear_after_s: 3600 });
  const gauges = [0, 1, 8, 40].map((index) => DEVICES[index]).filter((device) => device !== undefined);
  const steps = gauges.map((device, index) => ({
    news: raised(device, START_US + index * 200e6),
    nowUs: START_US + index * 200e6 + 1e6,
  }));
  const course = run(rule, steps, { untilUs: START_US + 5000e6 });
  assert.deepEqual(kinds(course), ['raised', 'cleared']);
  assert.equal(course.transitions[0]?.evidence.origin, undefined);
  assert.deepEqual(
    run(
      rule,
      steps.filter((_, index) => index !== 1),
    ).transitions,
    [],
    'one of three is too far away',
  );
});
