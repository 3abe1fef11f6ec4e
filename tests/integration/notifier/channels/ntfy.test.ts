import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { z } from 'zod';
import type { HealthMessage } from '../../../../services/notifier/channels/health-events.ts';
import { ntfyPreset } from '../../../../services/notifier/channels/presets/ntfy.ts';
import type { OutgoingMessage } from '../../../../services/notifier/messages/message.ts';
import { EPICENTRE, QUORUM_RULES, quorumOf } from '../../../../testbed/alerts/quorums.ts';
import { channelOf, contentOf, failureOf, messageOf, openTestSenders } from '../../../support/channels/senders.ts';
import { compose, track, type Setting } from '../../../support/composed-alert.ts';
import { startLoopbackServer, type LoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { findProgram } from '../../../support/other-programs.ts';
import { shakingOfMagnitude } from '../../../../testbed/alerts/shaking.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';
const TOKEN = `tk_${'a1'.repeat(14)}z`;
/** From `ntfy user hash`, for the password `p@ss`. */
const PASSWORD_HASH = '$2a$10$DLL5EeqOJRemJyg7Y/D9bOTnwD3OlXkCkK75AramPoqJqmwukYCmy';

/** The user `town` may write to every topic. Anybody may read, and may write to those that start with `open`. */
const startNtfy = (env: NodeJS.ProcessEnv = {}) =>
  startLoopbackServer({
    program: NTFY,
    args: ntfyArguments,
    env: {
      NTFY_AUTH_FILE: 'users.db',
      NTFY_AUTH_DEFAULT_ACCESS: 'read-only',
      NTFY_AUTH_USERS: `town:${PASSWORD_HASH}:user`,
      NTFY_AUTH_ACCESS: 'town:*:rw,everyone:open*:rw',
      NTFY_AUTH_TOKENS: `town:${TOKEN}`,
      ...env,
    },
    readyPath: '/v1/health',
  });

const senders = openTestSenders();
let ntfy: LoopbackServer;
before(async () => {
  if (!skip) ntfy = await startNtfy({ NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' });
});
after(async () => {
  await senders[Symbol.asyncDispose]();
  if (!skip) await ntfy[Symbol.asyncDispose]();
});

const send = (url: string, message: OutgoingMessage, token?: string) =>
  senders.send(channelOf({ kind: 'webhook', preset: 'ntfy', url, token }), message);

const notificationSchema = z.object({
  title: z.string(),
  message: z.string(),
  priority: z.number(),
  tags: z.array(z.string()).optional(),
  click: z.string().optional(),
  content_type: z.never().optional(),
  attachment: z.never().optional(),
});

/** Sends the messages, and returns what a subscriber of the topic gets. */
async function deliver(url: string, messages: readonly OutgoingMessage[], token?: string) {
  for (const message of messages) assert.deepEqual(await send(url, message, token), { ok: true });
  const response = await fetch(`${ntfy.origin}${new URL(url).pathname.replace(/\/$/, '')}/json?poll=1`);
  const lines = (await response.text()).trim().split('\n');
  return lines.map((line) => notificationSchema.parse(JSON.parse(line)));
}

/** The messages to a town's route about an earthquake that is raised, grows, and is cancelled. */
async function composeEarthquake(language: 'en' | 'es'): Promise<OutgoingMessage[]> {
  const { evidence, ...change } = quorumOf('earthquake', 'quake');
  assert.ok(evidence?.origin);
  const origin = { ...evidence.origin, time_us: evidence.origin.time_us - 30e6 };
  const estimate = (magnitude: number, intensity: number) => {
    const shaking = { ...shakingOfMagnitude(EPICENTRE, magnitude), warned_zones: [{ zone: 'puebla', intensity }] };
    return { ...change, evidence: { ...evidence, origin, shaking } };
  };
  const [first, second] = [estimate(7.1, 4.4), { ...estimate(7.9, 5.4), kind: 'updated' } as const];
  const setting: Setting = {
    rule: QUORUM_RULES[0],
    route: { zones: ['puebla'], language },
    settings: { mode: 'on' },
    zoneName: 'Cañada 谷',
  };
  const messages = [];
  for (const [reason, alert] of [
    ['raised', track(first)],
    ['worsened', track(first, second)],
    ['cancelled', track(first, second, { ...second, kind: 'cancelled', actor: 'operator:ana' })],
  ] as const)
    messages.push((await compose(alert, { ...setting, reason })).message);
  return messages;
}

/** The title and the lines of each message. */
const TEXTS = {
  en: [
    [
      'Earthquake! Drop, cover and hold on',
      'Light shaking in Cañada 谷 in 39 s (23:40:39 UTC).',
      'Earthquake near Ometepec. Telltale is not an official warning service.',
    ],
    [
      'Update: stronger shaking. Take cover',
      'Moderate shaking in Cañada 谷 in 39 s (23:40:39 UTC).',
      'Update: this earthquake is stronger than first estimated.',
      'Earthquake near Ometepec. Telltale is not an official warning service.',
    ],
    [
      'False alarm: Earthquake near Ometepec',
      'This was a false alarm: an operator cancelled it.',
      'It began at 23:39:30 UTC.',
      'Telltale is not an official warning service.',
    ],
  ],
  es: [
    [
      '¡Sismo! Agáchate, cúbrete y sujétate',
      'Sacudida ligera en Cañada 谷 en 39 s (23:40:39 UTC).',
      'Sismo cerca de Ometepec. Telltale no es un servicio oficial de alerta.',
    ],
    [
      'Actualización: sacudida más fuerte. Protégete',
      'Sacudida moderada en Cañada 谷 en 39 s (23:40:39 UTC).',
      'Actualización: este sismo es más fuerte de lo que se estimó al principio.',
      'Sismo cerca de Ometepec. Telltale no es un servicio oficial de alerta.',
    ],
    [
      'Falsa alarma: Sismo cerca de Ometepec',
      'Fue una falsa alarma: un operador la canceló.',
      'Empezó a las 23:39:30 UTC.',
      'Telltale no es un servicio oficial de alerta.',
    ],
  ],
};

for (const [login, language, topic, userinfo, token] of [
  ['no login', 'en', 'open-town', '', undefined],
  ['an access token', 'es', 'by-token', '', TOKEN],
  ['a password in the URL', 'es', 'by-password/', 'town:p%40ss@', undefined],
] as const) {
  test(`with ${login}, a subscriber gets a warning, its update and its cancellation`, { skip }, async (t) => {
    t.mock.timers.enable({ apis: ['Date'], now: Date.parse('2026-02-16T23:40:00Z') });
    const messages = await composeEarthquake(language);
    t.mock.timers.reset();
    assert.deepEqual(
      await deliver(`${ntfy.origin.replace('//', `//${userinfo}`)}/${topic}`, messages, token),
      TEXTS[language].map(([title, ...lines], index) => ({
        title,
        message: lines.join('\n'),
        priority: [5, 5, 3][index],
        tags: [['warning', 'warning', 'mega'][index]],
        click: 'https://alerts.example.org/public/earthquakes/a1',
      })),
    );
  });
}

test('other alerts arrive as plain text, and a test arrives as a test', { skip }, async () => {
  const notice = { status: 'Test', title: 'Telltale', text: 'It works.' } as const;
  const received = await deliver(`${ntfy.origin}/open-states`, [
    messageOf({ contents: [contentOf({ severity: 'Moderate' }, { urgency: 'high', text: '*Too* <b>warm</b>' })] }),
    messageOf({ contents: [contentOf({ state: 'cleared', version: 8 }, { text: 'Resolved' })] }),
    messageOf({ purpose: 'test', contents: [], notice }),
  ]);
  assert.deepEqual(
    received.map(({ message, priority }) => [message, priority]),
    [
      ['*Too* <b>warm</b>', 4],
      ['Resolved', 2],
      ['It works.', 3],
    ],
  );
  assert.equal(received.at(-1)?.title, 'Test: Telltale');
});

test('the longest messages arrive as text, in any script', { skip }, async () => {
  for (const [index, filler] of ['消防署', '🚨', '&<*@', '"\\'].entries()) {
    const long = contentOf({}, { title: filler.repeat(400), text: `${filler.repeat(20)}\n`.repeat(300) });
    const contents = Array.from({ length: 60 }, () => contentOf({}, { title: filler.repeat(40) }));
    const messages = [messageOf({ contents: [long] }), messageOf({ purpose: 'summary', contents })];
    const [single, summary] = await deliver(`${ntfy.origin}/${`open-${index}`.padEnd(64, 'x')}`, messages);
    for (const text of [single?.title, single?.message, summary?.message])
      assert.ok(text?.startsWith(filler.repeat(20)) === true && !text.includes('\ufffd'), text);
    assert.match(single?.message ?? '', /\.\.\.$/);
  }
});

test('a notice of a problem has high priority, and a recovery does not', { skip }, async () => {
  const notice = { title: 'Telltale', text: 'Health has changed.' };
  const messages = (['degraded', 'notice', 'recovered'] as const).map((health): HealthMessage => ({
    ...messageOf({ purpose: 'test', contents: [], notice }),
    health,
  }));
  const received = await deliver(`${ntfy.origin}/open-health`, messages);
  assert.deepEqual(
    received.map(({ priority }) => priority),
    [4, 4, 3],
  );
});

test('a summary that is cut has whole lines, and ends with the number of further alerts', { skip }, async () => {
  const title = 'Cámara frigorífica del almacén: −9 °C';
  const summaryOf = (length: number, language: 'en' | 'es') =>
    messageOf({ purpose: 'summary', language, contents: Array.from({ length }, () => contentOf({}, { title })) });
  const received = await deliver(`${ntfy.origin}/open-cut`, [
    summaryOf(3, 'en'),
    summaryOf(60, 'en'),
    summaryOf(60, 'es'),
  ]);
  assert.deepEqual(
    received.map(({ message }) => message.split('\n')),
    [
      Array(3).fill(title),
      [...Array<string>(31).fill(title), '29 more are not listed.'],
      [...Array<string>(31).fill(title), 'Hay 29 más sin mostrar.'],
    ],
  );
  assert.ok(received.every(({ message }) => Buffer.byteLength(message) <= 1400));
});

test('a refusal gives the reason, without the topic or the token', { skip }, async () => {
  for (const [topic, token, expected] of [
    ['closed', undefined, /answers 403: forbidden$/],
    ['closed', TOKEN.replace('z', 'y'), /answers 401: unauthorized$/],
    ['open%20town', undefined, /answers 400: invalid request: topic invalid$/],
  ] as const)
    assert.match(failureOf(await send(`${ntfy.origin}/${topic}`, messageOf(), token)).failure, expected);
});

test("the channel's burst is the one that ntfy allows by default", { skip }, async () => {
  // Without replenishment, the count does not depend on this machine's speed.
  await using limited = await startNtfy({
    NTFY_VISITOR_REQUEST_LIMIT_REPLENISH: '1h',
    NTFY_VISITOR_MESSAGE_DAILY_LIMIT: '1000',
  });
  const sendOne = () => send(`${limited.origin}/open`, messageOf());
  for (let sent = 0; sent < (ntfyPreset.traits.rate?.count ?? 0); sent += 1)
    assert.deepEqual(await sendOne(), { ok: true });
  const { failure, isFinal } = failureOf(await sendOne());
  assert.match(failure, /answers 429: limit reached/);
  assert.notEqual(isFinal, true);
});
