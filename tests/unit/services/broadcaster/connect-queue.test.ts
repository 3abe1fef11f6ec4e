import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { ConnectQueue } from '../../../../services/broadcaster/access/connect-queue.ts';
import { ConnectionLimiter } from '../../../../services/broadcaster/access/connection-limits.ts';
import { MessageRateLimiter } from '../../../../services/broadcaster/access/message-rate-limiter.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

interface Outcome {
  readonly letIn: string[];
  readonly refused: string[];
}

/** Arrivals are named by their address and their number in it. */
function arriving(queue: ConnectQueue): Outcome & {
  readonly arrive: (address: string, count: number) => readonly ReturnType<ConnectQueue['enter']>[];
} {
  const [letIn, refused] = [[] as string[], [] as string[]];
  const arrive = (address: string, count: number) =>
    Array.from({ length: count }, (_, index) =>
      queue.enter({
        address,
        proceed: () => letIn.push(`${address}${index}`),
        reject: () => refused.push(`${address}${index}`),
      }),
    );
  return { letIn, refused, arrive };
}

test('those of a second come in at once, the others in their order and at a steady rate, and no more than can wait', () => {
  using clock = new ManualClock('performance.now', 'setInterval');
  const queue = new ConnectQueue({ perS: 50, maxWaitS: 1.5 });
  const { letIn, refused, arrive } = arriving(queue);
  const addresses = Array.from({ length: 130 }, (_, index) => `address-${index}-`);
  const answers = addresses.flatMap((address) => arrive(address, 1));
  assert.deepEqual([letIn.length, refused.length], [50, 5]);
  const [gone] = answers.filter((answer) => answer !== undefined);
  assert.equal(gone!(), true);
  assert.equal(gone!(), false);
  clock.advance(300);
  assert.equal(letIn.length, 50 + 15);
  clock.advance(1200);
  assert.equal(queue.size, 0);
  assert.deepEqual(
    letIn,
    addresses.slice(0, 125).flatMap((address, index) => (index === 50 ? [] : [`${address}0`])),
  );
  queue.close();
});

test('what an address has beyond its share comes after all others, and gives way when there is no more room', () => {
  using clock = new ManualClock('performance.now', 'setInterval');
  const queue = new ConnectQueue({ perS: 80, maxWaitS: 1 });
  const { letIn, refused, arrive } = arriving(queue);
  arrive('many', 170);
  // Five are the share; the others wait as well while nobody else does.
  assert.deepEqual([letIn.length, queue.size, refused.length], [80, 80, 10]);
  arrive('one', 1);
  arrive('few', 3);
  assert.deepEqual(refused.slice(10), ['many85', 'many86', 'many87', 'many88']);
  clock.advance(120);
  assert.deepEqual(
    letIn.slice(80, 89),
    [80, 81, 82, 83, 84].map((index) => `many${index}`).concat(['one0', 'few0', 'few1', 'few2']),
  );
  clock.advance(1200);
  assert.equal(queue.size, 0);
  assert.equal(letIn.length + refused.length, 174);
  queue.close();
});

test('phones behind one address are not kept out by many addresses, and nobody waits longer than is of use', () => {
  using clock = new ManualClock('performance.now', 'setInterval');
  const queue = new ConnectQueue({ perS: 200, maxWaitS: 1 });
  const waitedMs: number[] = [];
  const refused: string[] = [];
  const arrive = (address: string): void => {
    const cameMs = performance.now();
    const note = () => waitedMs.push(performance.now() - cameMs);
    queue.enter({
      address,
      proceed: note,
      reject: () => {
        note();
        refused.push(address);
      },
    });
  };
  for (let phone = 0; phone < 12; phone += 1) arrive('carrier');
  for (let index = 0; index < 200; index += 1) arrive(`crowd-${index}`);
  for (let phone = 0; phone < 12; phone += 1) arrive('carrier');
  let singles = 0;
  const crowd = setInterval(() => {
    for (let count = 0; count < 5; count += 1) arrive(`single-${(singles += 1)}`);
  }, 20);
  clock.advance(1500);
  clearInterval(crowd);
  clock.advance(1200);
  assert.equal(queue.size, 0);
  assert.ok(!refused.includes('carrier'), refused.join(' '));
  // The longest wait plus one timer tick.
  assert.ok(Math.max(...waitedMs) <= 1020, `${Math.max(...waitedMs)} ms`);
  queue.close();
});

test('one address that comes and goes as fast as it can keeps nobody out', () => {
  using clock = new ManualClock('performance.now', 'setInterval');
  const queue = new ConnectQueue({ perS: 100, maxWaitS: 2 });
  const { letIn, refused, arrive } = arriving(queue);
  const flood = setInterval(() => arrive('flood', 50), 10);
  try {
    clock.advance(200);
    arrive('phone', 10);
    clock.advance(2000);
    assert.equal(letIn.filter((name) => name.startsWith('phone')).length, 10);
  } finally {
    clearInterval(flood);
  }
  assert.ok(refused.every((name) => name.startsWith('flood')));
  queue.close();
});

test('however lines grow and are left, everyone is let in, refused, gone or waiting, once', async () => {
  const storm = fc.array(
    fc.record({
      address: fc.integer({ max: 5, min: 0 }),
      count: fc.integer({ min: 1, max: 30 }),
      leaves: fc.boolean(),
    }),
  );
  await fc.assert(
    fc.property(storm, (rounds) => {
      const queue = new ConnectQueue({ perS: 20, maxWaitS: 2 });
      const { letIn, refused, arrive } = arriving(queue);
      let [arrived, gone] = [0, 0];
      for (const [round, { address, count, leaves }] of rounds.entries()) {
        const answers = arrive(`${address}/${round}/`, count);
        arrived += count;
        if (leaves) gone += answers.filter((leave) => leave?.() === true).length;
        assert.ok(queue.size <= 40);
      }
      assert.equal(letIn.length + refused.length + gone + queue.size, arrived);
      assert.equal(new Set([...letIn, ...refused]).size, letIn.length + refused.length);
      queue.close();
    }),
  );
});

test('connections are counted for all, for an address and for an account, and are forgotten when they end', () => {
  const limits = new ConnectionLimiter({ max: 3, maxPerAddress: 2, maxPerAccount: 1 });
  assert.deepEqual(
    ['a', 'a', 'a', 'b', 'c'].map((address) => limits.admit(address)),
    [undefined, undefined, 'too-many-of-address', undefined, 'too-many'],
  );
  limits.release('a');
  assert.equal(limits.admit('a'), undefined);
  assert.equal(limits.open, 3);
  assert.equal(limits.admitAccount('x'), true);
  assert.equal(limits.admitAccount('x'), false);
  limits.releaseAccount('x');
  assert.equal(limits.admitAccount('x'), true);
});

test('a client may say twenty things at once, and two a second after that', () => {
  const budget = new MessageRateLimiter(0);
  assert.ok(Array.from({ length: 20 }, () => budget.consume(1, 0)).every(Boolean));
  assert.equal(budget.consume(1, 0), false);
  assert.equal(budget.consume(1, 2000), true);
  assert.equal(budget.consume(5, 2000), false);
});
