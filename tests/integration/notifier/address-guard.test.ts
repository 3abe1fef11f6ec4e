import assert from 'node:assert/strict';
import { isIP } from 'node:net';
import { after, before, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { allowableAddressOf } from '../../../core/health/address-failure.ts';
import { parseCidr } from '../../../platform/http/client-address.ts';
import { AllowedAddresses } from '../../../platform/sending/web/allowed-addresses.ts';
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

test('an allowed server is reached at exactly its address and port, until the permission is withdrawn', async () => {
  await using otherPort = await new HookReceiver().start();
  await using otherAddress = await new HookReceiver().start('127.0.0.2', receiver.port);
  const servers = new AllowedAddresses({ pid: 1, dataFolder: '', localPorts: [], storePorts: [] }, false);
  const addresses = ['::1', '127.0.0.1', '127.0.0.2'].map((address) => ({ address, family: isIP(address) }));
  const poster = new SsrfSafeHttpClient(new SsrfGuard([], () => Promise.resolve(addresses), servers));
  const refusalOf = async (host: string, port: number) => {
    const sent = await poster.post({ url: `http://${host}:${port}`, headers: {}, body: '{}' });
    return sent.ok ? undefined : (allowableAddressOf(sent.failure) ?? sent.failure);
  };
  const server = { address: '127.0.0.1', port: receiver.port };
  assert.deepEqual(await refusalOf('ntfy.lan', server.port), server);

  servers.replace([server]);
  assert.equal(await refusalOf('ntfy.lan', server.port), undefined);
  assert.deepEqual(await refusalOf('ntfy.lan', otherPort.port), { ...server, port: otherPort.port });
  assert.deepEqual(await refusalOf('127.0.0.2', server.port), { ...server, address: '127.0.0.2' });
  assert.deepEqual([otherPort.posts.length, otherAddress.posts.length], [0, 0]);

  // The pool still has its connection.
  servers.replace([]);
  await setImmediate();
  assert.deepEqual(await refusalOf('ntfy.lan', server.port), server);
  await poster.close();
});

test('a port that has become Telltale’s own is no longer allowed, and is not offered', () => {
  const servers = new AllowedAddresses({ pid: 1, dataFolder: '', localPorts: [6390], storePorts: [] }, false);
  servers.replace([{ address: '127.0.0.1', port: 6390 }]);
  assert.throws(() => new SsrfGuard([], undefined, servers).checkHost('127.0.0.1', 6390), /one of Telltale's own/);
});
