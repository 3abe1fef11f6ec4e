import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClientEvents, ClientState, FollowedClient } from '../../../../clients/js/src/index.ts';
import { Listeners } from '../../../../clients/js/src/listeners.ts';
import { followEarthquakes } from '../../../../console/resident/live/stream.ts';
import { PageClock } from '../../../../console/resident/state/clock.ts';
import { EarthquakeLog } from '../../../../console/resident/state/earthquake-log.ts';
import { viewFrom } from '../../../../console/resident/state/earthquakes.ts';
import { chooseEmbedded, isShownBesideEarthquake } from '../../../../console/resident/state/embed-choice.ts';
import { withFindings } from '../../../../console/resident/state/official.ts';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import type { PublicStatusPage } from '../../../../contracts/api/public.ts';
import { toResidentAlert } from '../../../../control/notifications/subscribers/public-alert.ts';
import { selectNews, selectWarnings } from '../../../../core/place-warning/briefing.ts';
import { DEFAULT_PREFERENCES } from '../../../../core/place-warning/decide.ts';
import { earthquakeOfTransition } from '../../../../core/place-warning/earthquake.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { at, DRILL, estimateOf, FALSE_ALARM, HOME, publish } from '../../../support/place-warning.ts';
import { shakingOfSites } from '../../../support/shaking-of-sites.ts';

const streamed = (transition: Transition) => ({ ...earthquakeOfTransition(transition), version: transition.version });
const polled = (...transitions: Transition[]) =>
  ({ alerts: transitions.map((each) => toResidentAlert('on', each, undefined, [])) }) as unknown as PublicStatusPage;
const quake = (id: string, magnitude: number, km: number, originS = 0, changes = {}) =>
  publish(undefined, originS + 5, estimateOf(magnitude, km, originS), { alert_id: id, ...changes });

function viewOf(log: EarthquakeLog, seconds: number, place: typeof HOME | null = HOME) {
  const all = log.earthquakes.value.map((each) => viewFrom(each, place ?? undefined, DEFAULT_PREFERENCES, at(seconds)));
  const screen = selectWarnings(all, at(seconds));
  const { headline, above, below } = selectNews<never>(all, [], at(seconds));
  return {
    all,
    above: above?.id,
    screen,
    shown: screen.map(({ id, phase }) => `${id} ${phase}`),
    news: [headline, above, ...below].flatMap((each) => each?.id ?? []),
  };
}
const view = (seconds: number, ...transitions: Transition[]) =>
  viewOf(new EarthquakeLog(transitions.map(streamed)), seconds);

test('an earthquake is the headline for six hours, a drill briefly, and a false alarm never', () => {
  const [main, drill] = [quake('main', 7, 50), quake('drill', 7, 50, 1000, DRILL)];
  assert.deepEqual([view(21_000, main).news, view(22_000, main).news], [['main'], []]);
  assert.deepEqual([view(1800, drill).news, view(2000, drill).news], [['drill'], []]);
  assert.deepEqual(view(1010, drill, main).shown, ['drill coming']);
  assert.deepEqual(view(1200, drill, main).news, ['main', 'drill'], 'the end of the drill is shown');
  assert.deepEqual(view(20, publish(main, 10, undefined, FALSE_ALARM)).news, []);
});

test('an aftershock is warned of and listed second, but never replaces the main shock', () => {
  const withAftershockAt = (s: number) => [quake('aftershock', 4.5, 20, s), quake('main', 7, 20)];
  assert.deepEqual(view(26, ...withAftershockAt(20)).shown, ['main shaking', 'aftershock now']);
  assert.deepEqual(view(306, ...withAftershockAt(300)).shown, ['aftershock now']);
  assert.deepEqual(view(600, ...withAftershockAt(300)).news, ['main', 'aftershock']);
  assert.deepEqual(view(1300, ...withAftershockAt(300)).news, ['main']);
});

test('the embedded line stays with the newest earthquake, and shows doubt about detection only after its warning', () => {
  const log = new EarthquakeLog([quake('main', 7, 20), quake('aftershock', 4.5, 20, 900)].map(streamed));
  const chosenAt = (seconds: number) => chooseEmbedded(viewOf(log, seconds, null).all, [], at(seconds))?.id;
  assert.deepEqual([906, 2000, 30_000].map(chosenAt), ['aftershock', 'aftershock', undefined]);
  const shownBeside = (isUrgent: boolean) =>
    (['unverified', 'undetected', 'working'] as const).filter((each) => isShownBesideEarthquake(each, isUrgent));
  assert.deepEqual([shownBeside(true), shownBeside(false)], [['undetected'], ['unverified', 'undetected']]);
});

