import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Severity } from '../../../../core/alerts/alert.ts';
import { ZoneOutline } from '../../../../core/geo/zone-outline.ts';
import { createDrillTransition } from '../../../../core/residents/drill.ts';
import { intensityRadiusM } from '../../../../core/seismology/intensity.ts';
import { intensityAt, type ShakingEstimate } from '../../../../core/seismology/shaking.ts';
import { NotificationWorld, ORIGIN, OUTAGE } from '../../../support/notification-world.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

const north = (km: number) => ({ lat: ORIGIN.lat + km / 111.2, lon: ORIGIN.lon });
/** The sensors are in `north`. `city` has none. */
const ZONES = { north: north(20), city: north(300), abroad: north(2000) };

function open(route?: object) {
  const world = new NotificationWorld();
  if (route !== undefined) world.setRoute('duty', route);
  const origin = { ...ORIGIN, depth_m: 10_000, time_us: (world.nowMs - 10_000) * 1000, error_m: 1000 };
  let last: ShakingEstimate | undefined;
  /** Publishes a version and returns what arrives within a second. Undefined is a version by release 0.2.0. */
  const estimate = (magnitude: number | undefined, severity: Severity = 'Severe'): readonly string[] => {
    const next = magnitude === undefined ? undefined : shakingOfMagnitude(ORIGIN, magnitude, last);
    const warned_zones = Object.entries(ZONES)
      .map(([zone, position]) => ({ zone, intensity: intensityAt(next?.warned ?? [], position) }))
      .filter(({ intensity }) => intensity >= 3);
    last = next ?? last;
    const readings = [{ device: 'coast', metric: 'x', time_us: origin.time_us, value: 4 }];
    const evidence = { rule_version: 1, origin, readings, shaking: next && { ...next, warned_zones } };
    world.report(severity, 'quake', { rule: 'earthquake', rule_kind: 'quorum', evidence });
    return within(1);
  };
  const within = (seconds: number): readonly string[] => {
    world.advance(seconds);
    return world.takeDelivered();
  };
  return { world, estimate, within };
}

test('a zone without sensors is warned when III reaches it, and again only for a higher class', () => {
  const { world, estimate, within } = open({ to: { people: ['cleo', 'abe'] } });
  world.addPerson('cleo', { zones: ['city'] });
  world.addPerson('abe', { zones: ['abroad'] });
  assert.deepEqual(estimate(5, 'Moderate'), []);
  assert.deepEqual(estimate(6.45, 'Moderate'), ['cleo raised']);
  assert.deepEqual(estimate(6.5, 'Severe'), []);
  assert.deepEqual(estimate(7.3), ['cleo worsened']);
  world.restart();
  for (const magnitude of [6, undefined, 7.3, 7.35]) assert.deepEqual(estimate(magnitude), []);
  world.loseRedis();
  world.importFromDatabase('alert-1');
  assert.deepEqual(estimate(7.3), []);
  world.act('cancel', 'quake');
  assert.deepEqual(within(1), ['cleo cancelled']);
});

test('somebody without a place is notified again for a higher peak intensity or severity', () => {
  const { estimate } = open({});
  assert.deepEqual(estimate(5.3, 'Moderate'), ['ana raised']);
  assert.deepEqual(estimate(5.4, 'Moderate'), []);
  assert.deepEqual(estimate(5.4, 'Severe'), ['ana worsened']);
  assert.deepEqual(estimate(7, 'Severe'), ['ana worsened']);
});

test('min_intensity narrows routes and subscriptions, but not for an earthquake of unknown size', () => {
  const { world, estimate } = open({ zones: ['city'], min_intensity: 4, channels: ['siren'] });
  world.setRoute('anywhere', { min_intensity: 8 });
  world.addSubscribers(1, { position: ZONES.city, minIntensity: 4 });
  assert.deepEqual(estimate(5), []);
  assert.deepEqual(estimate(5.8), []);
  assert.deepEqual(estimate(7.3), ['siren raised', 'ana raised', 'subscriber:00-0 raised']);

  const old = open({ min_intensity: 7 });
  old.world.addSubscribers(1, { position: north(80), minIntensity: 7 }, 'near');
  old.world.addSubscribers(1, { position: ZONES.city }, 'far');
  assert.deepEqual(old.estimate(undefined), ['ana raised', 'subscriber:00-near0 raised']);
});

