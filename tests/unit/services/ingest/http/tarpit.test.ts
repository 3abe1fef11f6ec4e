import assert from 'node:assert/strict';
import { test, type TestContext } from 'node:test';
import {
  MAX_TARPITTED_RESPONSES,
  MAX_HELD_PER_PROXY,
  Tarpit,
  type TarpitClient,
} from '../../../../../services/ingest/http/tarpit.ts';
import { serviceUnavailable, rejectedOutcome, type RejectedOutcome } from '../../../../../services/ingest/outcome.ts';

const ATTACKER: TarpitClient = { source: '192.0.2.1', proxy: undefined };
const BLOCKED = rejectedOutcome('blocked');
const RATE_LIMIT = { policy: { name: 'burst', quota: 100, windowS: 1 }, remaining: 0, resetS: 1 };

/** A tarpit on a mock clock in which ATTACKER has just used up every budget. */
function startFlood(t: TestContext, maxDelayMs = 5000) {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const counts = { sent: 0, delayed: 0, overflow: 0 };
  const tarpit = new Tarpit({ maxDelayMs, observe: (result) => (counts[result] += 1) });
  const hold = (client = ATTACKER, outcome: RejectedOutcome = BLOCKED, nowMs = 0) =>
    tarpit.hold(outcome, client, () => (counts.sent += 1), nowMs);
  for (let count = 0; count < 202; count += 1) assert.equal(hold(), undefined);
  return { tarpit, counts, hold };
}

test('after the first two hundred rejections, a flood waits half a second to a second for each', (t) => {
  const { counts, hold } = startFlood(t);
  for (let count = 0; count < 100; count += 1) assert.ok(hold());
  t.mock.timers.tick(499);
  assert.equal(counts.sent, 0);
  t.mock.timers.tick(501);
  assert.deepEqual(counts, { sent: 100, delayed: 100, overflow: 0 });
  assert.equal(hold(ATTACKER, BLOCKED, 1000), undefined, 'the budget refills');
});

test('during a flood, other addresses and authenticated devices at its address are rejected without delay', (t) => {
  const { hold } = startFlood(t);
  assert.equal(hold({ source: '192.0.2.2', proxy: undefined }), undefined);
  assert.equal(hold(ATTACKER, { ...rejectedOutcome('timestamp-skew'), deviceId: 'neighbour' }), undefined);
  assert.ok(hold());
});

test('a device that ignores its rate limit is delayed; replays and overload never are', (t) => {
  const { hold } = startFlood(t);
  const isHeld = (outcome: RejectedOutcome) => Array.from({ length: 4 }, () => hold(ATTACKER, outcome) !== undefined);
  const overQuota = { ...rejectedOutcome('quota-exceeded'), rateLimit: RATE_LIMIT, deviceId: 'greedy' };
  assert.deepEqual(isHeld(overQuota), [false, false, true, true]);
  assert.ok(!isHeld({ ...rejectedOutcome('replay-detected'), rateLimit: RATE_LIMIT }).includes(true));
  assert.ok(!isHeld(serviceUnavailable('registry-unreadable')).includes(true));
});

test('a flood occupies a bounded number of connections of each proxy, and a disconnect frees one', (t) => {
  const { counts, hold } = startFlood(t);
  const proxied = { ...ATTACKER, proxy: '10.0.0.1' };
  const [release] = Array.from({ length: MAX_HELD_PER_PROXY + 5 }, () => hold(proxied));
  assert.deepEqual(counts, { sent: 0, delayed: MAX_HELD_PER_PROXY, overflow: 5 });
  assert.ok(hold({ ...ATTACKER, proxy: '10.0.0.2' }));
  release?.();
  release?.();
  assert.ok(hold(proxied));
  assert.equal(hold(proxied), undefined);
});

test('held responses are bounded, wait longer when there are many, and are all sent once on shutdown', (t) => {
  const { tarpit, counts, hold } = startFlood(t);
  for (let count = 0; count < MAX_TARPITTED_RESPONSES + 1; count += 1) hold();
  assert.deepEqual(counts, { sent: 0, delayed: MAX_TARPITTED_RESPONSES, overflow: 1 });
  t.mock.timers.tick(1000);
  assert.ok(counts.sent <= 1001, `${counts.sent} were sent within a second`);
  tarpit.releaseAll();
  assert.equal(counts.sent, MAX_TARPITTED_RESPONSES);
  t.mock.timers.tick(5000);
  assert.equal(counts.sent, MAX_TARPITTED_RESPONSES);
});

test('a maximum delay of 0 disables the tarpit', (t) => {
  assert.equal(startFlood(t, 0).hold(), undefined);
});
