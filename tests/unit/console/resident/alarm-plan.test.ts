import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AlarmPlan, type Situation } from '../../../../console/resident/live/alarm-plan.ts';
import { assessAt, createTestExposure } from '../../../../console/resident/state/earthquakes.ts';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import type { Exposure } from '../../../../core/place-warning/assess.ts';
import { selectWarnings } from '../../../../core/place-warning/briefing.ts';
import { decide, DEFAULT_PREFERENCES, NOT_TOLD, silence, type Told } from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { at, DRILL, estimateOf, FALSE_ALARM, HOME, publish } from '../../../support/place-warning.ts';

const QUIET = { warnings: [], place: HOME.name, canWarn: true, isAlarmMode: false, language: 'en' } as const;
const exposureOf = (transition: Transition) => assessAt(earthquakeOfTransition(transition), HOME);

/** Every change of the sound and every sentence, with its second. */
function listen(
  untilS: number,
  versions: readonly Exposure[],
  { silencedS = NaN, ...changes }: Partial<Situation> & { silencedS?: number } = {},
) {
  const [plan, told, heard] = [new AlarmPlan(), new Map<string, Told>(), [] as string[]];
  let sound = 'quiet';
  for (let second = 0; second <= untilS; second += 1) {
    const published = versions.filter(({ earthquake }) => earthquake.publishedMs <= at(second));
    const latest = [...new Map(published.map((each) => [each.earthquake.id, each])).values()];
    const decideAll = () =>
      latest.map((exposure) => ({
        ...decide(exposure, told.get(exposure.earthquake.id) ?? NOT_TOLD, DEFAULT_PREFERENCES, at(second)),
        exposure,
      }));
    if (second === silencedS) {
      for (const warning of decideAll()) told.set(warning.id, silence(warning));
      plan.silence();
    }
    const warnings = selectWarnings(decideAll(), at(second));
    const { play, say, announced } = plan.step({
      ...QUIET,
      warnings,
      nowMs: at(second),
      uptimeMs: second * 1000,
      ...changes,
    });
    if (announced !== undefined) told.set(announced.id, announced.told);
    if ((play?.sound ?? 'quiet') !== sound) heard.push(`${second} ${(sound = play?.sound ?? 'quiet')}`);
    if (say !== undefined) heard.push(`${second} ${say}`);
  }
  return heard;
}

/** Versions of one alert, each as seconds, magnitude and distance in kilometres. */
function versionsOf(estimates: readonly (readonly [number, number, number])[], changes: Partial<Transition> = {}) {
  let last: Transition | undefined;
  return estimates.map(
    ([seconds, magnitude, km]) => (last = publish(last, seconds, estimateOf(magnitude, km), changes)),
  );
}

test('strong shaking sounds the siren until its end, also outside alarm mode, and is spoken with the seconds left', () => {
  const strong = versionsOf([[5, 6.6, 55]]).map(exposureOf);
  assert.deepEqual(listen(200, strong).slice(0, 4), [
    '5 siren',
    '7 earthquake! drop, cover and hold on. Moderate shaking in Acapulco in 7 seconds.',
    '17 earthquake! drop, cover and hold on. Moderate shaking in Acapulco now.',
    '27 earthquake! drop, cover and hold on. Moderate shaking in Acapulco. Stay covered until it stops.',
  ]);
  assert.equal(listen(200, strong).at(-1), `${Math.ceil((strong[0]!.endsMs - at(0)) / 1000)} quiet`);
  assert.match(listen(8, strong, { language: 'es' })[1] ?? '', /en 7 segundos/);
  assert.match(listen(13, versionsOf([[11, 6.6, 55]]).map(exposureOf))[1] ?? '', /in one second\./);
});

test('weak shaking gets one gentle signal, and a slight rise after the arrival none', () => {
  const weak = versionsOf([
    [5, 6, 150],
    [60, 6.6, 150],
  ]).map(exposureOf);
  assert.equal(Math.floor(weak[1]!.intensity), 4);
  assert.deepEqual(listen(200, weak), [
    '5 gentle',
    '7 quiet',
    '7 earthquake! drop, cover and hold on. Weak shaking in Acapulco in 33 seconds.',
  ]);
});

test('a rise before the arrival starts the siren as an update, and for light shaking it ends with "now"', () => {
  const heard = listen(
    200,
    versionsOf([
      [5, 6, 150],
      [20, 6.6, 150],
    ]).map(exposureOf),
  );
  assert.deepEqual(heard.slice(3, 5), [
    '20 siren',
    '20 update: stronger shaking. take cover. Light shaking in Acapulco in 20 seconds.',
  ]);
  assert.equal(heard.at(-1), '50 quiet');
});

