import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { z } from 'zod';
import { alertSchema } from '../../../contracts/api/alerts.ts';
import { newAccountSchema } from '../../../contracts/operations/account.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { newRouteSchema } from '../../../contracts/operations/routes.ts';
import { addAccount } from '../../../control/identity/accounts/register-account.ts';
import { loadAlertCapXml } from '../../../control/alerting/alerts/alert-cap.ts';
import { addChannel } from '../../../control/notifications/channels/change-channels.ts';
import { PresenceReader } from '../../../control/fleet/devices/presence.ts';
import { addRoute } from '../../../control/notifications/routes/change-routes.ts';
import { openDatabase } from '../../../testbed/stack/clients.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { runTelltale } from '../../support/command-line.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { deliver } from '../../../testbed/protocol/deliver.ts';
import { readTransitions } from '../../support/detecting.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { untilDirectoryIsCurrent } from '../../support/notifying.ts';
import type { TestPlatform } from '../../support/platform.ts';
import { SignedDevice } from '../../../testbed/protocol/signed-device.ts';

const RULES = [
  thresholdRule({
    id: 'too-cold',
    headline: 'Too cold',
    status: 'Actual',
    scope: { metrics: ['temperature'], devices: ['fridge'] },
    unit: 'Cel',
    when: 'below',
    limit: 2,
    clear_limit: 3,
    duration_s: 900,
  }),
  thresholdRule({
    id: 'leak',
    headline: 'Leak',
    status: 'Actual',
    scope: { metrics: ['leak'], devices: ['cellar'] },
    limit: 0.5,
    clear_limit: 0.5,
  }),
];
const DIPS = 8;

export async function deliverLateData(platform: TestPlatform): Promise<void> {
  await using mail = await new MailServer().start();
  await using siren = await new HookReceiver().start();
  const { databaseUrl, redisUrl } = platform.stores;
  await using database = openDatabase(databaseUrl);
  const redis = new Redis(redisUrl);
  using _redis = { [Symbol.dispose]: () => redis.disconnect() };
  const telltale = async (...args: string[]): Promise<string> => {
    const run = await runTelltale(args, { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl });
    assert.equal(run.code, 0, run.stderr);
    return run.stdout;
  };
  const [fridge, cellar] = [new SignedDevice('fridge'), new SignedDevice('cellar')];
  const stores = { database, keyRing: platform.keyRing };
  const account = { handle: 'ana', email: 'ana@example.org', role: 'operator', zones: null };
  valueOf(await addAccount(stores, ADMIN, newAccountSchema.parse(account)));
  for (const channel of [
    { kind: 'email', name: 'Mail', host: '127.0.0.1', port: mail.port, security: 'none', from: 'alerts@example.org' },
    { kind: 'webhook', name: 'Siren', url: siren.url },
  ]) {
    valueOf(await addChannel(stores, ADMIN, newChannelSchema.parse(channel)));
  }
  const rules = RULES.map(({ id }) => id);
  const route = { id: 'late', rules, channels: ['mail', 'siren'], every_channel: true, to: { people: ['ana'] } };
  valueOf(await addRoute(stores, ADMIN, newRouteSchema.parse(route)));
  await platform.register(async (registry) => {
    await registry.registerDevices([fridge.registration(), cellar.registration()]);
    return await registry.applyRules(RULES);
  });
  await untilDirectoryIsCurrent({ database, redis });
  const post = async (device: SignedDevice, records: readonly object[]): Promise<void> =>
    assert.equal((await deliver(Number(new URL(platform.ingestUrl).port), device.pack(records))).status, 202);

  // A day in steps of five minutes, with a dip of 35 minutes every three hours; the live reading comes first.
  const nowS = Math.floor(Date.now() / 1000);
  const day = Array.from({ length: DIPS * 36 }, (_, step) => {
    const phase = step % 36;
    const inDip = phase === 15 ? 0.2 : 0.5;
    const v = phase >= 10 && phase < 17 ? inDip : 5;
    return { n: 'temperature', u: 'Cel', t: nowS - 86_400 + step * 300, v };
  });
  await post(fridge, [{ n: 'temperature', u: 'Cel', t: nowS, v: 5 }]);
  for (const part of [day.slice(0, 50), day.slice(50), day]) await post(fridge, part);
  await post(cellar, [{ n: 'leak', t: nowS - 90, vb: true }]);

  const subjects = (): readonly string[] => mail.mails.map((each) => headerOf(each, 'subject'));
  await eventually(() => assert.equal(mail.mails.length, 2));
  assert.match(subjects().join('\n'), /cellar: leak since/);
  assert.match(mail.mails.map((each) => partOf(each, 'text/plain')).join('\n'), /cellar: leak since \d\d:\d\d/);
  const summary = mail.mails.find((each) => headerOf(each, 'subject').startsWith('Past alert: Too cold: fridge'));
  assert.ok(summary, subjects().join('\n'));
  // Only an excursion that was measured in time is sure of the minimum: detection misses the hold time.
  assert.equal(
    partOf(summary, 'text/plain').match(/a minimum of 0\.2.°C(?: or less)?\. It was first below 2/g)?.length,
    DIPS,
  );

  await post(cellar, [{ n: 'leak', t: nowS - 80, vb: false }]);
  await eventually(() =>
    assert.deepEqual(
      siren.posts.map((each) => jsonOf(each)['type']),
      ['alert.raised', 'alert.cleared'],
    ),
  );
  const streamed = (await readTransitions(redis)).flatMap(({ transition: { rule, kind } }) =>
    rules.includes(rule) ? `${rule} ${kind}` : [],
  );
  assert.deepEqual(streamed, ['leak raised', 'leak cleared']);

  const history = await telltale('alerts', 'history', '--device', 'fridge', '--json');
  const { alerts } = z.object({ alerts: z.array(alertSchema) }).parse(JSON.parse(history));
  assert.deepEqual(
    alerts.map(({ past, state, excursion }) => [past, state, excursion?.peak?.value]),
    Array.from({ length: DIPS }, () => [true, 'cleared', 0.2]),
  );
  assert.match(await telltale('alerts', 'history', '--device', 'fridge'), /past +Severe +Too cold +fridge/);
  const cap = await loadAlertCapXml({ database, redis }, ADMIN, alerts[0]?.id ?? '', { sender: 'test' });
  assert.match(cap.ok ? '' : cap.error.detail, /past alert/);

  await eventually(async () =>
    assert.match(await telltale('devices', 'show', 'fridge'), /too-cold +temperature +out_of_order/),
  );
  assert.match(await telltale('devices', 'show', 'cellar'), /interval +not known yet/);
  assert.equal((await new PresenceReader(redis).read()).find('cellar')?.periodUs, 28_800e6);
  const cellarState = async () => (await new PresenceReader(redis).read()).stateOf({ id: 'cellar', disabled: false });
  assert.equal(await cellarState(), 'late');
  await telltale('devices', 'describe', 'cellar', '--report-interval', '1s');
  await eventually(async () => assert.equal(await cellarState(), 'silent'));
}
