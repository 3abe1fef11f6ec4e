/** One phone's page and pushes, through random overlapping earthquakes, drills and catalogue entries. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import * as fc from 'fast-check';
import { assessAt } from '../../../../console/resident/state/earthquakes.ts';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import type { ResidentPushPayload } from '../../../../contracts/residents/push-payload.ts';
import { coarsenResidentPosition } from '../../../../core/geo/coarsen.ts';
import type { Exposure } from '../../../../core/place-warning/assess.ts';
import { beganMs, isAftermath, selectNews, selectWarnings } from '../../../../core/place-warning/briefing.ts';
import { decide, DEFAULT_PREFERENCES, isOngoing, NOT_TOLD } from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { summarisePlace } from '../../../../core/track-record/place-summary.ts';
import { PushDispatcher } from '../../../../services/notifier/residents/push-dispatcher.ts';
import { at, DRILL, estimateOf, FALSE_ALARM, HOME, publish } from '../../../support/place-warning.ts';

const STEP_S = 4;
const UNTIL_S = 420;
/** At the edge of its push cell. */
const PHONE = { lat: HOME.lat, lon: HOME.lon + 0.024 };
const TAKE_COVER = /drop, cover|take cover|stay covered/i;

const whole = (min: number, max: number) => fc.noBias(fc.integer({ min, max }));
const shock = fc.record({
  kind: fc.constantFrom('real', 'real', 'real', 'real', 'drill', 'false alarm', 'only listed'),
  afterS: fc.oneof(whole(1, 6), whole(6, 50)),
  km: fc.oneof(whole(5, 30), whole(30, 120)),
  tenths: whole(40, 72),
  alertS: fc.oneof(whole(3, 6), whole(6, 20)),
  estimates: fc.array(fc.record({ afterS: whole(1, 30), tenths: whole(-4, 4) }), { minLength: 3, maxLength: 5 }),
  listedS: whole(30, 400),
});
type Shock = typeof shock extends fc.Arbitrary<infer Value> ? Value : never;

function versionsOf({ kind, km, tenths, alertS, estimates }: Shock, id: string, originS: number): Transition[] {
  if (kind === 'only listed') return [];
  if (kind === 'drill') return [publish(undefined, originS, estimateOf(7.5, 60, originS), { alert_id: id, ...DRILL })];
  const versions: Transition[] = [];
  let seconds = originS + alertS;
  for (const each of estimates) {
    const magnitude = (tenths + each.tenths) / 10;
    const estimate = estimateOf(magnitude, km + each.tenths, originS);
    const shaking = { ...estimate.shaking!, magnitude_range: { low: magnitude - 0.2, high: magnitude + 0.2 } };
    versions.push(publish(versions.at(-1), seconds, { ...estimate, shaking }, { alert_id: id }));
    seconds += each.afterS;
  }
  return [
    ...versions,
    publish(versions.at(-1), seconds, undefined, kind === 'real' ? { kind: 'cleared' } : FALSE_ALARM),
  ];
}

function schedule(shocks: readonly Shock[]) {
  let originS = 0;
  return shocks.map((each, index) => {
    originS += each.afterS;
    const id = String(index);
    const magnitude = each.tenths / 10;
    const time = new Date(at(originS)).toISOString();
    const entry = {
      ...estimateOf(magnitude, each.km).origin!,
      id,
      time,
      magnitude,
      source: '',
      region: '',
      felt_km: 200,
    };
    return { ...each, id, entry, listedMs: at(originS + each.listedS), versions: versionsOf(each, id, originS) };
  });
}

async function recordPhone(shocks: readonly Shock[]) {
  const scheduled = schedule(shocks);
  const pending = scheduled.flatMap(({ versions }) => versions).sort((a, b) => a.decided_us - b.decided_us);
  const exposures = new Map<string, Exposure>();
  const sent: ResidentPushPayload[] = [];
  let nowMs = at(0);
  const dispatcher = new PushDispatcher({
    now: () => nowMs,
    onLevel: () => undefined,
    send: (_subscriber, { payload }) => {
      sent.push(payload as ResidentPushPayload);
      return Promise.resolve({ ok: true });
    },
  });
  const subscriber = {
    id: 'phone',
    position: coarsenResidentPosition(PHONE),
    min_intensity: 3,
    drills: true,
    language: 'en',
    service: '',
    subscription: { endpoint: '', keys: { p256dh: '', auth: '' } },
  } as const;
  const moments = [];
  for (; nowMs < at(UNTIL_S); nowMs += STEP_S * 1000) {
    while ((pending[0]?.decided_us ?? Infinity) <= nowMs * 1000) {
      const version = pending.shift()!;
      dispatcher.receive(version);
      exposures.set(version.alert_id, assessAt(earthquakeOfTransition(version), PHONE));
    }
    dispatcher.plan({ mode: 'on', instructions: '' }, [subscriber]);
    while (!dispatcher.isIdle) await nextTurn();
    const all = [...exposures.values()].map((exposure) =>
      Object.assign(decide(exposure, NOT_TOLD, DEFAULT_PREFERENCES, nowMs), { exposure }),
    );
    const listed = (kind: string) =>
      scheduled.filter((each) => each.kind === kind && each.listedMs <= nowMs).map(({ entry }) => entry);
    const unwarned = listed('only listed');
    moments.push({
      nowMs,
      all,
      real: all.filter(({ purpose, withdrawnMs }) => purpose === 'actual' && withdrawnMs === undefined),
      unwarned,
      official: listed('real'),
      screen: selectWarnings(all, nowMs),
      news: selectNews(all, unwarned, nowMs),
      pushes: sent.splice(0),
    });
  }
  return moments;
}
type Moment = Awaited<ReturnType<typeof recordPhone>>[number];
/** Asserts a promise, and notes that a scenario has reached it. */
type Check = (promise: string, isKept: boolean) => void;

