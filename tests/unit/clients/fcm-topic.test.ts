import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fcmTopic, shakingAt } from '../../../clients/js/src/index.ts';
import { boundingBoxesOfCircle, distanceToBoxM } from '../../../core/geo/box.ts';
import { pointAtBearing, wrapLongitude } from '../../../core/geo/position.ts';
import type { PublicEarthquakeView } from '../../../core/alerts/public-view.ts';
import { earthquakeOfTransition } from '../../../core/place-warning/earthquake.ts';
import { cellsInBox, TOPIC_CLASSES, topicName } from '../../../services/notifier/channels/fcm/topic-grid.ts';
import { batchTopics, EarthquakeTopics, MAX_REQUESTS } from '../../../services/notifier/channels/fcm/topic-plan.ts';
import { publicEarthquakeAt } from '../../support/channels/fcm.ts';

const warnedTopics = (view: PublicEarthquakeView) =>
  new EarthquakeTopics(earthquakeOfTransition(view), null, new Map()).decide('en', view.at_us / 1000);

test('topic names stay the same for installed apps', () => {
  assert.equal(fcmTopic({ lat: 19.04, lon: -98.2 }), 'quake-en-3-218-163');
  assert.equal(fcmTopic({ lat: 19.04, lon: -98.2 }, { minIntensity: 5, language: 'es' }), 'quake-es-5-436-327');
  assert.equal(fcmTopic({ lat: 64.1, lon: -21.9 }), 'quake-en-3-308-158');
});

test('the client’s topic is a server cell that holds the position, also at borders, the antimeridian and the poles', () => {
  const around = (values: number[]) =>
    values.flatMap((value) => [value, -value].flatMap((at) => [at - 1e-9, at, at + 1e-9]));
  for (const lat of around([0, 19.25, 19.5, 60, 75, 85, 90]).filter((each) => Math.abs(each) <= 90))
    for (const lon of around([0, 12, 98.25, 180, 360, 540]))
      for (const minIntensity of TOPIC_CLASSES) {
        const position = { lat, lon: wrapLongitude(lon) };
        const topic = fcmTopic({ lat, lon }, { minIntensity });
        const cell = boundingBoxesOfCircle(position, 10)
          .flatMap((box) => [...cellsInBox(minIntensity, box)])
          .find(({ key }) => topicName('en', key) === topic);
        assert.ok(cell && distanceToBoxM(cell.box, position) < 1e-5, `${lat}, ${lon}: ${topic}`);
      }
});

test('a phone that expects its minimum intensity is warned, of no less shaking and no more time than it has', () => {
  for (const epicentre of [
    { lat: 16.5, lon: -98 },
    { lat: -17, lon: 179.9 },
    { lat: 60, lon: -150 },
    { lat: 89.5, lon: 10 },
  ]) {
    const view = publicEarthquakeAt(epicentre, 7.2);
    const cells = new Map(warnedTopics(view).map((cell) => [cell.topic, cell]));
    for (let step = 0; step < 300; step += 1) {
      const phone = pointAtBearing(epicentre, step * 137.5, step * 3000);
      const { intensityClass = 0, arrivalUs = 0 } = shakingAt(view, phone) ?? {};
      for (const minIntensity of TOPIC_CLASSES) {
        const cell = cells.get(fcmTopic(phone, { minIntensity }));
        const label = JSON.stringify({ phone, minIntensity, intensityClass, cell });
        if (intensityClass >= minIntensity)
          assert.ok(
            cell && (cell.warning.level ?? 0) >= intensityClass && (cell.arrivalMs ?? 0) <= arrivalUs / 1000 + 1,
            label,
          );
        if (intensityClass < minIntensity - 2) assert.equal(cell, undefined, label);
      }
    }
  }
});

test('requests go nearest first, and are bounded for any magnitude', () => {
  const plan = (magnitude: number) => batchTopics(warnedTopics(publicEarthquakeAt({ lat: 16.5, lon: -98 }, magnitude)));
  const arrivals = plan(7).map(([first]) => first.arrivalMs ?? 0);
  assert.deepEqual(
    arrivals,
    arrivals.toSorted((a, b) => a - b),
  );
  assert.ok(plan(7).flat().length > 4 * arrivals.length, 'most requests should have five topics');
  assert.equal(plan(9).length, MAX_REQUESTS);
});

test('input without a topic is rejected', () => {
  assert.throws(() => fcmTopic({ lat: 91, lon: 0 }), /position must be/);
  assert.throws(() => fcmTopic({ lat: 0, lon: NaN }), /position must be/);
  assert.throws(() => fcmTopic({ lat: 0, lon: 0 }, { minIntensity: 4.5 }), /integer from 3 to 7/);
  assert.throws(() => fcmTopic({ lat: 0, lon: 0 }, { language: 'fr' as never }), /"en" or "es"/);
});
