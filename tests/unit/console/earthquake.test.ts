import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { BADGE_RADIUS, placeBadges } from '../../../console/map/badges.ts';
import { earthquakeBounds } from '../../../console/map/bounds.ts';
import { intensityAreas, intensityContours } from '../../../console/map/intensity-rings.ts';
import { isDuplicateLabel, withoutDuplicateTowns } from '../../../console/map/duplicate-label.ts';
import {
  findDetectionDelayS,
  findFirstWarningForPlace,
  formatWarningTime,
} from '../../../console/pages/alert/warning-times.ts';
import { coverageOutline } from '../../../console/pages/coverage/coverage-shapes.ts';
import {
  assessPlace,
  byPendingShaking,
  formatCountdown,
  summariseEarthquake,
  warningAt,
  type EarthquakeAlert,
} from '../../../console/components/earthquake.ts';
import { en } from '../../../console/i18n/en.ts';
import { es } from '../../../console/i18n/es.ts';
import type { AlertTransition } from '../../../contracts/api/alerts.ts';
import { toApiShaking } from '../../../control/alerting/places/alert-places.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { accumulateEvidence } from '../../../core/alerts/warned-area.ts';
import { wrapLongitude, type Position } from '../../../core/geo/position.ts';
import { expectedFootprints, intensityAt } from '../../../core/seismology/shaking.ts';
import { shakingOfMagnitude } from '../../../testbed/alerts/shaking.ts';
import { shakingOfSites } from '../../support/shaking-of-sites.ts';

const EPICENTRE = { lat: 16.22, lon: -98.01 };
const OMETEPEC = { id: 'ometepec', name: 'Ometepec', position: { lat: 16.69, lon: -98.41 } };

const iso = (s: number): string => new Date(s * 1000).toISOString();

/** An alert with these versions. @param hasHistory false for one that 0.4.0 stored */
function recorded(versions: readonly (readonly [magnitude: number, atS: number, lat?: number])[], hasHistory = true) {
  let evidence: Evidence | undefined;
  const transitions = versions.map(([magnitude, atS, lat = EPICENTRE.lat]) => {
    const origin = { ...EPICENTRE, lat, depth_m: 16_000, time_us: 0, error_m: 9000 };
    const shaking = shakingOfMagnitude(origin, magnitude, evidence?.shaking);
    const next = { rule_version: 1, readings: [], origin, shaking };
    evidence = hasHistory ? accumulateEvidence({ evidence: next, position: null }, evidence, atS * 1e6) : next;
    return { decided_at: iso(atS), evidence } as AlertTransition;
  });
  assert.ok(evidence?.origin);
  const wave = { at: iso(0), depth_m: 16_000, error_m: 9000, fast_m_s: 6500, slow_m_s: 3700 };
  const alert: EarthquakeAlert = {
    id: 'quake',
    state: 'active',
    status: 'Actual',
    rule: { id: 'earthquake', kind: 'quorum', version: 1 },
    began_at: iso(0),
    raised_at: iso(versions[0]?.[1] ?? 0),
    ended_at: null,
    wave: { ...wave, origin: { type: 'Point', coordinates: [EPICENTRE.lon, evidence.origin.lat] } },
    ...toApiShaking(evidence, [OMETEPEC]),
  };
  return { ...alert, transitions };
}
const earthquake = (magnitude: number, raisedS = 5): EarthquakeAlert => recorded([[magnitude, raisedS]]);
const ometepecOf = ({ places }: EarthquakeAlert) => places?.[0] ?? assert.fail('no place');
const countdown = (alert: EarthquakeAlert, atS: number) =>
  formatCountdown(warningAt(assessPlace(alert, ometepecOf(alert)), atS * 1000), en)?.replace('\u00a0', ' ');
const summary = (alert: EarthquakeAlert, atS: number, t = en, locale = 'en-GB'): string =>
  summariseEarthquake(alert, atS * 1000, t, locale, alert.places?.[0]).replaceAll('\u00a0', ' ');

