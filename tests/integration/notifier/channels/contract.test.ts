import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { WEBHOOK_PRESETS } from '../../../../contracts/operations/channel-types/webhook.ts';
import { CHANNEL_TYPES } from '../../../../contracts/operations/channels.ts';
import { isSirenChannel } from '../../../../contracts/operations/siren-channels.ts';
import type { AppMessage } from '../../../../services/notifier/messages/earthquake/details.ts';
import { publicEarthquakeAt } from '../../../support/channels/fcm.ts';
import { browser, formOf, PROVIDERS, startProvider, type Provider } from '../../../support/channels/providers.ts';
import { channelOf, failureOf, messageOf, contentOf, openTestSenders } from '../../../support/channels/senders.ts';
import { compose, FOR_PROGRAMS, track } from '../../../support/composed-alert.ts';
import { eventually } from '../../../support/eventually.ts';
import { differenceRule, formulaChange } from '../../../support/formula-alerts.ts';
import { MailServer, smtpReply } from '../../../../testbed/stack/mail-server.ts';
import { partOf } from '../../../support/mail-parts.ts';

const senders = openTestSenders();
after(() => senders[Symbol.asyncDispose]());

const MARKUP = '<!channel> <@U1> @everyone <b>x</b> <https://evil.example|y> [click](https://evil.example) *bold*';
/** Valid, and full of what chats and HTML take for markup. */
const FORMULA = differenceRule({
  formula: '-r_ *bold* r_ < 0 && !(bold > 99 ||\n r_ > 99) ? bold - r_ : 0',
  inputs: { bold: { metric: 'supply' }, r_: { metric: 'return' } },
  unit: '<b>x <!channel>',
});
const STAMP = /(active|cancelled)\W+(?:v|version\W+|x-telltale-version: )(\d)/;
/** Channels with no field or header that a program reads. */
const TEXT_ONLY = new Set(['slack', 'discord', 'teams', 'apprise', 'telegram', 'pushover', 'twilio']);
const REASON = 'quota exhausted';

/** A channel and the local server that it sends to. */
interface Subject extends AsyncDisposable {
  send(fields?: Partial<AppMessage>): ReturnType<typeof senders.send>;
  /** The last request, decoded. */
  received(): string;
  /** The parts of the last request in which the receiver would find markup. */
  markup(): string[];
  /** The server rejects the next message with `REASON`, and echoes the secret. */
  rejectNext(): void;
  /** The server reads the next message and never answers. */
  hangNext(): void;
  readonly count: number;
  readonly secret: string;
}