test('after strong shaking, a light warning gives the screen back early, but not while its waves can still come', () => {
  const shownAt = (seconds: number, later: Transition) => view(seconds, quake('main', 7, 20), later).shown;
  const near = quake('near', 4.5, 20, 300);
  assert.deepEqual([shownAt(324, near), shownAt(326, near)], [['near shaking'], []]);
  const grown = publish(near, 327, estimateOf(5.4, 50, 300));
  assert.deepEqual(shownAt(328, grown), [], 'a later estimate under V does not take the screen again');
  const farther = publish(quake('far', 6.7, 180, 300), 320, estimateOf(7, 256, 300));
  assert.deepEqual(shownAt(365, farther), ['far shaking']);
  const evidence = { rule_version: 1, readings: [], shaking: shakingOfSites([HOME], 4.5) };
  const renewed = publish(undefined, 300, evidence, { position: HOME, at_us: at(298) * 1000 });
  assert.deepEqual([shownAt(329, renewed), shownAt(331, renewed)], [['a unlocated'], []]);
});

test('a warning that seemed late becomes an order if its waves turn out to be on their way', () => {
  const late = publish(undefined, 20, estimateOf(4.5, 20));
  assert.deepEqual(
    [view(21, late).shown, view(23, publish(late, 22, estimateOf(6.5, 150))).shown],
    [[], ['a shaking']],
  );
});

test('the catalogue merges two alerts for one earthquake, and can give an underestimated one the headline', () => {
  const versions = [quake('old', 6.5, 40), quake('cut', 5, 20, 200), quake('again', 5, 20, 230)];
  const official = { ...estimateOf(7.5, 20).origin!, id: 'e', magnitude: 7.5, time: new Date(at(200)).toISOString() };
  const alerts = polled(...versions).alerts.map((each) => (each.id === 'old' ? each : { ...each, official }));
  const known = withFindings(view(600, ...versions).all, alerts as PublicStatusPage['alerts'], HOME, at(600));
  const { headline, above, below } = selectNews<never>(known, [], at(600));
  assert.deepEqual([above, headline?.id, below.map(({ id }) => id)], [undefined, 'cut', ['old']]);
});

test('a running countdown leads, except while stronger shaking arrives', () => {
  const withSecondAt = (s: number) => [quake('main', 7, 20), quake('second', 5.5, 70, s)];
  assert.deepEqual(view(26, ...withSecondAt(20)).shown, ['second coming', 'main shaking']);
  assert.deepEqual(view(8, ...withSecondAt(2)).shown, ['main now', 'second coming']);
});

test('an earthquake in progress leads the page although it does not warn here, until its alert or shaking ends', () => {
  const [main, far] = [quake('main', 5, 40), quake('far', 5, 9000, 3000)];
  const afterStrong = view(3010, quake('main', 7, 20), far);
  assert.deepEqual([afterStrong.above, afterStrong.news[0]], ['far', 'main'], 'the advice stays');
  assert.deepEqual(view(3010, main, far).news, ['far', 'main']);
  assert.deepEqual(view(3100, main, publish(far, 3090, undefined, { kind: 'cleared' })).news, ['main', 'far']);
});

test('two similar earthquakes keep their order, and a magnitude appears only once the estimate has settled', () => {
  const narrow = (magnitude: number) => {
    const estimate = estimateOf(magnitude, 20, 600);
    return { ...estimate, shaking: { ...estimate.shaking!, magnitude_range: { low: 6.7, high: 7.2 } } };
  };
  const [first, second] = [quake('first', 6.9, 20), publish(undefined, 605, narrow(7), { alert_id: 'second' })];
  const wavering = publish(second, 700, narrow(6.8));
  assert.deepEqual([view(699, first, second).news[0], view(701, first, wavering).news[0]], ['second', 'second']);
  const magnitudeAt = (seconds: number, last: Transition) => view(seconds, last).all[0]!.magnitude;
  assert.deepEqual(
    [
      magnitudeAt(701, wavering),
      magnitudeAt(761, wavering),
      magnitudeAt(881, wavering),
      magnitudeAt(711, publish(wavering, 710, undefined, { kind: 'cleared' })),
    ],
    [undefined, undefined, 6.8, 6.8],
  );
});

test('a real warning hides a drill, and a visitor without a place sees only real ones, without a level', () => {
  const [real, drill] = [quake('real', 5, 37), quake('drill', 7.5, 10, 0, DRILL)];
  assert.deepEqual(view(6, drill, real).shown, ['real coming']);
  const placeless = (transition: Transition, seconds = 10) =>
    viewOf(new EarthquakeLog([streamed(transition)]), seconds, null).screen.map(({ level, seconds: left }) => [
      level,
      left,
    ]);
  assert.deepEqual(placeless(quake('far', 6, 900)), [[undefined, undefined]]);
  assert.deepEqual([placeless(real, 600), placeless(drill), placeless({ ...real, status: 'Exercise' })], [[], [], []]);
});