test('an estimate that was cut short is not presented as the size of the earthquake', () => {
  const alert = { ...earthquake(6), state: 'cleared' } as const;
  assert.doesNotMatch(summary(alert, 300), /too low/);
  const history = { ...alert.warning_history!, silent_us: 8e6 };
  assert.match(summary({ ...alert, warning_history: history }, 300), /\)\. Most stations went offline .+ too low\./);
});

test('a place counts down, stays "now" while it may still shake, and only then is past', () => {
  const alert = earthquake(6.8);
  assert.match(summary(alert, 9), /^M6\.8 \(estimated\)\. (Light|Moderate) shaking expected in Ometepec in 9 s\.$/);
  assert.match(summary(alert, 9, es, 'es'), /^M6,8 \(estimada\)\. Se espera una sacudida \w+ en Ometepec en 9 s\.$/);
  for (const atS of [19, 45, 75]) assert.match(summary(alert, atS), /expected in Ometepec now\.$/);
  assert.match(summary(alert, 120), /was expected in Ometepec\.$/);
  assert.deepEqual(
    [9, 19, 45, 120].map((atS) => countdown(alert, atS)),
    ['in 9 s', 'now', 'shaking', 'passed'],
  );
});

test('an estimate that falls and moves away keeps the level and countdown, and is shown beside them', () => {
  const alert = recorded([
    [7.2, 5],
    [5, 8, 15.9],
  ]);
  assert.ok(alert.shaking);
  alert.shaking.magnitude_range = { low: 4.6, high: 5.5 };
  assert.match(
    summary(alert, 9),
    /^M5\.0 \(estimated, likely 4\.6 to 5\.5\)\. Strong shaking expected in Ometepec in 9 s\. Latest estimate: very weak\.$/,
  );
});

test('a weaker aftershock leads only once the main shock has passed', () => {
  const [main, after] = [earthquake(7.2), { ...recorded([[5.5, 5]], false), id: 'after', raised_at: iso(90) }];
  after.wave &&= { ...after.wave, at: iso(85) };
  const leader = (atS: number) => [after, main].sort(byPendingShaking(atS * 1000))[0]?.id;
  assert.deepEqual([leader(92), leader(130)], ['quake', 'after']);
});

test('a place that shook before the alert was raised is told so, without a countdown', () => {
  assert.match(summary(earthquake(6.8, 10), 45), /expected in Ometepec now\.$/);
  const late = earthquake(6.8, 40);
  assert.match(summary(late, 45), /reached Ometepec before this warning\.$/);
  assert.equal(countdown(late, 45), 'before warning');
});

test('nothing is claimed for an alert without an estimate, or for a false alarm', () => {
  const { shaking: _shaking, places: _places, warning_history: _history, ...bare } = earthquake(7);
  assert.equal(summariseEarthquake(bare, 0, en, 'en-GB'), '');
  assert.equal(summariseEarthquake({ ...earthquake(7), state: 'cancelled' }, 0, en, 'en-GB'), '');
  assert.deepEqual(intensityAreas(undefined), []);
});

test('an alert without an origin has an area around its sites and no countdown', () => {
  const shaking = shakingOfSites([OMETEPEC.position, EPICENTRE], 4.2);
  const alert: EarthquakeAlert = { ...recorded([[5, 5]], false), wave: null, ...toApiShaking({ shaking }, [OMETEPEC]) };
  assert.equal(summary(alert, 5), 'Shaking measured, epicentre unknown. Light shaking expected in Ometepec.');
  const areas = intensityAreas(shaking).map(({ intensityClass, discs }) => `${intensityClass}: ${discs.length}`);
  assert.deepEqual(areas, ['3: 2', '4: 2']);
});

