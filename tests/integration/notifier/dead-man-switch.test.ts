import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import type { HealthReport } from '../../../control/system/health/report.ts';
import { describeFinding } from '../../../core/health/describe-finding.ts';
import type { Finding } from '../../../core/health/finding.ts';
import { checkHeartbeat } from '../../../core/health/installation.ts';
import type { FoundOutage } from '../../../core/health/outage.ts';
import { HOUR_MS, MINUTE_MS } from '../../../core/time/units.ts';
import { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import { openRedis, type Redis } from '../../../platform/redis/open-redis.ts';
import { RoutingDirectory } from '../../../services/notifier/directory/directory.ts';
import { NotifierRegistryCache } from '../../../services/notifier/directory/registry-cache.ts';
import { AdminHealthNotifier } from '../../../services/notifier/health/admin-health-notifier.ts';
import { DeadManSwitch } from '../../../services/notifier/health/dead-man-switch.ts';
import { HEALTH_CHECK_INTERVAL_MS } from '../../../services/notifier/service.ts';
import { channelOf, failureOf, messageOf, openTestSenders } from '../../support/channels/senders.ts';
import { HookReceiver, jsonOf, type HookReply, type ReceivedPost } from '../../support/hook-receiver.ts';
import { ManualClock } from '../../support/manual-clock.ts';
import { startRedis, type TestRedis } from '../../support/redis.ts';

const STOPPED = 'Telltale is not working or is unreachable';
const BACK = 'Telltale is working again';
const log = createLogger('notifier', 'silent');
const keyRing = KeyRing.parse(KeyRing.createKey('test'));
let server: TestRedis;
let redis: Redis;

before(async () => {
  server = await startRedis();
  redis = openRedis({ url: server.url, name: 'test', mode: 'offline-queue' }, log);
});
after(async () => {
  redis.disconnect();
  await server[Symbol.asyncDispose]();
});

/** An ntfy server with a clock of its own. channels/ntfy-switch.test.ts runs the real one. */
class NtfyModel {
  nowMs = Date.parse('2027-01-05T22:50:00Z');
  isOld = false;
  isWriteOnly = false;
  isDown = false;
  losesReplies = false;
  remaining = 250;
  renewals = 0;
  /** By `<topic>/<sequence id>`. */
  readonly scheduled = new Map<string, { dueMs: number; title: string; text: string }>();
  readonly delivered: { id?: string; title: string; text: string }[] = [];

  advance(ms: number): void {
    this.nowMs += ms;
    for (const [id, message] of this.scheduled)
      if (message.dueMs <= this.nowMs && this.scheduled.delete(id)) this.delivered.push({ id, ...message });
  }

  readonly respond = (post: ReceivedPost): HookReply => {
    const [status, body] = this.isDown ? [502, ''] : this.#handle(post);
    return { status, body, headers: { date: new Date(this.nowMs).toUTCString() } };
  };

  #handle(post: ReceivedPost): [number, string] {
    const { pathname, searchParams: query } = new URL(post.path, 'http://ntfy');
    const [topic, id] = pathname.slice(1).split('/');
    if (pathname === '/v1/account') {
      const account = { limits: { basis: 'ip', messages: 250 }, stats: { messages_remaining: this.remaining } };
      return [200, JSON.stringify(account)];
    }
    if (pathname === '/') {
      const { title, message, sequence_id: sequenceId } = jsonOf(post);
      this.delivered.push({ title: String(title), text: String(message) });
      return [200, JSON.stringify({ id: 'a', sequence_id: this.isOld ? undefined : sequenceId })];
    }
    if (id === 'json') {
      const lines = [...this.scheduled]
        .filter(([path]) => path.startsWith(`${topic}/`))
        .map(([path, { dueMs }]) => JSON.stringify({ sequence_id: path.split('/')[1], time: dueMs / 1000 }));
      return this.isWriteOnly ? [403, '{"code":40301}'] : [200, lines.join('\n')];
    }
    if (this.isOld) return [404, '{"code":40401,"http":404,"error":"page not found"}'];
    this.scheduled.delete(`${topic}/${id}`);
    if (post.method === 'DELETE') return [200, '{}'];
    this.renewals += 1;
    const dueMs = this.nowMs + Number.parseInt(query.get('delay') ?? '') * 1000;
    this.scheduled.set(`${topic}/${id}`, { dueMs, title: query.get('title') ?? '', text: post.body.toString() });
    return [this.losesReplies ? 504 : 200, '{}'];
  }
}

