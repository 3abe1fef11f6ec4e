import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { runInNewContext } from 'node:vm';
import { transformSync } from 'esbuild';
import { useFixedDate } from '../../support/fixed-date.ts';

useFixedDate();

const { code } = transformSync(readFileSync('console/push-worker.ts', 'utf8'), { loader: 'ts' });

/** The notification that the service worker shows for an event. */
function shownFor(type: string, body?: object): Record<string, unknown> {
  const listeners = new Map<string, (event: object) => void>();
  let shown = {};
  runInNewContext(code, {
    Date,
    addEventListener: listeners.set.bind(listeners),
    navigator: { language: 'es-MX' },
    registration: { showNotification: (title: string, options: object) => (shown = { title, ...options }) },
  });
  listeners.get(type)?.({ data: { json: () => body }, waitUntil: () => undefined });
  return shown;
}

test('a push uses its tag and requireInteraction, and its id if an older notifier sent neither', () => {
  const tagged = shownFor('push', { id: 'm1', tag: 'alert-1', requireInteraction: true });
  assert.deepEqual([tagged['tag'], tagged['requireInteraction'], tagged['renotify']], ['alert-1', true, true]);
  const plain = shownFor('push', { id: 'm1' });
  assert.deepEqual([plain['tag'], plain['requireInteraction']], ['m1', false]);
});

test('a late earthquake warning loses its countdown, and after its end also its advice', () => {
  const shownAfter = (ageS: number) => {
    const sentMs = Date.now() - ageS * 1000;
    const ended = { fromMs: sentMs + 600_000, title: 'There was an earthquake', body: 'At 12:00' };
    const late = { fromMs: sentMs + 60_000, body: 'Take cover', ended };
    const { title, body } = shownFor('push', { id: 'm1', title: 'Earthquake', body: 'Take cover, in 43 s', late });
    return `${String(title)}: ${String(body)}`;
  };
  assert.deepEqual([0, 120, 900].map(shownAfter), [
    'Earthquake: Take cover, in 43 s',
    'Earthquake: Take cover',
    'There was an earthquake: At 12:00',
  ]);
});

test('a replaced subscription asks the user to open the console', () => {
  assert.match(String(shownFor('pushsubscriptionchange')['body']), /^Abra Telltale/);
});
