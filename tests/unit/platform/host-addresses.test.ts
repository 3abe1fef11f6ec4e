import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MINUTE_MS } from '../../../core/time/units.ts';
import { HostAddresses } from '../../../platform/sending/web/host-addresses.ts';

class Network {
  nowMs = 0;
  lookups = 0;
  /** An address, an error code, or undefined for a name server that is silent. */
  answer: string | undefined = '192.0.2.1';
  readonly hosts = new HostAddresses(
    async () => {
      this.lookups += 1;
      const { answer } = this;
      if (answer === undefined) return await new Promise(() => undefined);
      if (answer.startsWith('E')) throw Object.assign(new Error(answer), { code: answer });
      return [{ address: answer, family: 4 }];
    },
    () => this.nowMs,
  );

  resolveAfter(ms: number, answer: string | undefined): Promise<string | undefined> {
    this.nowMs += ms;
    this.answer = answer;
    return this.hosts.resolve('siren.example').then(
      ([first]) => first?.address,
      (error: unknown) => (error as Error).message,
    );
  }
}

test('connections share one lookup, and follow a changed address after a minute', async () => {
  const network = new Network();
  await Promise.all(Array.from({ length: 256 }, () => network.resolveAfter(0, '192.0.2.1')));
  assert.deepEqual([await network.resolveAfter(MINUTE_MS - 1, '192.0.2.2'), network.lookups], ['192.0.2.1', 1]);
  assert.equal(await network.resolveAfter(1, '192.0.2.2'), '192.0.2.2');
});

test('a name that was looked up beforehand outlasts a name server that fails or is silent, for a day', async () => {
  const network = new Network();
  await network.hosts.keepFresh(['siren.example', '192.0.2.9', '[2001:db8::1]']);
  assert.equal(network.lookups, 1);
  assert.equal(await network.resolveAfter(5 * MINUTE_MS, 'EAI_AGAIN'), '192.0.2.1');
  assert.equal(await network.resolveAfter(24 * 60 * MINUTE_MS, 'EAI_AGAIN'), 'EAI_AGAIN');
  assert.equal(await network.resolveAfter(0, '192.0.2.2'), '192.0.2.2', 'a failure is not remembered');
  assert.equal(await network.resolveAfter(5 * MINUTE_MS, undefined), '192.0.2.2');
});

test('a name that no longer exists is forgotten', async () => {
  const network = new Network();
  await network.resolveAfter(0, '192.0.2.1');
  assert.equal(await network.resolveAfter(MINUTE_MS, 'ENOTFOUND'), 'ENOTFOUND');
  assert.equal(await network.resolveAfter(0, 'EAI_AGAIN'), 'EAI_AGAIN');
});
