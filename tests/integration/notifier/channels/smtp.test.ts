import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { channelTraitsOf } from '../../../../services/notifier/channels/channel-type.ts';
import { openCertificates } from '../../../support/certificates.ts';
import { formOf } from '../../../support/channels/providers.ts';
import { channelOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { HookReceiver } from '../../../support/hook-receiver.ts';
import { MailServer, smtpReply } from '../../../../testbed/stack/mail-server.ts';
import { headerOf } from '../../../support/mail-parts.ts';

const senders = openTestSenders();
after(() => senders[Symbol.asyncDispose]());

const mailChannel = ({ port }: { readonly port: number }, more: object = {}) =>
  channelOf({
    kind: 'email',
    host: '127.0.0.1',
    port,
    security: 'none',
    from: 'alerts@example.org',
    to: ['desk@example.org'],
    ...more,
  });
const WITH_LOGIN = { disabledCommands: ['STARTTLS'], allowInsecureAuth: true };

test('a deferred address is retried alone, and a rejected one makes the message fail in the end', async () => {
  const replies = new Map([
    ['busy@example.org', ['450 4.2.0 Greylisted']],
    ['gone@example.org', ['550 5.1.1 <gone@example.org>: no such user']],
  ]);
  await using server = await new MailServer({
    onRcptTo({ address }, _session, done) {
      const reply = replies.get(address)?.shift();
      done(reply === undefined ? undefined : smtpReply(reply));
    },
  }).start();
  const channel = mailChannel(server, { to: ['fine@example.org', ...replies.keys()] });
  const message = messageOf();
  const first = failureOf(await senders.send(channel, message));
  assert.deepEqual([first.concerns, first.isFinal], ['recipient', undefined]);
  const second = failureOf(await senders.send(channel, { ...message, addresses: first.addresses }));
  assert.deepEqual(
    server.mails.map(({ recipients }) => recipients),
    [['fine@example.org'], ['busy@example.org']],
  );
  assert.deepEqual([second.concerns, second.isFinal, second.addresses?.accepted.length], ['recipient', true, 2]);
  assert.match(second.failure, /^recipient 3 of 3: .*550 5\.1\.1 .*no such user/);
  assert.doesNotMatch(JSON.stringify([first, second]), /example\.org/);
});

test('relay and quota rejections fail the channel, and an unknown mailbox only its recipient', async () => {
  for (const [hook, reply, concerns] of [
    ['onRcptTo', '554 5.7.1 Relay access denied', 'channel'],
    ['onRcptTo', '550 relay not permitted', 'channel'],
    ['onRcptTo', '554 5.7.1 Recipient address rejected: Access denied', 'recipient'],
    ['onRcptTo', '550 5.1.1 No such user', 'recipient'],
    ['onMailFrom', '553 5.1.8 Sender address rejected', 'channel'],
    ['onData', '550 5.4.5 Daily user sending limit exceeded', 'channel'],
    ['onData', '554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException', 'channel'],
    ['onData', '432 4.3.2 Concurrent connections limit exceeded', 'channel'],
  ] as const) {
    const reject = (input: { resume?(): void }, _session: unknown, done: (error: Error) => void): void => {
      input.resume?.();
      done(smtpReply(reply));
    };
    await using server = await new MailServer({ [hook]: reject }).start();
    const sent = failureOf(await senders.send(mailChannel(server), messageOf()));
    assert.ok(sent.failure.endsWith(reply), sent.failure);
    // Without isAtConnect, a successful check does not clear it.
    assert.deepEqual(
      [sent.concerns, sent.isFinal === true, sent.isAtConnect],
      [concerns, concerns === 'recipient', undefined],
      reply,
    );
  }
});

test('TLS failures name their cause, and a channel can trust its own CA', async () => {
  await using certificates = await openCertificates();
  await certificates.issue('mail');
  const read = (name: string) => readFileSync(certificates.path(name), 'utf8');
  await using server = await new MailServer({
    disabledCommands: ['AUTH'],
    key: read('mail.key'),
    cert: read('mail.pem'),
  }).start();
  const send = (more: object) => senders.send(mailChannel(server, more), messageOf());
  const untrusted = failureOf(await send({ security: 'starttls' }));
  assert.match(untrusted.failure, /certificate of 127\.0\.0\.1 is not trusted \(.*unable to verify/);
  assert.equal(untrusted.isAtConnect, true);
  assert.match(failureOf(await send({ security: 'tls' })).failure, /set security to starttls/);
  assert.deepEqual(await send({ security: 'starttls', ca: read('ca.pem') }), { ok: true });
});

test("EHLO names the public host or the sender's domain, and its rejection is quoted", async () => {
  const greetings: string[] = [];
  const server = createServer((socket) => {
    socket.on('error', () => undefined).write('220 ready\r\n');
    socket.once('data', (line) => {
      greetings.push(line.toString().trim());
      socket.end('421 4.7.0 Try again later\r\n');
    });
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  try {
    const channel = mailChannel(server.address() as AddressInfo);
    const sent = failureOf(await senders.send(channel, messageOf()));
    assert.deepEqual(
      [sent.failure, sent.concerns],
      ['127.0.0.1 rejects the connection: 421 4.7.0 Try again later', 'channel'],
    );
    await using local = openTestSenders({}, 'http://127.0.0.1:8080');
    await local.check(channel);
    assert.deepEqual([...new Set(greetings)], ['EHLO alerts.example.org', 'EHLO example.org']);
  } finally {
    server.close();
  }
});

test('the sender can have a display name', async () => {
  await using server = await new MailServer().start();
  await senders.send(mailChannel(server, { from: 'Civil Protection <Alerts@example.org>' }), messageOf());
  assert.deepEqual(
    server.mails.map((mail) => headerOf(mail, 'from')),
    ['Civil Protection <alerts@example.org>'],
  );
});

test('personal messages never go to the fixed recipients', async () => {
  await using server = await new MailServer().start();
  const drill = { purpose: 'drill', contents: [], notice: { title: 'Drill', text: 'Confirm.' } } as const;
  await senders.send(mailChannel(server), messageOf({ ...drill, email: 'ana@example.org' }));
  assert.equal(failureOf(await senders.send(mailChannel(server), messageOf(drill))).isFinal, true);
  assert.deepEqual(
    server.mails.map(({ recipients }) => recipients),
    [['ana@example.org']],
  );
});

test('OAuth 2 caches its token, renews a rejected one, and quotes both servers', async () => {
  let valid = 'access-1';
  await using issuer = await new HookReceiver().start();
  issuer.respond = () => ({
    status: 200,
    body: JSON.stringify({ access_token: `access-${issuer.posts.length}`, expires_in: 3600 }),
  });
  await using server = await new MailServer({
    ...WITH_LOGIN,
    authMethods: ['PLAIN', 'XOAUTH2'],
    onAuth({ method, accessToken }, _session, done) {
      if (method !== 'XOAUTH2') return done(smtpReply('550 5.7.30 Basic authentication is not supported'));
      done(null, accessToken === valid ? { user: 'ana' } : { data: { status: '401', schemes: 'bearer' } });
    },
  }).start();
  const basic = mailChannel(server, { user: 'ana', password: 'hunter2' });
  assert.match(failureOf(await senders.send(basic, messageOf())).failure, /rejects the login: 550 5\.7\.30 Basic/);

  const oauth = { token_url: `${issuer.url}/token`, client_id: 'app', client_secret: 'client-secret', scope: 'smtp' };
  const channel = mailChannel(server, { user: 'ana', oauth });
  assert.deepEqual(
    [await senders.check(channel), await senders.send(channel, messageOf())],
    [{ ok: true }, { ok: true }],
  );
  assert.deepEqual(issuer.posts.map(formOf), [
    { client_id: 'app', client_secret: 'client-secret', scope: 'smtp', grant_type: 'client_credentials' },
  ]);
  valid = 'access-2';
  const both = await Promise.all([senders.send(channel, messageOf()), senders.send(channel, messageOf())]);
  assert.deepEqual([both, issuer.posts.length], [[{ ok: true }, { ok: true }], 2]);

  issuer.replies.push({ status: 400, body: '{"error":"invalid_grant","error_description":"refresh-me has expired"}' });
  const expired = mailChannel(server, { user: 'ana', oauth: { ...oauth, refresh_token: 'refresh-me' } });
  assert.match(failureOf(await senders.send(expired, messageOf())).failure, /answers 400: \[redacted\] has expired/);
  assert.equal(issuer.posts.map(formOf).at(-1)?.['grant_type'], 'refresh_token');
});

test('checks log in rarely, back off when throttled, and notice a dead server at once', async (t) => {
  t.mock.timers.enable({ apis: ['Date'] });
  let [logins, isThrottled] = [0, false];
  const server = await new MailServer({
    ...WITH_LOGIN,
    onAuth(_auth, _session, done) {
      logins += 1;
      done(isThrottled ? smtpReply('454 4.7.0 Too many login attempts') : null, { user: 'ana' });
    },
  }).start();
  const channel = mailChannel(server, { user: 'ana', password: 'hunter2' });
  const checkAfter = (seconds: number) => {
    t.mock.timers.tick(seconds * 1000);
    return senders.check(channel);
  };
  try {
    assert.deepEqual(
      [await checkAfter(0), await checkAfter(20), await checkAfter(1200)],
      [{ ok: true }, undefined, undefined],
    );
    assert.deepEqual([logins, server.connections], [1, 3]);
    isThrottled = true;
    const counts = [];
    for (const seconds of [600, 20, 40, 100, 20]) {
      assert.match(failureOf(await checkAfter(seconds)).failure, /defers the login: 454 4\.7\.0/);
      counts.push(logins);
    }
    assert.deepEqual(counts, [2, 2, 3, 3, 4]);
    isThrottled = false;
    assert.deepEqual(await checkAfter(240), { ok: true });
  } finally {
    await server[Symbol.asyncDispose]();
  }
  assert.match(failureOf(await checkAfter(20)).failure, /does not answer/);
});

test("limits default to Microsoft's for its servers, and a channel's own bind its pool", async () => {
  const limitsOf = (more: object) => {
    const { concurrency, rate } = channelTraitsOf(mailChannel({ port: 587 }, more).configuration);
    return [concurrency, rate?.count];
  };
  assert.deepEqual(limitsOf({}), [4, undefined]);
  assert.deepEqual(limitsOf({ host: 'smtp.office365.com' }), [3, 30]);
  assert.deepEqual(limitsOf({ host: 'smtp.office365.com', concurrency: 1, rate_per_minute: 10 }), [1, 10]);
  await using server = await new MailServer().start();
  const channel = mailChannel(server, { concurrency: 2 });
  await Promise.all(Array.from({ length: 6 }, () => senders.send(channel, messageOf())));
  assert.deepEqual([server.mails.length, server.connections], [6, 2]);
});
