import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { SsrfGuard } from '../../../platform/sending/web/ssrf-guard.ts';
import { SsrfSafeHttpClient } from '../../../platform/sending/web/ssrf-safe-http-client.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';

let receiver: HookReceiver;
before(async () => {
  receiver = await new HookReceiver().start();
});
after(async () => {
  await receiver[Symbol.asyncDispose]();
});

const allowed = (...texts: readonly string[]) => texts.map(parseCidr).filter((network) => network !== undefined);

async function post(guard: SsrfGuard, host: string) {
  const poster = new SsrfSafeHttpClient(guard);
  try {
    return await poster.post({ url: receiver.url.replace('127.0.0.1', host), headers: {}, body: '{}' });
  } finally {
    await poster.close();
  }
}

test('nothing was sent to this machine unless it is allowed, however it is written', async () => {
  const guard = new SsrfGuard([]);
  for (const host of ['127.0.0.1', '2130706433', '0x7f.1', '[::ffff:127.0.0.1]', 'localhost']) {
    const sent = await post(guard, host);
    assert.ok(!sent.ok, host);
    assert.match(sent.failure, /private network/, host);
  }
  assert.equal(guard.isAllowed('::127.0.0.1'), false, 'the parser takes it for a public address');
  assert.equal(receiver.posts.length, 0);
  assert.deepEqual(await post(new SsrfGuard(allowed('127.0.0.1')), '127.0.0.1'), { ok: true });
  assert.equal(receiver.posts.length, 1);
});

test('the answer of the one look-up is the one that is connected to', async () => {
  await using forbidden = await new HookReceiver().start('127.0.0.2', receiver.port);
  const answers = ['127.0.0.1'];
  let asked = 0;
  const guard = new SsrfGuard(allowed('127.0.0.1'), () => {
    asked += 1;
    return Promise.resolve([{ address: answers.shift() ?? '127.0.0.2', family: 4 }]);
  });
  assert.deepEqual(await post(guard, 'rebinding.example.org'), { ok: true });
  assert.equal(asked, 1);
  const again = await post(guard, 'rebinding.example.org');
  assert.ok(!again.ok && again.failure.includes('private network'));
  assert.equal(forbidden.posts.length, 0);
});

test('one address among several that is refused refuses the name', async () => {
  await using forbidden = await new HookReceiver().start('127.0.0.2', receiver.port);
  receiver.posts.length = 0;
  const addresses = ['127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: 4 }));
  const sent = await post(new SsrfGuard(allowed('127.0.0.1'), () => Promise.resolve(addresses)), 'both.example.org');
  assert.ok(!sent.ok && sent.failure.includes('private network'));
  assert.deepEqual([receiver.posts.length, forbidden.posts.length], [0, 0]);
});