test('a cancellation is shown briefly, and only if it withdraws a current warning', () => {
  const cancelledAt = (seconds: number) => publish(quake('a', 7.2, 185), seconds, undefined, FALSE_ALARM);
  assert.deepEqual(view(21, cancelledAt(20)).shown, ['a withdrawn']);
  assert.deepEqual([view(60, cancelledAt(20)).shown, view(601, cancelledAt(600)).shown], [[], []]);
  assert.deepEqual(view(21, cancelledAt(20), quake('b', 5, 90, 10)).shown, ['a withdrawn']);
  assert.deepEqual(view(21, cancelledAt(20), quake('b', 5, 60, 10)).shown, ['b coming', 'a withdrawn']);
});

test('the newest version counts, whether it was streamed, polled or saved before a reload', () => {
  const first = quake('a', 6, 150);
  const stronger = publish(first, 7, estimateOf(7.5, 150));
  const levelOf = (log: EarthquakeLog) => viewOf(log, 10).screen.map(({ phase, level }) => `${phase} ${level}`);
  const log = new EarthquakeLog([streamed(first)]);
  assert.deepEqual(levelOf(log), ['coming 3']);
  log.recordPage(polled(stronger), at(8));
  log.record([streamed(first)]);
  log.recordPage(polled(first), at(9));
  assert.deepEqual(levelOf(log), ['coming 5']);
  assert.deepEqual(levelOf(new EarthquakeLog(JSON.parse(JSON.stringify(log.earthquakes.value)))), ['coming 5']);
  assert.deepEqual(levelOf(new EarthquakeLog([{ id: 'damaged', shaking: 1 }])), []);

  log.recordPage(polled(), at(9));
  assert.deepEqual(levelOf(log), ['coming 5'], 'an alert that a failover lost runs to its end');
  // A restored log gives the cancellation a version number that the page has seen, and the stream misses it.
  log.recordPage(polled(publish(first, 9, undefined, FALSE_ALARM)), at(10));
  log.record([streamed(stronger)]);
  assert.deepEqual(levelOf(log), ['withdrawn 3']);
});

test('a poll corrects an earthquake that was marked as a false alarm after its end', () => {
  const cleared = publish(quake('a', 7, 50), 100, undefined, { kind: 'cleared' });
  const log = new EarthquakeLog([streamed(cleared)]);
  const page = polled(cleared);
  log.recordPage({ ...page, alerts: page.alerts.map((each) => ({ ...each, end_cause: 'false-alarm' })) }, at(300));
  assert.deepEqual(viewOf(log, 300).news, []);
  log.recordPage(page, at(310));
  assert.deepEqual(viewOf(log, 310).news, ['a']);
});

test('a replayed warning is reported only with its cancellation, and active alerts are fetched', async () => {
  const place = { epoch: 'e', cursor: '1-0' };
  const events = new Listeners<ClientEvents>();
  const client = {
    state: 'catching-up' as ClientState,
    place,
    on: events.add.bind(events),
    active: () => Promise.resolve({ ...place, alerts: [quake('b', 7, 60)] }),
  } satisfies FollowedClient;
  const reports: string[] = [];
  followEarthquakes(client, (all) => reports.push(all.map(({ alert_id: id, kind }) => `${id} ${kind}`).join()));
  const raised = quake('a', 7, 50);
  for (const each of [raised, publish(raised, 6, undefined, FALSE_ALARM)])
    events.emit('alert', { ...each, ...place, type: 'alert' });
  client.state = 'live';
  events.emit('state', 'live');
  await client.active();
  assert.deepEqual(reports, ['a raised,a cancelled', 'b raised']);
});

test('a wrong clock is corrected by the Date header until the stream has measured it, and never counts back', () => {
  using device = new ManualClock('Date.now');
  let measuredMs: number | undefined;
  const serverMs = (): number => Date.now() - 600_000;
  const clock = new PageClock(0, () => measuredMs);
  clock.nowMs();
  clock.learnFromHeader(NaN, Date.now());
  clock.learnFromHeader(Math.floor(serverMs() / 1000) * 1000, Date.now() - 200);
  const byHeaderMs = clock.nowMs();
  assert.ok(byHeaderMs > serverMs() && byHeaderMs <= serverMs() + 1200);
  measuredMs = serverMs();
  assert.equal(clock.nowMs(), byHeaderMs);
  measuredMs = undefined;
  device.advance(5000);
  assert.equal(clock.nowMs(), serverMs());
});

test('below the strongest earthquake, the others of the last minutes are listed newest first', () => {
  const quakes = [quake('main', 7, 30), quake('strong', 6, 30, 100), quake('weak', 4.5, 30, 200)];
  assert.deepEqual(view(600, ...quakes).news, ['main', 'weak', 'strong']);
});