test('each circle is labelled once, with its highest class', () => {
  const classesOf = (shaking: EarthquakeAlert['shaking']) =>
    intensityContours(intensityAreas(shaking)).flatMap(({ intensityClass, labelPoints }) =>
      labelPoints.filter((points) => points.length > 0).map(() => intensityClass),
    );
  const sites = [...shakingOfSites([OMETEPEC.position], 7.2).sites, ...shakingOfSites([EPICENTRE], 5.1).sites];
  assert.deepEqual(classesOf({ sites, warned: sites, s_wave_m_s: 3700 }), [5, 7]);
  assert.deepEqual(classesOf(shakingOfMagnitude(EPICENTRE, 6.2)), [3, 4, 5, 6, 7, 8]);
});

test('a place lies inside the outline of exactly the classes that are estimated for it', async () => {
  const windings = (loop: readonly Position[], { lat, lon }: Position): number =>
    loop.reduce((sum, to, index) => {
      const from = loop.at(index - 1) ?? to;
      if (from.lat <= lat === to.lat <= lat) return sum;
      const crossingLon = from.lon + ((to.lon - from.lon) * (lat - from.lat)) / (to.lat - from.lat);
      return sum + (crossingLon > lon ? Math.sign(from.lat - to.lat) : 0);
    }, 0);
  const offset = fc.tuple(fc.integer({ min: -8, max: 8 }), fc.integer({ min: -8, max: 8 }));
  const parts = fc.array(fc.tuple(offset, fc.integer({ min: 35, max: 62 }), fc.boolean()), {
    minLength: 4,
    maxLength: 14,
    size: 'max',
  });
  const centres = fc.constantFrom(EPICENTRE, { lat: 61, lon: -150 }, { lat: -17, lon: 179.9 });
  await fc.assert(
    fc.property(centres, parts, (centre, others) => {
      const sites = others.flatMap(([[north, east], tenths, isMeasured]) => {
        const at = { lat: centre.lat + north / 10, lon: wrapLongitude(centre.lon + east / 10) };
        return isMeasured ? shakingOfSites([at], tenths / 10).sites : shakingOfMagnitude(at, tenths / 10).warned;
      });
      const shaking = { ...shakingOfMagnitude(centre, 5), sites };
      const contours = intensityContours(intensityAreas(shaking));
      const classAt = (lat: number, lon: number): number =>
        Math.max(2, Math.floor(intensityAt(expectedFootprints(shaking), { lat, lon })));
      for (let index = 0; index < 100; index += 1) {
        const [lat, lon] = [centre.lat + Math.sin(index * 7) * 1.3, centre.lon + Math.cos(index * 3) * 1.3];
        const estimated = classAt(lat, lon);
        // The outline is a polygon, so a place within about 200 m of an edge may lie on either side.
        const nearby = [-0.003, 0.003].flatMap((by) => [classAt(lat + by, lon), classAt(lat, lon + by)]);
        if (nearby.some((each) => each !== estimated)) continue;
        for (const { intensityClass, loops } of contours) {
          const place = { lat, lon: lon + 360 * Math.round(((loops[0]?.[0]?.lon ?? lon) - lon) / 360) };
          const inside = loops.reduce((sum, loop) => sum + windings(loop, place), 0);
          assert.equal(inside, Number(estimated >= intensityClass), `class ${intensityClass} at ${lat}, ${lon}`);
        }
        assert.ok(estimated <= (contours.at(-1)?.intensityClass ?? 2));
      }
    }),
    { numRuns: 20 },
  );
});

test('a station that is named after its town is not labelled again, unless it has a note', () => {
  const town = { id: 'town', x: 0, y: 0, radius: 3, lines: ['Petatlán'] };
  const station = { ...town, id: 'station', x: 4 };
  assert.equal(isDuplicateLabel(station, [town]), true);
  for (const other of [{ x: 200 }, { lines: ['Papanoa'] }, { lines: ['Petatlán', 'offline'] }]) {
    assert.equal(isDuplicateLabel({ ...station, ...other }, [town]), false);
  }
});

