import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, type AddressInfo } from 'node:net';
import { after, beforeEach, test } from 'node:test';
import { openCertificates } from '../../../support/certificates.ts';
import { channelOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { HookReceiver } from '../../../support/hook-receiver.ts';
import { MailServer } from '../../../../testbed/stack/mail-server.ts';

const tunnels: string[] = [];
/** Connects every tunnel to loopback, whatever its host. */
const proxy = createServer().on('connect', ({ url = '', headers }, client) => {
  client.on('error', () => undefined);
  if (headers['proxy-authorization'] !== `Basic ${btoa('ana:p@ss')}`)
    return void client.end('HTTP/1.1 407 Login\r\n\r\n');
  tunnels.push(url);
  const server = connect(Number(url.split(':').at(-1)), '127.0.0.1', () => {
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    client.pipe(server).pipe(client);
  });
  server.on('error', () => client.destroy());
});
await once(proxy.listen(0, '127.0.0.1'), 'listening');
const PROXY = `http://ana:p%40ss@127.0.0.1:${(proxy.address() as AddressInfo).port}`;
beforeEach(() => void (tunnels.length = 0));
after(() => void proxy.close());

async function send(settings: Readonly<Record<string, string>>, channel: object) {
  await using senders = openTestSenders(settings);
  return await senders.send(channelOf(channel), messageOf({ email: 'ana@example.org' }));
}

test('webhooks use the proxy of the settings or of NODE_USE_ENV_PROXY, except for listed hosts', async () => {
  await using receiver = await new HookReceiver().start();
  const host = `siren.example.test:${receiver.port}`;
  for (const [settings, expected] of [
    [{ TELLTALE_NOTIFIER_HTTP_PROXY: PROXY }, [host]],
    [{ HTTP_PROXY: PROXY, NODE_USE_ENV_PROXY: '1' }, [host]],
    [{ HTTP_PROXY: PROXY }, []],
    [{ HTTP_PROXY: PROXY, NODE_USE_ENV_PROXY: '1', NO_PROXY: '10.0.0.0/8, .example.test' }, []],
  ] as const) {
    assert.deepEqual(await send(settings, { kind: 'webhook', url: `http://${host}/` }), { ok: true });
    assert.deepEqual(tunnels.splice(0), expected);
  }
});

test('TLS through the proxy is verified, against the CA of the channel', async () => {
  await using certificates = await openCertificates();
  await certificates.issue('hook');
  const read = (name: string) => readFileSync(certificates.path(name), 'utf8');
  const server = createHttpsServer({ key: read('hook.key'), cert: read('hook.pem') }, (_request, response) =>
    response.end(),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const channel = { kind: 'webhook', url: `https://127.0.0.1:${(server.address() as AddressInfo).port}/` };
    const settings = { TELLTALE_NOTIFIER_HTTP_PROXY: PROXY };
    assert.match(failureOf(await send(settings, channel)).failure, /certificate .* is not valid/);
    assert.deepEqual(await send(settings, { ...channel, ca: read('ca.pem') }), { ok: true });
    assert.equal(tunnels.length, 2);
  } finally {
    server.close();
  }
});

test("the address guard applies behind a proxy, and the proxy's refusal is reported", async () => {
  await using receiver = await new HookReceiver().start();
  const channel = { kind: 'webhook', url: `http://siren.example.test:${receiver.port}/` };
  const guarded = { TELLTALE_NOTIFIER_HTTP_PROXY: PROXY, TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.2' };
  assert.match(failureOf(await send(guarded, channel)).failure, /private network/);
  const refused = failureOf(await send({ TELLTALE_NOTIFIER_HTTP_PROXY: PROXY.replace('ana', 'ben') }, channel));
  assert.match(refused.failure, /^the proxy 127\.0\.0\.1:\d+ answers 407/);
  assert.deepEqual([tunnels, receiver.posts], [[], []]);
});

test('a malformed proxy setting is reported without its password', () => {
  assert.throws(
    () => openTestSenders({ TELLTALE_NOTIFIER_HTTP_PROXY: 'socks5://ana:hunter2@proxy.invalid' }),
    ({ message }: Error) => message.includes('TELLTALE_NOTIFIER_HTTP_PROXY') && !message.includes('hunter2'),
  );
});

test('email uses its own proxy setting', async () => {
  await using server = await new MailServer().start();
  const channel = { kind: 'email', host: '127.0.0.1', port: server.port, security: 'none', from: 'a@example.org' };
  assert.deepEqual(await send({ TELLTALE_NOTIFIER_HTTP_PROXY: PROXY }, channel), { ok: true });
  assert.deepEqual(await send({ TELLTALE_NOTIFIER_SMTP_PROXY: PROXY }, channel), { ok: true });
  assert.deepEqual([tunnels, server.mails.length], [[`127.0.0.1:${server.port}`], 2]);
});
