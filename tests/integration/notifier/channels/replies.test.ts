import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import type { Transition } from '../../../../contracts/alerts/alert-transition.ts';
import { channelUpdateSchema } from '../../../../contracts/operations/channels.ts';
import {
  acknowledgeAlert,
  listActiveAlerts,
  unacknowledgeAlert,
} from '../../../../control/alerting/alerts/operate-alerts.ts';
import { unacknowledgeOutage } from '../../../../control/alerting/outages/acknowledge-outage.ts';
import { findOutage } from '../../../../control/alerting/outages/list-outages.ts';
import { changeChannel } from '../../../../control/notifications/channels/change-channels.ts';
import { sendTestNotification } from '../../../../control/notifications/channels/send-test.ts';
import { listDeliveries } from '../../../../control/notifications/deliveries/deliveries.ts';
import { HealthMonitor } from '../../../../control/system/health/monitor.ts';
import { ADMIN, valueOf } from '../../../../testbed/registry/control.ts';
import { startLoopbackServer, type LoopbackServer } from '../../../../testbed/stack/loopback-server.ts';
import { ntfyArguments } from '../../../../testbed/stack/ntfy-arguments.ts';
import { buttonOf, press, readTopic, untilMessage } from '../../../support/channels/ntfy-phone.ts';
import { PROVIDERS } from '../../../support/channels/providers.ts';
import { PushoverApp, TelegramBot } from '../../../support/channels/reply-models.ts';
import { eventually } from '../../../support/eventually.ts';
import { openNotifying, type Notifying } from '../../../support/notifying.ts';
import { findProgram } from '../../../support/other-programs.ts';
import { seedOutage } from '../../../support/seed-outage.ts';

const NTFY = findProgram('ntfy');
const skip = NTFY === undefined && 'ntfy is not installed: install it or micromamba, as tests/README.md describes';

let platform: Notifying;
before(async () => {
  platform = await openNotifying();
  await platform.startNotifier({}, { 'watch replies': 20, 'check health': 500 });
});
after(() => platform[Symbol.asyncDispose]());

/** Adds a channel with replies, and a route for the rule of the same id. */
async function addPhone(id: string, channel: object, route: object = {}): Promise<void> {
  await platform.addChannel({ id, name: `${id}’s phone`, replies: true, ...channel });
  await platform.addRoute({ id, rules: [id], channels: [id], acknowledge_by_link: true, all_clear: true, ...route });
}

const tell = (kind: Transition['kind'], rule: string, subject: string, more: object = {}) =>
  platform.tell(kind, { rule, subject, headline: `Warm ${subject}`, at_us: Date.now() * 1000, ...more });

const acknowledgerOf = async (subject: string) =>
  (await listActiveAlerts(platform.stores, ADMIN)).find((each) => each.subject === subject)?.acknowledged_by;

const untilAcknowledged = (subject: string, by: string) =>
  eventually(async () => assert.equal(await acknowledgerOf(subject), by));

const releaseAs = async (name: string, { alert_id: id }: Transition) =>
  valueOf(await unacknowledgeAlert(platform.stores, { ...ADMIN, name: `operator:${name}` }, id));

/** Returns why the channel's test has failed, or null. */
async function sendTest(channel: string): Promise<string | null> {
  const { delivery } = valueOf(await sendTestNotification(platform.stores, ADMIN, channel));
  return await eventually(async () => {
    const { items } = valueOf(await listDeliveries(platform.accounts, ADMIN, { limit: 100 }));
    return (items.find(({ id }) => id === delivery)?.attempts[0] ?? assert.fail('not sent yet')).failure;
  });
}