test('a warning time comes with the class that was expected then, if that was lower', () => {
  const arrivesS = Date.parse(ometepecOf(earthquake(7.2)).arrives_at ?? '') / 1000;
  for (const hasHistory of [true, false]) {
    const warningOf = (...versions: [number, number][]) => {
      const alert = recorded(versions, hasHistory);
      return findFirstWarningForPlace(alert, ometepecOf(earthquake(7.2)));
    };
    const early = warningOf([4, 5], [5.2, 8], [7.2, 15]);
    assert.deepEqual([Math.round(early?.seconds ?? 0), early?.lowerClass], [Math.round(arrivesS - 8), 3]);
    assert.equal(warningOf([7.2, 15])?.lowerClass, undefined);
    assert.equal(warningOf([4, 5]), undefined, 'not warned');
    assert.equal(warningOf([4.8, 5], [5.2, 100]), undefined, 'reached after its shaking');
  }
});

test('the map does not move with every revision of the magnitude', () => {
  const views = [6.8, 6.81, 6.82, 6.83, 6.84].map((magnitude) => String(earthquakeBounds(earthquake(magnitude))));
  assert.ok(new Set(views).size <= 2);
  assert.notEqual(String(earthquakeBounds(earthquake(5))), views[0]);
});

test('badges leave the epicentre and each other visible, and stay at their stations', () => {
  const epicentre = { x: 0, y: 0 };
  const crowded = [0, 1, 2, 3].map((index) => ({ x: index, y: 2 * index }));
  const stations = [...crowded, { x: 200, y: 0 }];
  const badges = placeBadges(stations, epicentre).map((spot) => spot ?? assert.fail('no room'));
  const apart = (a: typeof epicentre, b = epicentre): number => Math.hypot(a.x - b.x, a.y - b.y);
  for (const [index, badge] of badges.entries()) {
    assert.ok(apart(badge, stations[index]) < 2.5 * BADGE_RADIUS);
    for (const other of [epicentre, ...badges.slice(0, index)]) assert.ok(apart(badge, other) > 2 * BADGE_RADIUS);
  }
  assert.deepEqual(badges.at(-1), stations.at(-1));
});

test('the edge of coverage runs between covered and uncovered cells, not where the grid ends', () => {
  const cells = [5, 12, null].map((s, lon) => ({ lon, lat: 0, s }));
  assert.deepEqual(coverageOutline({ cells, cell: [1, 1] }).flat(2), [1.5, -0.5, 1.5, 0.5]);
});

test('a warning time is rounded down', () => {
  const words = { alert: { secondsShort: (seconds: number) => `${seconds} s` } };
  assert.deepEqual(
    [0.6, 1, 2.9].map((seconds) => formatWarningTime(seconds, words)),
    ['<1 s', '1 s', '2 s'],
  );
});

test('the record says that an alert was raised late, but not that a slow quorum was', () => {
  const delayOf = (tookS: number, raisedS: number) => {
    const evidence = { rule_version: 1, readings: [] };
    const first = { at: new Date(0).toISOString(), decided_at: new Date(raisedS * 1000).toISOString(), evidence };
    return findDetectionDelayS({
      wave: earthquake(5).wave,
      agreement: { votes: 3, needed: 3, listening: 3, within_m: 300_000, took_s: tookS },
      transitions: [
        {
          ...first,
          version: 1,
          kind: 'raised',
          severity: 'Severe',
          actor: { kind: 'detection' },
          note: null,
          acknowledges: false,
        },
      ],
    });
  };
  assert.deepEqual([delayOf(4, 41), delayOf(4, 5), delayOf(25, 26)], [37, undefined, undefined]);
});

test('the map leaves out a town that a named place stands for', () => {
  const marker = (name: string, lat: number, lon: number, isNamed = false) => ({
    id: name,
    name,
    position: { lat, lon },
    isNamed,
  });
  const [named, other] = [marker('Acapulco', 16.86, -99.88, true), marker('Ometepec', 16.69, -98.41)];
  assert.deepEqual(withoutDuplicateTowns([named, marker('Acapulco de Juárez', 16.85, -99.91), other]), [named, other]);
});