test('somebody who is only warned gets no escalation or reminder', () => {
  const escalation = [{ after_s: 30, to: { people: ['cleo', 'nora'] } }];
  const { world, estimate, within } = open({ to: { people: ['cleo'] }, escalation, remind_every_s: 60 });
  world.setRoute(
    'city',
    { channels: ['siren'], escalation: [{ after_s: 30, channels: ['horn'] }] },
    { reach: ['city'] },
  );
  world.addPerson('cleo', { zones: ['city'] });
  world.addPerson('nora', { zones: ['north'] });
  assert.deepEqual(estimate(7).toSorted(), ['cleo raised', 'siren raised']);
  assert.deepEqual(within(100), ['nora escalation', 'nora reminder']);
});

test('a subscriber gets one email for each class, each with its own id', () => {
  const { world, estimate } = open();
  world.addSubscribers(1, { position: north(100) });
  const reasons = [4, 5.4, 5.5, 6.3, 5.5, 6.3, 7, 7.1].map((magnitude) =>
    estimate(magnitude).join().replace(/^\S+ /, ''),
  );
  assert.deepEqual(reasons, ['', 'raised', '', 'worsened', '', '', 'worsened', '']);
  assert.equal(world.history.size, 3);
});

test('subscribers whom the shaking has not reached go first, the nearest of them before the others', () => {
  const { world, estimate, within } = open();
  for (const km of [5, 400, 100]) world.addSubscribers(30, { position: north(km) }, `km${km}-`);
  world.delays.set('mail', 200);
  const sent = [...estimate(7), ...estimate(7.02), ...estimate(7.03), ...within(10)];
  const order = sent.map((each) => /km(\d+)/.exec(each)?.[1]);
  assert.equal(new Set(sent).size, 90);
  assert.equal(sent.length, 90);
  // The first few leave while the others are still being planned.
  assert.ok(order.slice(0, 33).filter((km) => km === '100').length >= 27, order.join());
  assert.ok(order.slice(-30).filter((km) => km === '5').length >= 27, order.join());
});

test('a machine gets refinements every 5 s, and growth, acknowledgements and the end at once', () => {
  const { world, estimate, within } = open({ channels: ['siren'] });
  const versions: number[] = [];
  world.onAttempt = ({ version }) => void versions.push(version);
  for (let second = 0; second < 12; second += 1) estimate(5.3 + (second % 2) * 0.1);
  within(10);
  assert.deepEqual(versions, [1, 6, 11, 12]);
  assert.deepEqual(estimate(5.3), ['siren updated']);
  assert.deepEqual(estimate(5.35), []);
  assert.deepEqual(estimate(5.6), ['siren updated']);
  assert.deepEqual(estimate(5.6, 'Extreme'), ['siren worsened']);
  world.act('acknowledge', 'quake');
  assert.deepEqual(within(0.1), ['siren updated']);
  estimate(5.6, 'Extreme');
  world.act('clear', 'quake');
  assert.deepEqual(within(0.1), ['siren resolved']);
  assert.deepEqual(within(60), []);
});

test('updates every second do not postpone the fallback of a hanging channel', () => {
  for (const [channels, expected] of [
    [['siren', 'horn'], 'horn raised'],
    [['push', 'mail'], 'ana raised'],
  ] as const) {
    const { world, estimate } = open({ channels });
    world.delays.set(channels[0], 15_000);
    world.replies.set(channels[0], OUTAGE);
    const seconds = [5, 5.5, 6, 6.5, 7, 7].map((magnitude) => estimate(magnitude).join());
    assert.deepEqual(seconds, ['', '', '', '', '', expected]);
  }
});

test('a machine that was down gets the latest version as its start, under a new id', () => {
  const { world, estimate } = open({ channels: ['siren'] });
  const versionById = new Map<string, number>();
  world.onAttempt = ({ id, version }) => {
    assert.equal(versionById.get(id) ?? version, version);
    versionById.set(id, version);
  };
  world.replies.set('siren', OUTAGE);
  for (const magnitude of [5, 5.1, 5.2]) estimate(magnitude);
  world.replies.clear();
  assert.deepEqual(estimate(5.2), ['siren raised']);
});

