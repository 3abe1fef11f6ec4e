import assert from 'node:assert/strict';
import { test } from 'node:test';
import { speechOf } from '../../../support/channels/provider-models.ts';
import { PROVIDERS } from '../../../support/channels/providers.ts';
import { GroupingWorld } from '../../../support/grouping-world.ts';
import { recordMessages } from '../../../support/messages/record-messages.ts';
import { FRIDGE_RULE, squareZone, warmFridge } from '../../../support/messages/scenes.ts';
import { NotificationWorld } from '../../../support/notification-world.ts';

const callAfter = (...seconds: number[]) => seconds.map((after) => ({ after_s: after, channels: ['call'] }));

/** Returns the calls, each as its reasons. The channel replies as the limiter does. */
function watchCalls(world: NotificationWorld): string[][] {
  const calls: string[][] = [];
  let freeMs = 0;
  world.replies.set('call', ({ items }) => {
    const retryAfterS = Math.ceil((freeMs - world.nowMs) / 1000);
    if (retryAfterS > 0) return { ok: false, failure: 'too soon', concerns: 'recipient', retryAfterS };
    freeMs = world.nowMs + 120_000;
    calls.push(items.map(({ reason, group }) => group?.kind ?? reason));
    return { ok: true };
  });
  return calls;
}

for (const end of ['clear', 'cancel'] as const) {
  test(`each step calls once, and nothing else does, up to the ${end}`, () => {
    const world = new NotificationWorld();
    const calls = watchCalls(world);
    world.setRoute('duty', { remind_every_s: 60, escalation: callAfter(60, 90) });
    world.report('Minor');
    world.advance(600);
    world.report('Severe');
    world.advance(30);
    world.act(end);
    world.advance(600);
    assert.deepEqual(calls, [['escalation'], ['escalation']]);
  });
}

test('the fallback of a call that was placed gets nothing', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', { escalation: [{ after_s: 60, channels: ['call', 'chats'] }] });
  world.report('Severe');
  world.advance(600);
  world.act('clear');
  world.advance(60);
  assert.deepEqual(world.takeDelivered(), ['ana raised', 'call escalation', 'ana resolved']);
});

test('30 escalations make one call, and later ones share the next, unless they are acknowledged or over', () => {
  const world = new NotificationWorld();
  const calls = watchCalls(world);
  world.setRoute('duty', { storm: { after: 100, within_s: 60 }, escalation: callAfter(60) });
  for (let index = 0; index < 30; index += 1) {
    world.report('Severe', `freezer-${index}`);
    world.advance(0.05);
  }
  for (const subject of ['late', 'later', 'taken', 'over']) {
    world.advance(10.3);
    world.report('Severe', subject);
  }
  world.advance(90);
  world.restart();
  world.act('acknowledge', 'taken');
  world.act('clear', 'over');
  world.advance(3600);
  assert.deepEqual(
    calls.map(({ length }) => length),
    [30, 2],
  );
});

test('an outage and repeated crossings each make one call, and their all-clears none', () => {
  const world = new GroupingWorld();
  const calls = watchCalls(world);
  world.addDevices('north', [10, 10, 10, 60]);
  world.setRoute('duty', { channels: ['phone'], escalation: callAfter(600) });
  world.run(120);
  world.switchPower('north', false);
  world.run(1800);
  world.switchPower('north', true);
  world.run(1800);
  assert.deepEqual(calls.splice(0), [['outage']]);
  world.cross(50);
  world.run(7200);
  assert.deepEqual(calls, [['recurrence']]);
});

test('a route that is stored with a call as its first channel does not call', () => {
  const world = new NotificationWorld();
  world.setRoute('duty', { channels: ['call', 'mail'] });
  world.report('Severe');
  world.advance(600);
  assert.deepEqual(world.takeDelivered(), ['ana raised']);
});

test('a call says where, the value and the limit, in the language of its route', async () => {
  const position = { lat: 17.1, lon: -98.4 };
  const route = { channels: ['sms'], escalation: callAfter(60) };
  const sms = PROVIDERS.twilio.channel('https://sms.example.org');
  const installation = {
    rules: [FRIDGE_RULE],
    zones: new Map([['town', squareZone('Town', position, 0.05)]]),
    places: [],
    devices: { fridge: { name: 'Fridge 2 A', position, zones: ['town'] } },
    channels: { sms, call: { ...sms, call: true } },
    routes: { english: route, spanish: { ...route, language: 'es' } },
    staff: {},
    subscribers: {},
    residents: {},
  };
  const messages = await recordMessages(installation, { transitions: warmFridge() });
  const calls = messages
    .flatMap(({ content: { body } }) => (typeof body === 'string' && new URLSearchParams(body).get('Twiml')) || [])
    .map(speechOf);
  const said = (language: string) => calls.find((call) => call.language === language)?.text ?? '';
  assert.match(
    said('en-US'),
    /^Telltale alert\. Fridge 2 A: 8\.6 degrees Celsius.* Above 8 .* Answering this call does not acknowledge/,
  );
  assert.match(
    said('es-ES'),
    /^Alerta de Telltale\. Fridge 2 A: 8,6 grados Celsius.* Por encima de 8 .* Contestar esta llamada no reconoce/,
  );
});