describe('replies on ntfy', { skip }, () => {
  let ntfy: LoopbackServer;
  before(async () => {
    ntfy = await startLoopbackServer({
      program: NTFY,
      args: ntfyArguments,
      env: { NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1' },
      readyPath: '/v1/health',
    });
  });
  after(() => ntfy[Symbol.asyncDispose]());

  test('the test of a channel says what a protected server must allow, and the button has no login', async () => {
    const hash = '$2a$10$YLiO8U21sX1uhZamTLJXHuxgVC0Z/GKISibrKCLohPgtG7yIxSk4C';
    const token = `tk_${'a'.repeat(29)}`;
    await using locked = await startLoopbackServer({
      program: NTFY,
      args: (address) => [...ntfyArguments(address), '--auth-file', 'users.db'],
      env: {
        NTFY_VISITOR_REQUEST_LIMIT_EXEMPT_HOSTS: '127.0.0.1',
        NTFY_AUTH_DEFAULT_ACCESS: 'deny-all',
        NTFY_AUTH_USERS: `telltale:${hash}:user`,
        NTFY_AUTH_TOKENS: `telltale:${token}`,
        NTFY_AUTH_ACCESS: 'telltale:deaf:rw,telltale:shut*:rw,telltale:open*:rw,*:open-reply:wo,*:open:ro,*:deaf:ro',
      },
      readyPath: '/v1/health',
    });
    for (const id of ['deaf', 'shut', 'open'])
      await addPhone(id, { kind: 'webhook', preset: 'ntfy', url: `${locked.origin}/${id}`, token });
    assert.match((await sendTest('deaf')) ?? '', /403.*let the channel read .*, or turn off replies$/);
    assert.match((await sendTest('shut')) ?? '', /403.*let everyone write .*, or turn off replies$/);
    assert.equal(await sendTest('open'), null);

    await tell('raised', 'deaf', 'silo');
    await untilMessage(`${locked.origin}/deaf`, /silo/);
    await tell('raised', 'open', 'mill');
    const button = buttonOf(await untilMessage(`${locked.origin}/open`, /mill/));
    assert.doesNotMatch(JSON.stringify(button), /tk_/);
    await press(button);
    await untilAcknowledged('mill', 'ntfy app');
  });

  async function addTopic(id: string, route?: object): Promise<string> {
    const url = `${ntfy.origin}/${id}-topic`;
    await addPhone(id, { kind: 'webhook', preset: 'ntfy', url }, route);
    return url;
  }

  /** A later press on the same server is confirmed only after everything before it has been read. */
  async function untilRead(topic: string, rule: string, subject: string): Promise<void> {
    await tell('raised', rule, subject);
    await press(buttonOf(await untilMessage(topic, new RegExp(subject))));
    await untilAcknowledged(subject, `${rule}’s phone`);
  }

  test('a press acknowledges its own alert once, a quiet confirmation replaces the alarm, and a release brings a new button', async () => {
    const topic = await addTopic('ana');
    const fridge = await tell('raised', 'ana', 'fridge');
    await tell('raised', 'ana', 'oven');
    const alarm = await untilMessage(topic, /fridge/);
    const button = buttonOf(alarm);
    assert.deepEqual([button.url.split('?')[0], button.clear], [`${topic}-reply`, false]);
    await press(button);
    await press(button);
    const confirmation = await untilMessage(topic, /cknowledged by ana’s phone/);
    assert.match(confirmation.message, /^Reminders and escalation have stopped\.\nMessage of \d\d:\d\d UTC: .*fridge/);
    assert.deepEqual([confirmation.priority, confirmation.sequence_id], [2, alarm.sequence_id]);
    assert.equal(await acknowledgerOf('oven'), undefined);

    await releaseAs('ana’s phone', fridge);
    await press(button);
    await untilRead(topic, 'ana', 'tank');
    assert.equal(await acknowledgerOf('fridge'), undefined);
    assert.equal((await readTopic(topic)).filter(({ message }) => /Message of.*fridge/.test(message)).length, 1);

    await press(buttonOf(await untilMessage(topic, /^Reminder.*fridge/)));
    await untilAcknowledged('fridge', 'ana’s phone');
  });

  test("another channel's token, an altered one, one for an old topic and a flood of junk do nothing", async () => {
    const ben = await addTopic('ben');
    const eva = await addTopic('eva');
    await tell('raised', 'ben', 'cellar');
    await tell('raised', 'eva', 'attic');
    const { body = '', ...button } = buttonOf(await untilMessage(ben, /cellar/));
    const post = (topic: string, text: string) => press({ ...button, url: `${topic}-reply`, body: text });
    await post(eva, body);
    await post(ben, `${body.slice(0, 20)}AAAA${body.slice(24)}`);
    await untilRead(ben, 'ben', 'shed');
    await Promise.all(Array.from({ length: 100 }, () => post(ben, 'junk '.repeat(700))));
    await untilRead(ben, 'ben', 'barn');
    assert.deepEqual([await acknowledgerOf('cellar'), await acknowledgerOf('attic')], [undefined, undefined]);

    valueOf(await changeChannel(platform.accounts, ADMIN, 'ben', channelUpdateSchema.parse({ url: `${ben}2` })));
    await platform.untilDirectoryIsCurrent();
    await press({ ...button, body });
    await press({ ...button, body, url: button.url.replace('-topic-', '-topic2-') });
    await untilRead(`${ben}2`, 'ben', 'loft');
    assert.equal(await acknowledgerOf('cellar'), undefined);
  });

  test('an acknowledgement in the console is confirmed with its note, and spends the button', async () => {
    const topic = await addTopic('ida', { language: 'es' });
    const pump = await tell('raised', 'ida', 'pump');
    const button = buttonOf(await untilMessage(topic, /pump/));
    const until = new Date(Date.now() + 3_600_000).toISOString();
    const olga = { ...ADMIN, name: 'operator:olga' } as const;
    valueOf(await acknowledgeAlert(platform.stores, olga, pump.alert_id, { note: 'Voy <ya>', until }));
    const { message } = await untilMessage(topic, /econocida por olga/);
    assert.match(message, /^Nota: Voy <ya>\nLos recordatorios y el escalado quedan en pausa hasta las \d\d:\d\d/);
    await releaseAs('olga', pump);
    await press(button);
    await untilRead(topic, 'ida', 'well');
    assert.equal(await acknowledgerOf('pump'), undefined);
  });

  test('the first button follows its incident through a handover and maintenance', async () => {
    const topic = await addTopic('leo', { rules: ['leo', 'own'] });
    const first = await tell('raised', 'leo', 'freezer');
    const button = buttonOf(await untilMessage(topic, /freezer/));
    const endMaintenance = await platform.handOverAndPause(first, 'own');
    await untilRead(topic, 'leo', 'chiller');
    await platform.untilStored(await endMaintenance());
    await press(button);
    await untilAcknowledged('freezer', 'leo’s phone');
  });

  test('a press during maintenance does not silence the alarm that follows it', async () => {
    const topic = await addTopic('noa', { rules: ['noa', 'noa-own'] });
    const first = await tell('raised', 'noa', 'cooler');
    const button = buttonOf(await untilMessage(topic, /cooler/));
    const endMaintenance = await platform.handOverAndPause(first, 'noa-own');
    await press(button);
    await untilRead(topic, 'noa', 'larder');
    await platform.untilStored(await endMaintenance());
    await untilRead(topic, 'noa', 'pantry');
    assert.equal(await acknowledgerOf('cooler'), undefined);
  });

  test("a summary's button acknowledges all that it lists, and an all-clear replaces its alarm", async () => {
    const topic = await addTopic('max', { storm: { after: 1, within_s: 2 } });
    for (const subject of ['s1', 's2', 's3']) await tell('raised', 'max', subject, { severity: 'Moderate' });
    const summary = await eventually(
      async () =>
        (await readTopic(topic)).find(({ actions }) => actions?.[0]?.label === 'Acknowledge all') ??
        assert.fail('no summary'),
    );
    await press(buttonOf(summary));
    await untilMessage(topic, /^Acknowledged by max’s phone/);
    assert.deepEqual(await Promise.all(['s1', 's2', 's3'].map(acknowledgerOf)), [
      undefined,
      'max’s phone',
      'max’s phone',
    ]);

    const [alarm] = await readTopic(topic);
    await tell('cleared', 'max', 's1');
    await eventually(async () => {
      const last = (await readTopic(topic)).at(-1);
      assert.deepEqual([last?.sequence_id, last?.actions], [alarm?.sequence_id, undefined]);
    });
  });
});

test("an outage's button acknowledges the outage, and leaves its devices' alerts alone", async () => {
  await using world = await openNotifying();
  await using bot = await new TelegramBot().start();
  await world.addChannel({ ...PROVIDERS.telegram.channel(bot.url), id: 'una', name: 'Night shift', replies: true });
  await world.addRoute({ channels: ['una'], acknowledge_by_link: true });
  await world.stores.database.query(`INSERT INTO devices (id, registry_version) VALUES ('probe', 1)`);
  const outage = await seedOutage(world.stores, 'probe', 'north');
  // A health check would find that nothing watches the seeded device, and end its outage.
  await world.startNotifier({}, { 'watch replies': 20, 'check health': 3_600_000 });
  await world.tell('raised', { rule_kind: 'absence', subject: 'probe', at_us: Date.now() * 1000 });
  const { chat_id: chat, text, reply_markup: markup } = await eventually(() => bot.messages[0] ?? assert.fail('none'));
  assert.match(text, /1 device offline/);
  bot.press(chat, markup?.inline_keyboard[0][0].callback_data ?? '');
  await eventually(() => assert.match(bot.messages[1]?.text ?? '', /^Acknowledged by Night shift\n/));
  assert.equal(valueOf(await findOutage(world.stores, ADMIN, outage)).acknowledged?.by, 'Night shift');
  assert.equal((await listActiveAlerts(world.stores, ADMIN))[0]?.acknowledged_by, undefined);

  valueOf(await unacknowledgeOutage(world.stores, { ...ADMIN, name: 'operator:Night shift' }, outage));
  await eventually(() => assert.match(bot.messages[2]?.text ?? '', /^Reminder.*1 device offline/));
  assert.notDeepEqual(bot.messages[2]?.reply_markup, markup);
});

test('a Telegram button works only in its own chat, and a public channel gets none', async () => {
  await using bot = await new TelegramBot().start();
  await addPhone('tom', { ...PROVIDERS.telegram.channel(bot.url), to: ['-100123', '@public_news'] });
  const boiler = await tell('raised', 'tom', 'boiler', { headline: '<b>"Warm" @all</b>' });
  await eventually(() => assert.equal(bot.messages.length, 2));
  const markupOf = (chat: string) => bot.messages.find(({ chat_id: id }) => id === chat)?.reply_markup;
  const [[button]] = markupOf('-100123')?.inline_keyboard ?? assert.fail();
  assert.deepEqual([button.text, markupOf('@public_news')], ['Acknowledge', undefined]);

  const answerTo = async (chat: string) => {
    const query = bot.press(chat, button.callback_data);
    await eventually(() => assert.ok(bot.answers.has(query), 'the press is not answered'));
    return bot.answers.get(query);
  };
  assert.match((await answerTo('-100999')) ?? '', /no longer works/);
  assert.equal(await acknowledgerOf('boiler'), undefined);
  assert.equal(await answerTo('-100123'), null);
  assert.equal(await acknowledgerOf('boiler'), 'tom’s phone');
  await eventually(() => assert.match(bot.messages[2]?.text ?? '', /cknowledged by tom’s phone/));
  assert.equal(bot.messages[2]?.disable_notification, true);

  assert.match((await answerTo('-100123')) ?? '', /no longer works/);
  await releaseAs('tom’s phone', boiler);
  assert.match((await answerTo('-100123')) ?? '', /no longer works/);
  assert.equal(await acknowledgerOf('boiler'), undefined);

  bot.webhook = 'https://example.org/hook';
  assert.match((await sendTest('tom')) ?? '', /create a bot for Telltale alone, or turn off replies$/);
  await eventually(async () => {
    const { findings } = await new HealthMonitor(platform.stores).report();
    assert.match(JSON.stringify(findings.filter(({ code }) => code === 'replies-failing')), /tom’s phone[^}]*409/);
  });
});

test('acknowledging in Pushover acknowledges the alert once, and any acknowledgement stops the ringing', async () => {
  await using app = await new PushoverApp().start();
  await addPhone('pia', PROVIDERS.pushover.channel(app.url));
  const ringing = (subject: string) =>
    eventually(
      () =>
        app.messages.find(({ fields, state }) => state === 'ringing' && fields['title']?.includes(subject)) ??
        assert.fail('nothing rings'),
    );
  const sauna = await tell('raised', 'pia', 'sauna', { severity: 'Moderate' });
  (await ringing('sauna')).state = 'acknowledged';
  await untilAcknowledged('sauna', 'pia’s phone');
  await eventually(() => assert.equal(app.messages[1]?.fields['priority'], '-1'));
  await releaseAs('pia’s phone', sauna);

  const { alert_id: id } = await tell('raised', 'pia', 'vault');
  const emergency = await ringing('vault');
  valueOf(await acknowledgeAlert(platform.stores, ADMIN, id, {}));
  await eventually(() => assert.equal(emergency.state, 'silent'));
  assert.equal(await acknowledgerOf('sauna'), undefined);
});