test("a subscriber's minimum holds at their place, whatever their radius", () => {
  const { world, estimate } = open();
  world.addSubscribers(1, { position: ZONES.city, radiusM: 200_000, minIntensity: 4 }, 'light');
  world.addSubscribers(1, { position: ZONES.city, radiusM: 200_000 }, 'any');
  assert.deepEqual(estimate(6.5), ['subscriber:00-any0 raised']);
  assert.deepEqual(estimate(7.3).toSorted(), ['subscriber:00-any0 worsened', 'subscriber:00-light0 raised']);
});

test('somebody who subscribes during an earthquake is warned if the shaking is still to come, else gets nothing', () => {
  const { world, estimate, within } = open();
  estimate(7);
  within(20);
  world.addSubscribers(1, { position: north(20), confirmedMs: world.nowMs }, 'behind');
  world.addSubscribers(1, { position: ZONES.city, confirmedMs: world.nowMs }, 'ahead');
  assert.deepEqual(within(1), ['subscriber:00-ahead0 raised']);
  assert.deepEqual(estimate(7), []);
  world.act('clear', 'quake');
  assert.deepEqual(within(160), ['subscriber:00-ahead0 resolved']);
});

test('the end of an earthquake tells of another active one only those who were warned of it', () => {
  const { world, estimate, within } = open({ to: { people: ['ana', 'cleo'] } });
  world.addPerson('cleo', { zones: ['city'] });
  const ends: string[] = [];
  world.onAttempt = ({ recipient, kind, hasOtherEarthquake = false }) => {
    if (kind === 'cleared') ends.push(`${recipient} ${hasOtherEarthquake}`);
  };
  estimate(7);
  const first = world.activeAlert('quake')!;
  const evidence = { ...first.evidence, shaking: shakingOfMagnitude(ORIGIN, 5) };
  world.report('Severe', 'second', { rule: 'earthquake', rule_kind: 'quorum', evidence });
  within(1);
  for (const subject of ['quake', 'second']) {
    world.act('clear', subject);
    within(1);
  }
  assert.deepEqual(ends, ['account:ana true', 'account:cleo false', 'account:ana false']);
});

/** Sets up a route for a city 300 km from the epicentre, so that an alert can end before the shaking there does. */
function openCity() {
  const opened = open({ zones: ['city'] });
  const { world } = opened;
  const { lat, lon } = ZONES.city;
  const ring: [number, number][] = [
    [lon, lat],
    [lon + 0.05, lat],
    [lon, lat + 0.05],
    [lon, lat],
  ];
  world.zoneShapes.set('city', {
    name: 'City',
    outline: new ZoneOutline({ type: 'MultiPolygon', coordinates: [[ring]] }),
  });
  opened.estimate(7);
  const { evidence } = world.activeAlert('quake')!;
  const report = (subject: string, more: object) =>
    world.report('Severe', subject, { rule: 'earthquake', rule_kind: 'quorum', evidence, ...more });
  return { ...opened, evidence, report };
}

test("a zone's closing message waits until its warning has ended, and holds up no new warning", () => {
  const { world, within, report } = openCity();
  world.act('clear', 'quake');
  assert.deepEqual(within(100), []);
  world.restart();
  report('second', {});
  assert.deepEqual(within(1), ['ana raised']);
  assert.deepEqual(within(100), ['ana resolved']);
});

test('a closing message releases nobody while that of another earthquake is waiting', () => {
  const { world, within, report, evidence } = openCity();
  const ends: boolean[] = [];
  world.onAttempt = ({ kind, hasOtherEarthquake = false }) => {
    if (kind === 'cleared') ends.push(hasOtherEarthquake);
  };
  within(30);
  const later = { ...evidence, origin: { ...evidence.origin, time_us: world.nowMs * 1000 } };
  report('second', { evidence: later });
  within(1);
  report('quake', { kind: 'cleared' });
  report('second', { kind: 'cleared', evidence: later });
  within(300);
  assert.deepEqual(ends, [true, false]);
});

