import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  describeNotification,
  isSuperseded,
  timeOfArrivalMs,
} from '../../../../console/resident/live/push-notification.ts';
import { handlePushEvents } from '../../../../console/resident/live/worker-push.ts';
import type { ResidentPushPayload } from '../../../../contracts/residents/push-payload.ts';

const PAYLOAD: ResidentPushPayload = {
  tag: 'a',
  title: 'as sent',
  body: 'as sent',
  url: '/public/earthquakes/a',
  language: 'en',
  sentMs: 0,
  warning: { purpose: 'actual', isCancelled: false, intensity: 6, arrivalMs: 43_000, endsMs: 100_000 },
};

test('a push counts down from its arrival, names the chosen place, vibrates and stays', () => {
  const { title, options } = describeNotification(PAYLOAD, 20_000, 'Acapulco');
  assert.match(`${title} ${options.body}`, /Drop, cover and hold on Strong shaking in Acapulco in 23 s/);
  assert.ok('vibrate' in options && options.requireInteraction);
});

test('a weak warning is one ordinary signal, and a closing is silent and has the town’s instructions', () => {
  const describe = (loudness: 'aware' | 'silent', more = {}) =>
    describeNotification({ ...PAYLOAD, ...more, warning: { ...PAYLOAD.warning, loudness } }, 0, undefined).options;
  assert.deepEqual(Object.keys(describe('aware')), ['body', 'tag', 'lang', 'data']);
  const closing = describe('silent', { instructions: 'Go to the square.' });
  assert.ok('silent' in closing && closing.body.endsWith('\nGo to the square.'), closing.body);
});

/** A browser that ignores tags, as Safari does. It starts with a notification of release 0.4.0 and one of another alert. */
function openWorker(list = <T>(all: T) => Promise.resolve(all)) {
  const screen = new Set<{ tag: string; data: string; silent?: boolean }>();
  const sounded: string[] = [];
  const registration = {
    getNotifications: () => list([...screen].map((each) => ({ ...each, close: () => screen.delete(each) }))),
    showNotification(_title: string, options: { tag: string; data: string; silent?: boolean }) {
      if (options.silent !== true) sounded.push(options.tag);
      return Promise.resolve(screen.add(options));
    },
  };
  screen.add({ tag: 'a', data: PAYLOAD.url }).add({ tag: 'b@1', data: '/public/earthquakes/b' });
  const worker = Object.assign(new EventTarget(), { registration });
  handlePushEvents(worker);
  const push = (sentMs: number, more: Partial<ResidentPushPayload> = {}) =>
    new Promise((waitUntil) => {
      const data = { json: () => ({ ...PAYLOAD, sentMs, ...more }) };
      worker.dispatchEvent(Object.assign(new Event('push'), { data, waitUntil }));
    });
  return { push, sounded, tags: () => [...screen].map(({ tag }) => tag) };
}

test('only the latest notification of an alert stays, in whichever order its pushes arrive', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'] });
  const { push, sounded, tags } = openWorker();
  await push(20);
  await push(10);
  assert.deepEqual([tags(), sounded], [['b@1', 'a@20'], ['a@20']]);
  await Promise.all([push(40), push(30)]);
  assert.deepEqual(tags(), ['b@1', 'a@40']);
});

test("a closing takes a second alert's order off the screen, unless that is newer", async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'] });
  const { push, tags } = openWorker();
  const second = { tag: 'b', url: '/public/earthquakes/b' };
  await push(10, { closes: [second.url] });
  assert.deepEqual(tags(), ['a@10']);
  await push(30, second);
  await push(20, { closes: [second.url] });
  assert.deepEqual(tags(), ['b@30', 'a@20']);
});

test('a real earthquake takes an earlier drill off the screen, but no drill takes a real one off', () => {
  const drillAt = (sentMs: number) => {
    const warning = { ...PAYLOAD.warning, purpose: 'drill' } as const;
    return describeNotification({ ...PAYLOAD, tag: 'd', url: '/d', sentMs, warning }, sentMs, undefined).options;
  };
  const real = describeNotification({ ...PAYLOAD, sentMs: 20 }, 20, undefined).options;
  assert.deepEqual(
    [isSuperseded(drillAt(10), [real]), isSuperseded(drillAt(30), [real]), isSuperseded(real, [drillAt(30)])],
    [true, false, false],
  );
});

test('a warning does not wait for the list of notifications', async (t) => {
  t.mock.timers.enable({ apis: ['Date', 'setTimeout'] });
  const { push, sounded } = openWorker(() => new Promise(() => undefined));
  void push(10);
  await new Promise(setImmediate);
  assert.deepEqual(sounded, ['a@10']);
});

test('a late push and a cancellation are silent, and give no order or countdown', () => {
  const cancelled = { ...PAYLOAD, warning: { ...PAYLOAD.warning, isCancelled: true } };
  for (const { title, options } of [
    describeNotification(PAYLOAD, 100_001, undefined),
    describeNotification(cancelled, 1000, undefined),
  ]) {
    assert.match(title, /There was an earthquake|cancelled/);
    assert.doesNotMatch(options.body, /\d s|now/);
    assert.ok('silent' in options && !('vibrate' in options));
  }
});

test("a push that seems late or early is timed by the server, because the device's clock may have changed", async () => {
  const arrival = (estimateMs: number, serverMs?: number) =>
    timeOfArrivalMs(0, estimateMs, () => Promise.resolve(serverMs));
  assert.equal(await timeOfArrivalMs(0, 800, () => assert.fail('a prompt push must not wait')), 800);
  assert.equal(await arrival(120_000, 500), 500);
  assert.equal(await arrival(-60_000, 300_000), 300_000);
  assert.equal(await arrival(20_200, 21_500), 20_200);
  assert.equal(await arrival(300_000), 300_000);
  assert.equal(await arrival(-60_000), 0);
});