/** A notifier's switch with the default periods, on a clock that only `run` and `stayDown` move. */
async function openWorld(ntfySettings: Partial<NtfyModel> = {}, channelSettings: object = {}) {
  await redis.flushall();
  const ntfy = Object.assign(new NtfyModel(), ntfySettings);
  const receiver = await new HookReceiver().start();
  receiver.respond = ntfy.respond;
  receiver.hasQuota = true;
  const sender = openTestSenders();
  const clock = new ManualClock('performance.now', 'Date.now');
  const directory = new RoutingDirectory(redis, keyRing, log, () => undefined);
  directory.revision = '1';
  const registry = new NotifierRegistryCache(redis, log);
  const outages: FoundOutage[] = [];
  const context = { directory, registry, sender, keyRing, redis, log, publicUrl: '', isCoordinator: () => true };
  const notices = new AdminHealthNotifier({ ...context, outages: { current: [] } });
  const open = () =>
    new DeadManSwitch({
      ...context,
      getsDowntimeNotice: (key, afterMs) => notices.reportsDowntimeTo(key, afterMs, outages),
    });
  let deadManSwitch = open();
  let version = 0;
  const setChannel = (settings: object = {}, more: Partial<StoredChannel> = {}): StoredChannel => {
    const input = { kind: 'webhook', preset: 'ntfy', url: `${receiver.url}/topic`, dead_man_switch: true, ...settings };
    const channel = { ...channelOf(input), id: 'phone', version: (version += 1), ...more };
    directory.channels = new Map([['phone', channel]]);
    return channel;
  };
  const advance = (ms: number): void => {
    clock.advance(ms);
    ntfy.advance(ms);
  };
  return {
    ntfy,
    sender,
    directory,
    registry,
    outages,
    setChannel,
    url: receiver.url,
    channel: setChannel(channelSettings),
    titles: () => ntfy.delivered.map(({ title }) => title),
    findings: (hasUrl = false, isInUse = true) =>
      checkHeartbeat({ heartbeat: { hasUrl, switches: deadManSwitch.statuses ?? [] } }, isInUse),
    async run(minutes: number, platform: readonly Finding[] = []): Promise<void> {
      for (let ms = 0; ms < minutes * MINUTE_MS; ms += HEALTH_CHECK_INTERVAL_MS) {
        await sender.ntfyQuota.refresh(directory.channels.values());
        await deadManSwitch.pass({ snapshot: { platform } } as HealthReport);
        await notices.reportDowntime(outages);
        advance(HEALTH_CHECK_INTERVAL_MS);
      }
    },
    stayDown(minutes: number): void {
      advance(minutes * MINUTE_MS);
      deadManSwitch = open();
    },
    async [Symbol.asyncDispose](): Promise<void> {
      clock[Symbol.dispose]();
      await sender[Symbol.asyncDispose]();
      await receiver[Symbol.asyncDispose]();
    },
  };
}

const codesOf = (findings: readonly Finding[]) => findings.map(({ level, code }) => `${level} ${code}`);

test('a restart of five minutes at any moment gives no message', async () => {
  await using world = await openWorld();
  for (let minutes = 1; minutes <= 22; minutes += 1) {
    const { renewals } = world.ntfy;
    while (world.ntfy.renewals === renewals) await world.run(1 / 6);
    await world.run(minutes - 1 / 3);
    world.stayDown(5);
    await world.run(1, [{ code: 'no-worker', level: 'problem', facts: {} }]);
  }
  assert.deepEqual(world.titles(), []);
});

test('three renewals an hour, also in a crash loop with a login that cannot read', async () => {
  await using world = await openWorld({ isWriteOnly: true });
  await world.run(60);
  for (let restarts = 0; restarts < 60; restarts += 1) {
    world.stayDown(0);
    await world.run(1);
  }
  assert.deepEqual([world.ntfy.renewals, world.titles()], [6, []]);
});

test("the message is in the installation's language and time zone, and the next one has a new id", async () => {
  await using world = await openWorld({ isWriteOnly: true });
  world.registry.settings = { ...world.registry.settings, language: 'es', time_zone: 'Europe/Madrid' };
  for (let outages = 0; outages < 2; outages += 1) {
    await world.run(5);
    world.stayDown(60);
  }
  const [first, allClear, second, ...others] = world.ntfy.delivered;
  assert.match(first?.text ?? '', /^Su última señal fue a las 23:50 .*del 5 de enero/);
  assert.match(allClear?.text ?? '', /entre 23:50 .* y 0?0:55/);
  assert.ok(second && second.id !== first?.id && others.length === 0);
});

test('only a fault that stops alerts lets the message through', async () => {
  await using world = await openWorld();
  await world.run(40, [
    { code: 'database-down', level: 'problem', facts: {} },
    { code: 'deliveries-stuck', level: 'problem', facts: { count: 1 } },
  ]);
  assert.deepEqual(world.titles(), []);
  await world.run(60, [{ code: 'no-worker', level: 'problem', facts: {} }]);
  assert.deepEqual(world.titles(), [STOPPED]);
});

