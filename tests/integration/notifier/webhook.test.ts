import assert from 'node:assert/strict';
import { after, before, beforeEach, test } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { rotateWebhookSecret } from '../../../control/notifications/channels/change-channels.ts';
import { findChannel } from '../../../control/notifications/channels/list-channels.ts';
import { listDeliveries, resendDelivery } from '../../../control/notifications/deliveries/deliveries.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { headersOf, HookReceiver, jsonOf, type ReceivedPost } from '../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
let receiver: HookReceiver;
let secret: string;
before(async () => {
  platform = await openNotifying();
  receiver = await new HookReceiver().start();
  const added = await platform.addChannel({ kind: 'webhook', name: 'Siren', url: `${receiver.url}/siren` });
  secret = added.secret ?? '';
  await platform.addChannel({
    kind: 'webhook',
    name: 'Home',
    url: `${receiver.url}/api/webhook/quake`,
    preset: 'home-assistant',
  });
  await platform.addChannel({
    kind: 'webhook',
    name: 'Topic',
    url: `${receiver.url}/quakes`,
    preset: 'ntfy',
    token: 'tk_1',
  });
  await platform.addRoute({ name: 'Siren', channels: ['siren'], rules: ['strong-motion'] });
  await platform.startNotifier();
});
beforeEach(() => {
  receiver.posts.length = 0;
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await receiver[Symbol.asyncDispose]();
});

async function nextPost(): Promise<ReceivedPost> {
  return await eventually(() => {
    const [post] = receiver.posts;
    assert.ok(post, 'nothing was posted');
    return post;
  });
}

async function newestDelivery(alert: string) {
  const [delivery] = valueOf(await listDeliveries(platform.accounts, ADMIN, { alert, limit: 1 })).items;
  assert.ok(delivery, 'it is not in the history');
  return delivery;
}

test('a receiver can verify who tells it, and hears of every change', async () => {
  const { alert_id: id } = await platform.tell('raised', { subject: 'dev-1' });
  const post = await nextPost();
  const message = new Webhook(secret).verify(post.body, headersOf(post)) as {
    type: string;
    data: { alert: { id: string } };
  };
  assert.deepEqual([message.type, message.data.alert.id], ['alert.raised', id]);
  assert.throws(() => new Webhook(secret).verify(Buffer.concat([post.body, Buffer.from(' ')]), headersOf(post)));
  await platform.tell('cleared', { subject: 'dev-1' });
  await eventually(() => assert.equal(receiver.posts.map((each) => jsonOf(each)['type']).at(-1), 'alert.cleared'));
});

test('while a secret is rotated both sign', async () => {
  const { secret: next } = valueOf(await rotateWebhookSecret(platform.accounts, ADMIN, 'siren', 3600));
  await platform.tell('raised', { subject: 'dev-2' });
  const post = await nextPost();
  for (const each of [secret, next ?? '']) new Webhook(each).verify(post.body, headersOf(post));
  const { secret: last } = valueOf(await rotateWebhookSecret(platform.accounts, ADMIN, 'siren', 0));
  receiver.posts.length = 0;
  await platform.tell('raised', { subject: 'dev-3' });
  const newest = await nextPost();
  assert.throws(() => new Webhook(next ?? '').verify(newest.body, headersOf(newest)), 'no overlap was asked for');
  new Webhook(last ?? '').verify(newest.body, headersOf(newest));
});

test('a message can be sent once more, with its id', async () => {
  const { alert_id: alert } = await platform.tell('raised', { subject: 'dev-4' });
  await nextPost();
  const { id } = await eventually(async () => {
    const delivery = await newestDelivery(alert);
    assert.equal(delivery.state, 'delivered');
    return delivery;
  });
  valueOf(await resendDelivery(platform.accounts, ADMIN, id));
  await eventually(() =>
    assert.deepEqual(
      receiver.posts.map(({ headers }) => headers['webhook-id']),
      [id, id],
    ),
  );
});

test('a redirect is not followed, and says so', async () => {
  receiver.replies.push({ status: 302, headers: { location: `${receiver.url}/elsewhere` } });
  const { alert_id: alert } = await platform.tell('raised', { subject: 'dev-5' });
  await eventually(() => assert.equal(receiver.posts.length, 2));
  assert.deepEqual(new Set(receiver.posts.map(({ path }) => path)), new Set(['/siren']));
  const { attempts } = await eventually(async () => {
    const delivery = await newestDelivery(alert);
    assert.equal(delivery.state, 'delivered');
    return delivery;
  });
  assert.match(attempts[0]?.failure ?? '', /redirects \(302\)/);
});

test('Home Assistant and ntfy get what they take, and an exercise says so first', async () => {
  await platform.addRoute({ name: 'Programs', channels: ['home', 'topic'], every_channel: true, rules: ['doors'] });
  await platform.tell('raised', { subject: 'dev-6', rule: 'doors', status: 'Exercise' });
  await eventually(() => assert.equal(receiver.posts.length, 2));
  const by = (path: string) => receiver.posts.find((post) => post.path === path);
  const [home, topic] = [by('/api/webhook/quake'), by('/')];
  assert.ok(home && topic);
  assert.equal(Object.keys(jsonOf(home))[0], 'status');
  assert.equal(jsonOf(home)['status'], 'Exercise');
  assert.equal(jsonOf(topic)['topic'], 'quakes');
  assert.match(String(jsonOf(topic)['title']), /^Exercise: /);
  assert.equal(topic.headers.authorization, 'Bearer tk_1');
});

test('410 ends it: nothing more is posted until somebody switches the channel on again', async () => {
  receiver.replies.push({ status: 410 });
  const { alert_id: alert } = await platform.tell('raised', { subject: 'dev-7' });
  await eventually(async () =>
    assert.equal(valueOf(await findChannel(platform.accounts, ADMIN, 'siren')).state, 'disabled'),
  );
  const id = await eventually(async () => {
    const delivery = await newestDelivery(alert);
    assert.deepEqual([delivery.state, delivery.reason?.includes('410')], ['failed', true]);
    return delivery.id;
  });
  await platform.tell('raised', { subject: 'dev-8' });
  valueOf(await resendDelivery(platform.accounts, ADMIN, id));
  await eventually(async () =>
    assert.equal(
      valueOf(await listDeliveries(platform.accounts, ADMIN, { limit: 1 })).items[0]?.reason,
      'the channel is disabled',
    ),
  );
  assert.equal(receiver.posts.length, 1);
});