async function openHttp(name: string, provider: Provider): Promise<Subject> {
  const server = await startProvider(provider);
  const channel = channelOf(provider.channel(server.url));
  if (name === 'fcm') await senders.check(channel);
  server.posts.length = 0;
  const pushTargets = [browser.target(`${server.url}/${provider.secret}`)];
  const last = () => server.posts.at(-1) ?? assert.fail('nothing was received');
  return {
    send: (fields) => senders.send(channel, messageOf({ pushTargets, ...fields })),
    received() {
      if (name === 'push') return JSON.stringify(browser.read(last()));
      return last().headers['content-type']?.includes('form') ? JSON.stringify(formOf(last())) : last().body.toString();
    },
    markup: () => provider.markup?.exec(provider.interpreted?.(last()) ?? '')?.slice() ?? [],
    rejectNext: () =>
      server.replies.push({ status: 503, body: JSON.stringify({ message: `${REASON} for ${provider.secret}` }) }),
    hangNext: () => server.replies.push('never'),
    get count() {
      return server.posts.length;
    },
    secret: provider.secret,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

/** Signed in already, with one language and an earthquake so small that each message is one request. */
async function openFcm(): Promise<Subject> {
  const subject = await openHttp('fcm', {
    ...PROVIDERS.fcm,
    channel: (origin) => ({ ...PROVIDERS.fcm.channel(origin), language: 'en' }),
  });
  const send = subject.send.bind(subject);
  subject.send = (fields) => {
    const { state, version } = (fields?.contents?.[0] ?? contentOf()).alert;
    const view = publicEarthquakeAt({ lat: 16.25, lon: -98.25 }, 3.5, {
      version,
      kind: state === 'active' ? 'raised' : state,
      actor: state === 'cancelled' ? 'operator:anonymous' : 'detection',
    });
    return send({ ...fields, earthquake: { view, zones: null } });
  };
  return subject;
}

async function openEmail(): Promise<Subject> {
  const secret = 'ana@example.org';
  const rejections: Error[] = [];
  const server = await new MailServer({ onRcptTo: (_address, _session, done) => done(rejections.shift()) }).start();
  const channel = channelOf({
    kind: 'email',
    host: '127.0.0.1',
    port: server.port,
    security: 'none',
    from: 'a@example.org',
  });
  const last = () => server.mails.at(-1) ?? assert.fail('nothing was received');
  return {
    send: (fields) => senders.send(channel, messageOf({ email: secret, ...fields })),
    received: () =>
      last()
        .headers.map(([name, value]) => `${name}: ${value}`)
        .join(', '),
    markup: () => /<b>x|<https:\/\/evil/.exec(partOf(last(), 'text/html'))?.slice() ?? [],
    rejectNext: () => rejections.push(smtpReply(`451 4.2.0 <${secret}>: ${REASON}`)),
    hangNext: () => server.replies.push('never'),
    get count() {
      return server.mails.length;
    },
    secret,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

const SUBJECTS = new Map<string, () => Promise<Subject>>([
  ['email', openEmail],
  ...Object.entries(PROVIDERS).map(([name, provider]) => [name, () => openHttp(name, provider)] as const),
  ['fcm', openFcm],
]);

test('the contract covers every type and preset that sends messages', () => {
  assert.deepEqual(
    new Set(SUBJECTS.keys()),
    new Set(
      [...CHANNEL_TYPES.filter((type) => type !== 'webhook'), ...WEBHOOK_PRESETS].filter(
        (name) => !isSirenChannel({ kind: name, preset: name }),
      ),
    ),
  );
});

// The real ntfy judges its messages, in ntfy.test.ts.
for (const [name, open] of [...SUBJECTS].filter(([each]) => each !== 'ntfy')) {
  test(`${name} delivers alerts, ends and tests, with state and version only where programs read them`, async () => {
    await using subject = await open();
    assert.deepEqual(await subject.send(), { ok: true });
    assert.match(subject.received(), /Earthquake/);
    const stampOf = () => STAMP.exec(subject.received())?.slice(1);
    const hasStamp = !TEXT_ONLY.has(name);
    assert.deepEqual(stampOf(), hasStamp ? ['active', '7'] : undefined);
    assert.deepEqual(await subject.send({ contents: [contentOf({ state: 'cancelled', version: 8 })] }), { ok: true });
    if (name === 'pagerduty') assert.match(subject.received(), /"resolve"/);
    else assert.deepEqual(stampOf(), hasStamp ? ['cancelled', '8'] : undefined);
    const notice = { status: 'Test', title: 'Telltale', text: 'It works.' } as const;
    assert.deepEqual(await subject.send({ purpose: 'test', contents: [], notice }), { ok: true });
    assert.match(subject.received(), /Test\\*: Telltale/);
  });

  test(`${name} stays within the receiver's limits, in any script`, async () => {
    await using subject = await open();
    for (const filler of ['消防署', '🚨', '&<*@"']) {
      const long = contentOf({}, { title: filler.repeat(400), text: `${filler.repeat(20)}\n`.repeat(300) });
      assert.deepEqual(await subject.send({ contents: [long] }), { ok: true }, filler);
      const contents = Array.from({ length: 60 }, () => contentOf({}, { title: filler.repeat(40) }));
      assert.deepEqual(await subject.send({ purpose: 'summary', contents }), { ok: true }, filler);
    }
  });

  test(`${name} never turns user text into markup or a mention`, async () => {
    await using subject = await open();
    const content = contentOf({ headline: MARKUP }, { title: MARKUP, text: MARKUP });
    assert.deepEqual(await subject.send({ contents: [content] }), { ok: true });
    assert.deepEqual(subject.markup(), []);
    if (name === 'fcm') return;
    const alert = track(formulaChange(FORMULA, { supply: 68, return: 45 }));
    for (const [setting, expected] of [
      [{}, /Poor transfer, 23.+channel/],
      [FOR_PROGRAMS, /\*bold.+23.+return.+45.+supply.+68/],
    ] as const) {
      const { content: formula } = await compose(alert, { rule: FORMULA, ...setting });
      assert.deepEqual(await subject.send({ contents: [formula] }), { ok: true });
      assert.deepEqual(subject.markup(), []);
      if (name !== 'email') assert.match(subject.received(), expected);
    }
  });
}

for (const [name, open] of SUBJECTS) {
  test(`${name} quotes a rejection without its secret, and can be retried`, async () => {
    await using subject = await open();
    subject.rejectNext();
    const { failure, isFinal, isAtConnect, addresses } = failureOf(await subject.send());
    assert.ok(failure.includes(REASON) && !failure.includes(subject.secret), failure);
    assert.deepEqual([isFinal === true, isAtConnect], [false, undefined]);
    assert.deepEqual(await subject.send({ addresses }), { ok: true });
  });

  test(`${name} tells a lost reply from a server that is down`, async () => {
    const subject = await open();
    subject.hangNext();
    const sending = subject.send();
    await eventually(() => assert.equal(subject.count, 1));
    await subject[Symbol.asyncDispose]();
    const lost = failureOf(await sending);
    // The SMTP server says goodbye with 421, which is a definite answer.
    assert.deepEqual(
      [lost.mayHaveArrived === true || lost.failure.includes('421'), lost.isAtConnect],
      [true, undefined],
    );
    const down = failureOf(await subject.send());
    assert.match(down.failure, /does not answer/);
    assert.deepEqual([down.mayHaveArrived, down.isAtConnect], [undefined, name === 'push' ? undefined : true]);
  });
}