test('a closing message releases a zone whose other warning has ended, although that alert is still active', () => {
  const { world, within, report } = openCity();
  const ends: boolean[] = [];
  world.onAttempt = ({ kind, hasOtherEarthquake = false }) => {
    if (kind === 'cleared') ends.push(hasOtherEarthquake);
  };
  report('second', {});
  within(1);
  world.act('clear', 'quake');
  within(300);
  assert.deepEqual(ends, [false]);
});

const placesAt = (...distancesKm: readonly number[]) =>
  distancesKm.map((km) => ({ id: `km${km}`, name: `School ${km}`, position: north(km) }));

test('somebody without zones hears at once that a named place reaches V, although the peak stays', () => {
  const { estimate } = open({});
  assert.deepEqual(estimate(7.05), ['ana raised']);
  assert.deepEqual(estimate(7.15), [], 'the peak is in the same class');

  const named = open({});
  const kmOfV = (magnitude: number) => (intensityRadiusM(magnitude, 5) ?? 0) / 1000;
  named.world.namePlaces(placesAt((kmOfV(7.05) + kmOfV(7.15)) / 2));
  assert.deepEqual(named.estimate(7.05), ['ana raised']);
  assert.deepEqual(named.estimate(7.15), ['ana worsened']);
  named.world.restart();
  for (const magnitude of [7.05, 7.15]) assert.deepEqual(named.estimate(magnitude), []);
  assert.deepEqual(named.within(30), []);
});

test('named places that rise one after the other share updates, and the last update has the final estimate', () => {
  const { world, estimate, within } = open({});
  world.namePlaces(placesAt(...Array.from({ length: 40 }, (_, index) => 150 + index * 15)));
  const magnitudes: number[] = [];
  world.onAttempt = ({ snapshot }) => void magnitudes.push(snapshot.evidence.shaking?.magnitude ?? 0);
  for (let tenths = 59; tenths <= 68; tenths += 1) estimate(tenths / 10);
  within(60);
  assert.deepEqual(magnitudes, [5.9, 6.8]);
});

test('a subscriber whose own place is spared gets one email, not two, when the estimate grows at once', () => {
  for (const [magnitudes, expected] of [
    [
      [5, 5.5],
      [[], ['subscriber:00-0 raised'], []],
    ],
    [
      [5, 5],
      [[], [], ['subscriber:00-0 raised']],
    ],
  ] as const) {
    const { world, estimate, within } = open();
    world.addSubscribers(1, { position: north(100), radiusM: 100_000 });
    assert.deepEqual([...magnitudes.map((magnitude) => estimate(magnitude)), within(10)], expected);
  }
});

test('a warned subscriber gets one closing email with its own id: at once for a false alarm, else after the shaking', () => {
  for (const end of ['clear', 'unwatched', 'lost', 'cancel'] as const) {
    const { world, estimate, within } = open();
    world.addSubscribers(1);
    world.addSubscribers(1, { position: ZONES.abroad }, 'far');
    estimate(6);
    if (end === 'lost') world.loseAlert('alert-1');
    else if (end === 'unwatched') world.report('Severe', 'quake', { kind: 'cancelled', actor: 'operator:telltale' });
    else world.act(end, 'quake');
    const expected = end === 'cancel' ? [['subscriber:00-0 cancelled'], []] : [[], ['subscriber:00-0 resolved']];
    assert.deepEqual([within(30), within(10)], expected, end);
    assert.equal(world.history.size, 2);
    world.restart();
    assert.deepEqual(within(60), []);
  }
});

test('a rise after the shaking has ended is sent only to somebody without a place', () => {
  const { world, estimate, within } = open({ to: { people: ['ana', 'nora'] } });
  world.addPerson('nora', { zones: ['north'] });
  world.addSubscribers(1);
  assert.equal(estimate(5).length, 3);
  within(200);
  assert.deepEqual(estimate(6.5), ['ana worsened']);
});

test('a drill reaches only subscribers who asked for drills and get VI, whatever their radius', () => {
  const { world, within } = open();
  for (const [name, km, drills] of [
    ['town', 0, true],
    ['declined', 0, false],
    ['next', 100, true],
  ] as const)
    world.addSubscribers(1, { position: north(km), radiusM: 200_000, drills }, name);
  world.report('Extreme', 'drill', createDrillTransition(ORIGIN, new Map(), world.nowMs));
  assert.deepEqual(within(10), ['subscriber:00-town0 raised']);
});