test('a drill, an exercise and a test never use the siren, and say at once that there is no earthquake', () => {
  const rehearsals = {
    drill: versionsOf([[0, 7.5, 50]], DRILL).map(exposureOf),
    exercise: versionsOf([[0, 7.5, 50]], { status: 'Exercise' }).map(exposureOf),
    test: [createTestExposure(at(0))],
  };
  for (const [purpose, versions] of Object.entries(rehearsals)) {
    const [sound, words] = listen(0, versions);
    assert.equal(sound, '0 rehearsal');
    assert.match(words ?? '', new RegExp(`^0 ${purpose}: no earthquake\\. drop, cover`));
  }
  assert.match(listen(0, rehearsals.drill, { language: 'es' })[1] ?? '', /^0 simulacro: no hay sismo\. agáchate/);
});

test('silence holds for the updates of one warning, but neither for a rise to V nor for the next warning', () => {
  const soundsOf = (versions: readonly Transition[]) =>
    listen(30, versions.map(exposureOf), { silencedS: 6 }).filter((each) => /^\d+ \w+$/.test(each));
  const light = versionsOf([
    [5, 6.6, 150],
    [10, 6.7, 150],
  ]);
  assert.deepEqual(listen(30, light.map(exposureOf), { silencedS: 6 }), ['5 siren', '6 quiet']);
  assert.deepEqual(soundsOf([...light, publish(light[1], 15, estimateOf(7.5, 150))]), [
    '5 siren',
    '6 quiet',
    '15 siren',
  ]);
  assert.deepEqual(soundsOf([...light, ...versionsOf([[20, 6.6, 150]], { alert_id: 'b' })]), [
    '5 siren',
    '6 quiet',
    '20 siren',
  ]);
});

test('a weaker aftershock is spoken once, while the siren of the main shock goes on', () => {
  const aftershock = publish(undefined, 20, estimateOf(4.6, 40, 15), { alert_id: 'b' });
  const heard = listen(35, [...versionsOf([[5, 7.5, 40]]), aftershock].map(exposureOf));
  assert.deepEqual(
    heard.filter((each) => !each.includes('Very strong') && !each.includes('Strong')),
    ['5 siren', '22 Another earthquake. drop, cover and hold on. Weak shaking in Acapulco in 3 seconds.'],
  );
});

test('a cancellation stops the siren, and is spoken once to those who heard the warning', () => {
  const [raised] = versionsOf([[5, 7.5, 100]]);
  const cancelled = exposureOf(publish(raised, 10, undefined, FALSE_ALARM));
  assert.deepEqual(listen(60, [cancelled]), []);
  const other = exposureOf(publish(undefined, 6, estimateOf(7, 100), { alert_id: 'b' }));
  assert.doesNotMatch(listen(60, [exposureOf(raised!), other, cancelled]).join(), /cancelled/);
  assert.deepEqual(listen(60, [exposureOf(raised!), cancelled]).slice(2), [
    '10 gentle',
    '12 quiet',
    '12 earthquake warning cancelled. The warning in Acapulco was withdrawn.',
  ]);
});

test('alarm mode complains of a lasting outage now and then, until it is silenced for that outage', () => {
  const plan = new AlarmPlan();
  const step = (second: number, changes: Partial<Situation> = {}) =>
    plan.step({ ...QUIET, isAlarmMode: true, nowMs: at(second), uptimeMs: second * 1000, ...changes });
  const complaintsIn = (fromS: number, toS: number, changes: Partial<Situation>) =>
    Array.from({ length: toS - fromS }, (_, index) => fromS + index).filter((second) => {
      const { play, say } = step(second, changes);
      return play?.sound === 'offline' && say !== undefined;
    });
  assert.deepEqual(complaintsIn(0, 100, { canWarn: false, isAlarmMode: false }), []);
  assert.deepEqual(complaintsIn(100, 300, { canWarn: false }), [160, 280]);
  plan.silence();
  assert.deepEqual(complaintsIn(300, 600, { canWarn: false }), []);
  step(600);
  assert.deepEqual(complaintsIn(601, 700, { canWarn: false }), [661]);
  const warning = decide(
    exposureOf(publish(undefined, 700, estimateOf(7.5, 50, 695))),
    NOT_TOLD,
    DEFAULT_PREFERENCES,
    at(700),
  );
  assert.equal(step(700, { canWarn: false, warnings: [warning] }).play?.sound, 'siren');
});
