import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { importJWK, jwtVerify } from 'jose';
import { newDrillSchema } from '../../../contracts/operations/drills.ts';
import {
  addPushTarget,
  listOwnPushSubscriptions,
  removePushTarget,
} from '../../../control/notifications/channels/push-subscriptions.ts';
import { startDrill } from '../../../control/notifications/drills/start-drill.ts';
import { earthquakeFields } from '../../../testbed/load/earthquake.ts';
import { PushBrowser } from '../../support/channels/push-browser.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';

let platform: Notifying;
/** In place of the service of a browser's maker. */
let service: HookReceiver;
const MARTA = { ...ADMIN, name: 'operator:marta', via: 'api' } as const;
before(async () => {
  platform = await openNotifying();
  service = await new HookReceiver().start();
  await platform.addPerson('marta');
  await platform.addChannel({ kind: 'push', name: 'Phones', contact: 'mailto:ops@example.org' });
  await platform.addRoute({ to: { people: ['marta'] }, channels: ['phones'] });
  await platform.startNotifier();
});
after(async () => {
  await platform[Symbol.asyncDispose]();
  await service[Symbol.asyncDispose]();
});

class Browser extends PushBrowser {
  async subscribe(path: string, origin = service.url): Promise<string> {
    const target = { endpoint: `${origin}${path}`, keys: this.keys, label: path };
    return valueOf(await addPushTarget(platform.accounts, MARTA, target)).id;
  }
}

test('every browser of somebody gets what it alone can read, signed by the channel', async () => {
  const [phone, laptop] = [new Browser(), new Browser()];
  await phone.subscribe('/phone');
  await laptop.subscribe('/laptop');
  const { alert_id: id } = await platform.tell('raised', { status: 'Exercise' });
  await eventually(() => assert.equal(service.posts.length, 2));
  const [post, other] = ['/phone', '/laptop'].map((path) => service.posts.find((each) => each.path === path));
  assert.ok(post && other);
  assert.deepEqual([phone.read(post).title, phone.read(post).url], ['Exercise: Strong motion', `/alerts/${id}`]);
  assert.equal(laptop.read(other).status, 'Exercise');
  assert.throws(() => phone.read(other));

  const { channels } = valueOf(await listOwnPushSubscriptions(platform.accounts, MARTA));
  const point = Buffer.from(channels[0]?.public_key ?? '', 'base64url');
  const [x, y] = [point.subarray(1, 33), point.subarray(33)].map((part) => part.toString('base64url')) as [
    string,
    string,
  ];
  const [, token = ''] = /^vapid t=([^,]+), k=/.exec(post.headers.authorization ?? '') ?? [];
  const { payload } = await jwtVerify(token, await importJWK({ kty: 'EC', crv: 'P-256', x, y }, 'ES256'), {
    audience: service.url,
  });
  assert.equal(payload.sub, 'mailto:ops@example.org');
});

test('a drill says first of all that it is one', async () => {
  service.posts.length = 0;
  const tablet = new Browser();
  await tablet.subscribe('/tablet');
  const drill = {
    name: 'Monthly drill',
    to: { people: ['marta'] },
    channels: ['phones'],
    time_zone: 'UTC',
    at_night: true,
  };
  valueOf(await startDrill(platform.accounts, ADMIN, newDrillSchema.parse(drill)));
  const post = await eventually(() => {
    const found = service.posts.find(({ path }) => path === '/tablet');
    assert.ok(found, 'nothing was pushed');
    return found;
  });
  assert.deepEqual([tablet.read(post).title, tablet.read(post).status], ['Exercise: Monthly drill', 'Exercise']);
});

test('nothing is pushed to an address in a private network that nobody has allowed', async () => {
  await using forbidden = await new HookReceiver().start('127.0.0.2', service.port);
  const id = await new Browser().subscribe('/inside', service.url.replace('127.0.0.1', '127.0.0.2'));
  service.posts.length = 0;
  await platform.tell('raised', { subject: 'dev-inside' });
  await eventually(() => assert.ok(service.posts.length > 0, 'nothing was pushed'));
  assert.equal(forbidden.posts.length, 0);
  valueOf(await removePushTarget(platform.accounts, MARTA, id));
});

test('an earthquake warning expires with its advice, and carries the words for a late arrival', async () => {
  const watch = new Browser();
  const id = await watch.subscribe('/watch');
  await platform.tell('raised', earthquakeFields({ lat: 16.5, lon: -98.4 }, 6, Date.now()));
  const post = await eventually(() => service.posts.find(({ path }) => path === '/watch') ?? assert.fail('no push'));
  const { late } = watch.read(post);
  assert.ok(late);
  assert.ok(Number(post.headers['ttl']) <= (late.ended.fromMs - late.fromMs) / 1000 + 5);
  assert.match(late.body, /cover/);
  assert.doesNotMatch(`${late.ended.title} ${late.ended.body}`, /cover/);
  await eventually(() =>
    assert.equal(service.posts.filter(({ headers }) => headers['topic'] === post.headers['topic']).length, 4),
  );
  valueOf(await removePushTarget(platform.accounts, MARTA, id));
});

test('a browser that is gone is forgotten', async () => {
  service.posts.length = 0;
  service.replies.push({ status: 410 }, { status: 404 }, { status: 410 });
  await platform.tell('raised', { subject: 'dev-2' });
  await eventually(async () => {
    assert.deepEqual(valueOf(await listOwnPushSubscriptions(platform.accounts, MARTA)).devices, []);
  });
});