test('after failed renewals, one all-clear follows, also across a restart', async () => {
  await using world = await openWorld();
  await world.run(1);
  world.ntfy.isDown = true;
  await world.run(45);
  assert.deepEqual(codesOf(world.findings()), ['warning switch-failing', 'info no-heartbeat']);
  world.ntfy.isDown = false;
  await world.run(1);
  world.stayDown(1);
  await world.run(3);
  assert.deepEqual(world.titles(), [STOPPED, BACK]);
  world.stayDown(1);
  await world.run(60);
  assert.deepEqual(world.titles(), [STOPPED, BACK]);
});

for (const [carriesNotices, allClear] of [
  [true, /^Telltale was not watching/],
  [false, /^Telltale is working again/],
] as const)
  test(`a gap in ingest has one all-clear on a channel ${carriesNotices ? 'with' : 'without'} health notices`, async () => {
    await using world = await openWorld({}, { health_notices: carriesNotices });
    await world.run(1);
    const gap = { id: 'gap', cause: 'telltale', subject: null, beganMs: Date.now(), members: [] } as const;
    world.stayDown(60);
    world.outages.push({ ...gap, recoveredMs: Date.now() });
    await world.run(5);
    world.outages.splice(0, 1, { ...gap, recoveredMs: Date.now(), endedMs: world.ntfy.nowMs });
    await world.run(30);
    assert.equal(world.titles().length, 2);
    assert.match(world.titles()[1] ?? '', allClear);
  });

test('a clock step, a lost reply and a lost Redis give no false message', async (t) => {
  await using world = await openWorld();
  await world.run(1);
  world.stayDown(60);
  await world.run(15);
  world.ntfy.delivered.length = 0;
  for (const stepMs of [-HOUR_MS, 3 * HOUR_MS]) {
    const now = Date.now;
    t.mock.method(Date, 'now', () => now() + stepMs);
    await world.run(20);
    world.stayDown(1);
    await world.run(20);
    // A mock that is only restored is restored again after the test, which would bring back the world's stopped clock.
    t.mock.reset();
  }
  world.ntfy.losesReplies = true;
  await world.run(40);
  world.ntfy.losesReplies = false;
  await redis.flushall();
  world.stayDown(1);
  await world.run(60);
  assert.deepEqual([world.titles(), world.ntfy.scheduled.size], [[], 1]);
});

test('the message is cancelled when its channel no longer wants it, also after a restart', async () => {
  await using world = await openWorld();
  const topics = () => [...world.ntfy.scheduled.keys()].map((path) => path.split('/')[0]);
  for (const [change, expected] of [
    [() => world.setChannel({ dead_man_switch: false }), []],
    [() => world.setChannel({}, { disabled: true }), []],
    [() => (world.directory.channels = new Map()), []],
    [() => world.setChannel({ url: `${world.url}/other` }), ['other']],
  ] as const)
    for (const isRestarted of [false, true]) {
      world.setChannel();
      await world.run(1 / 6);
      assert.deepEqual(topics(), ['topic']);
      if (isRestarted) world.stayDown(1);
      change();
      await world.run(1 / 6);
      assert.deepEqual(topics(), expected);
      assert.equal(await redis.hlen(redisKeys.deadManSwitches), expected.length);
    }
});

test('a low quota cancels the message until it is reset', async () => {
  await using world = await openWorld();
  await world.run(1);
  world.ntfy.remaining = 19;
  await world.run(60);
  assert.deepEqual([world.ntfy.scheduled.size, codesOf(world.findings())], [0, ['info no-heartbeat']]);
  world.ntfy.remaining = 250;
  await world.run(5);
  assert.deepEqual([world.ntfy.scheduled.size, world.titles()], [1, []]);
});

test('an old server gets no message, fails the test, and still carries other messages', async () => {
  await using world = await openWorld({ isOld: true });
  await world.run(60);
  assert.deepEqual([world.ntfy.renewals, world.titles()], [0, []]);
  const [finding = assert.fail()] = world.findings();
  const tooOld = /too old for dead_man_switch: update it to ntfy 2\.16/;
  assert.match(describeFinding(finding).cause, tooOld);
  const trial = messageOf({ purpose: 'test', contents: [], notice: { title: 'Telltale', text: 'It works.' } });
  const { failure, isFinal } = failureOf(await world.sender.send(world.channel, trial));
  assert.match(failure, tooOld);
  assert.equal(isFinal, true);
  for (const message of [messageOf(), { ...trial, health: 'notice' }])
    assert.deepEqual(await world.sender.send(world.channel, message), { ok: true });
});

test('health notes a missing heartbeat and a private server, unless there is a heartbeat URL', async () => {
  await using world = await openWorld();
  await world.run(1);
  assert.deepEqual([codesOf(world.findings()), world.findings(true)], [['info switch-private'], []]);
  world.setChannel({ dead_man_switch: false });
  await world.run(1);
  assert.deepEqual(codesOf(world.findings()), ['info no-heartbeat']);
  assert.deepEqual([world.findings(true), world.findings(false, false)], [[], []]);
});