function checkScreen({ real, screen, nowMs }: Moment, check: Check): void {
  const isAfterStrong = real.some(({ phase, level = 0 }) => phase === 'over' && level >= 5);
  for (const each of real.filter(isOngoing)) {
    const isLateAndWeak = each.isLate && (each.level ?? 0) < 5;
    if (isLateAndWeak) check('late and weak is quiet', !screen.includes(each) && each.loudness === 'silent');
    else if (isAfterStrong && each.phase === 'shaking' && each.level! < 5 && nowMs >= each.exposure.fadesMs)
      check('a fading aftershock yields', !screen.includes(each));
    else check('any other warning is shown', screen.includes(each) && screen[0]?.purpose === 'actual');
  }
  const [first, ...others] = screen;
  if (first === undefined || others.length === 0) return;
  if (!screen.some(({ phase }) => phase === 'coming')) return;
  check('a countdown leads', first.phase === 'coming' || (first.phase === 'now' && (first.level ?? 0) >= 5));
  for (const each of others.filter(({ phase, level = 0 }) => phase === 'coming' && level >= 5))
    check('the time until V is not overstated', (first.seconds ?? 0) <= each.seconds!);
}

function checkOrder({ all, real, unwarned, screen, news: { above, headline }, nowMs }: Moment, check: Check): void {
  for (const drill of all.filter(({ purpose }) => purpose === 'drill')) {
    const isOnTop = drill === above || drill === headline;
    if (real.some((each) => beganMs(each) > beganMs(drill)))
      check('a drill yields to a later earthquake', !isOnTop && !screen.includes(drill));
    if (unwarned.some((each) => beganMs(each) > beganMs(drill))) check('and to a later entry', !isOnTop);
  }
  if (above && headline) check('only a newer one is above the headline', beganMs(above) > beganMs(headline));
  const strongest = Math.max(...real.filter(({ phase }) => phase === 'over').map(({ level = 0 }) => level));
  if (strongest >= 5)
    check('the advice stays', isAftermath(all, nowMs) && headline?.phase === 'over' && headline.level === strongest);
}

function checkPushes({ all, real, screen, pushes }: Moment, check: Check): void {
  for (const { tag, title, body, warning } of pushes) {
    const shown = all.find(({ id }) => id === tag)!;
    if (isOngoing(shown)) {
      check('push and page have one level', warning.intensity === shown.level);
      if (real.includes(shown)) check('and give the same order', TAKE_COVER.test(title) === screen.includes(shown));
      if (screen.includes(shown) && all.some(({ purpose }) => purpose === 'drill'))
        check('a real order says that it is no drill', body.includes('not a drill') === real.includes(shown));
      continue;
    }
    check('no end is pushed during an order', !screen.some((each) => real.includes(each)));
    if (!real.includes(shown)) continue;
    check('a closing has the summary', warning.intensity === summarisePlace(shown, PHONE).level);
    if (shown.exposure.earthquake.end === undefined) check('and no unsettled magnitude', !title.includes('M'));
  }
}

function checkAlarms(moments: readonly Moment[], check: Check): void {
  const latest = new Map<string, ResidentPushPayload>();
  for (const { pushes, screen } of moments) {
    for (const push of pushes) latest.set(push.tag, push);
    for (const { id } of screen.filter(({ loudness }) => loudness === 'act'))
      check('no alarm sounds without its push', TAKE_COVER.test(latest.get(id)?.title ?? ''));
  }
}

function checkAfterwards(moments: readonly Moment[], check: Check): void {
  for (const { id, phase, isNews } of moments.at(-1)!.real) {
    if (phase === 'none') continue;
    const pushed = moments.flatMap(({ pushes }) => pushes).findLast(({ tag }) => tag === id);
    if (pushed && !isNews) check('every order is closed', pushed.warning.announce === 'closing');
    const summaries = moments.flatMap(({ real, official }) => {
      const over = real.find((each) => each.id === id && each.phase === 'over');
      const entry = official.find((each) => each.id === id);
      return over ? { ...summarisePlace(over, PHONE, { official: entry }), entry, isFinal: over.isFinal } : [];
    });
    for (const [index, next] of summaries.slice(1).entries()) {
      const last = summaries[index]!;
      if (next.entry !== last.entry || next.isFinal !== last.isFinal) continue;
      if (!next.isFinal) check('a provisional summary never falls', next.level! >= last.level!);
      else check('a final one holds still', next.level === last.level && next.warningS === last.warningS);
    }
  }
}

test('a phone puts first what matters now, and its page and pushes agree', async () => {
  const reached = new Set<string>();
  const check: Check = (promise, isKept) => {
    reached.add(promise);
    assert.ok(isKept, promise);
  };
  await fc.assert(
    fc.property(fc.array(shock, { minLength: 4, maxLength: 5 }), async (shocks) => {
      const moments = await recordPhone(shocks);
      for (const moment of moments) {
        checkScreen(moment, check);
        checkOrder(moment, check);
        checkPushes(moment, check);
      }
      checkAlarms(moments, check);
      checkAfterwards(moments, check);
    }),
    { numRuns: Number(process.env['TELLTALE_TEST_RUNS'] ?? 40) },
  );
  assert.equal(reached.size, 19, `the scenarios reach only: ${[...reached].join('; ')}`);
});
