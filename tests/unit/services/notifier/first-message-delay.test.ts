import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ExcursionLookup } from '../../../../services/notifier/send/excursion-lookup.ts';
import { thresholdRule } from '../../../../testbed/registry/threshold-rule.ts';
import { compose, track, type Setting } from '../../../support/composed-alert.ts';
import { useFixedDate } from '../../../support/fixed-date.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

useFixedDate();

const LIMITS = { id: 'mains', scope: { metrics: ['v'] }, when: 'above', limit: 250, clear_limit: 245 };

/** Composes first messages at once while the database hangs, and counts those that do not wait for it. */
async function countImmediate(fields: object, count: number, hasEnded = false): Promise<number> {
  using _clock = new ManualClock('Date.now', 'performance.now');
  const outage = new AbortController();
  const failure = new Promise<never>((_resolve, reject) => outage.signal.addEventListener('abort', reject));
  failure.catch(() => undefined);
  const setting = {
    rule: thresholdRule({ ...LIMITS, ...fields }),
    lookup: new ExcursionLookup({ query: () => failure }),
  };
  const readings = [{ device: 'meter', metric: 'v', time_us: Date.now() * 1000, value: 260 }];
  const raise = { evidence: { rule_version: 1, limit: 250, readings } };
  const alert = hasEnded ? track(raise, { kind: 'cleared' }) : track(raise);
  let composed = 0;
  const messages = Array.from({ length: count }, () => compose(alert, setting).then(() => (composed += 1)));
  await nextTurn();
  const immediate = composed;
  outage.abort();
  await Promise.all(messages);
  return immediate;
}

test('the first message of a rule without a hold time does not wait for the database', async () => {
  assert.equal(await countImmediate({}, 1), 1);
});

test('nor does it wait if the alert has ended by the time that a webhook gets its raise', async () => {
  assert.equal(await countImmediate({}, 1, true), 1);
});

test('first messages in a storm do not queue for the database', async () => {
  assert.equal(await countImmediate({ duration_s: 60 }, 10), 2);
});

/** How long each of two messages in a row waits for a database that hangs. */
async function measureWaitsMs(
  reason: NonNullable<Setting['reason']>,
  ...ends: readonly object[]
): Promise<readonly number[]> {
  using clock = new ManualClock('Date.now', 'performance.now', 'setTimeout');
  const setting = {
    rule: thresholdRule({ ...LIMITS, duration_s: 60 }),
    lookup: new ExcursionLookup({ query: () => new Promise<never>(() => undefined) }),
    reason,
  };
  const readings = [{ device: 'meter', metric: 'v', time_us: Date.now() * 1000, value: 260 }];
  const evidence = { rule_version: 1, limit: 250, readings };
  const alert = track({ evidence }, ...ends.map((end) => ({ ...end, evidence })));
  const waitedMs = async (): Promise<number> => {
    const [fromMs, state] = [performance.now(), { isDone: false }];
    void compose(alert, setting).then(() => (state.isDone = true));
    for (await nextTurn(); !state.isDone; await nextTurn().then(nextTurn)) clock.advance(50);
    return Math.round(performance.now() - fromMs);
  };
  return [await waitedMs(), await waitedMs()];
}

test('once the database has failed a message, the next ones do not hold their channel by waiting for it', async () => {
  assert.deepEqual(await measureWaitsMs('resolved', { kind: 'cleared' }), [1500, 50]);
});

test('an escalation waits longer than a first message, to give the current value on a busy database', async () => {
  assert.deepEqual(await measureWaitsMs('raised'), [300, 300]);
  assert.deepEqual(await measureWaitsMs('escalation'), [1500, 50]);
});
