import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { acknowledgeByLinkSchema } from '../../../contracts/api/acknowledge-link.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { acknowledgeAlert, listActiveAlerts } from '../../../control/alerting/alerts/operate-alerts.ts';
import { findOutage } from '../../../control/alerting/outages/list-outages.ts';
import { storeOutage } from '../../../control/alerting/outages/stored-outage.ts';
import { loadChannels } from '../../../control/notifications/channels/stored-channel.ts';
import {
  acknowledgeByLink,
  createAcknowledgeToken,
  previewAcknowledgeLink,
  showLinkedAlert,
} from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createChannelToken } from '../../../control/notifications/routes/channel-link.ts';
import { formatLinkTarget, type LinkTarget } from '../../../control/notifications/routes/link-target.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { openNotifying, type Notifying } from '../../support/notifying.ts';
import { seededUuid } from '../../support/seeded.ts';
import { insertSite } from '../../support/insert-site.ts';

const ROUTE = 'night'.padEnd(63, 't');
const NORTH = { zones: ['north'] };

let platform: Notifying;
let stores: Parameters<typeof acknowledgeByLink>[0];
/** The links of ana, who sees only the north, and of a topic that sees all zones. */
let linksTo: (target: LinkTarget) => { readonly ana: string; readonly topic: string };
before(async () => {
  platform = await openNotifying();
  const { database, keyRing } = platform.accounts;
  stores = { database, keyRing, redis: platform.stores.redis };
  const { id } = await platform.addPerson('ana', { role: 'viewer' });
  await database.query(`UPDATE accounts SET zones = '{north}' WHERE handle = 'ana'`);
  await platform.addMailChannel(1);
  await platform.addChannel({ kind: 'webhook', preset: 'ntfy', name: 'Phone', url: 'http://127.0.0.1:1/topic' });
  await platform.addRoute({
    id: ROUTE,
    acknowledge_by_link: true,
    to: { people: ['ana'] },
    channels: ['mail', 'phone'],
  });
  const [phone = assert.fail()] = await loadChannels(database, keyRing, ['phone']);
  linksTo = (target) => ({
    ana: createAcknowledgeToken(keyRing, formatLinkTarget(target), ROUTE, id, 'ana@example.org'),
    topic: createChannelToken(keyRing, formatLinkTarget(target), ROUTE, phone) ?? assert.fail(),
  });
});
after(() => platform[Symbol.asyncDispose]());

const press = (token: string) => acknowledgeByLink(stores, acknowledgeByLinkSchema.parse({ token }), null);

async function recordSummary(id: string, alertIds: readonly string[]): Promise<void> {
  await stores.database.query(
    `INSERT INTO deliveries (id, purpose, alert_id, route_id, channel_id, recipient, told_as, state)
     SELECT gen_random_uuid(), 'summary', unnest($1::uuid[]), $2, 'mail', 'channel', $3, 'delivered'`,
    [alertIds, ROUTE, id],
  );
}

/** An outage of these devices, each in the zone of its name's first word. */
async function openOutage(devices: readonly string[]) {
  await stores.database.query('INSERT INTO devices (id, registry_version) SELECT unnest($1::text[]), 1', [devices]);
  const beganMs = Date.now() - 60_000;
  const members = devices.map((device) => ({
    device,
    name: device,
    zones: device.split('-', 1),
    silentSinceMs: beganMs,
    allowedMs: 1000,
  }));
  const outage = { id: seededUuid(), cause: 'network' as const, subject: null, beganMs, members };
  await stores.redis.hset(redisKeys.outages, outage.id, JSON.stringify(outage));
  await inTransaction(stores.database, (client) => storeOutage(client, outage));
  return outage;
}

test('the link of one crossing shows and acknowledges its recurrence, between crossings and during later ones', async () => {
  const changes = { subject: 'store', ...NORTH };
  const cross = async () => {
    const raise = await platform.append('raised', changes);
    await platform.untilStored(await platform.append('cleared', changes));
    return raise;
  };
  await cross();
  await cross();
  const { ana, topic } = linksTo({ kind: 'alert', id: (await cross()).alert_id });
  await cross();
  const shown = valueOf(await showLinkedAlert(stores, ana));
  assert.deepEqual([shown.crossings, shown.acknowledged_by, shown.alert?.state], [4, null, 'cleared']);
  const done = { headline: 'Strong motion', acknowledged_by: 'ana' };
  assert.deepEqual(valueOf(await press(ana)), { ...done, crossings: 4, already: false });
  await platform.untilStored(await platform.append('raised', changes));
  assert.deepEqual(valueOf(await press(topic)), { ...done, crossings: 5, already: true });

  await platform.untilStored(await platform.append('updated', { ...changes, severity: 'Extreme' }));
  const outdated = await press(ana);
  assert.equal(outdated.ok || outdated.error.code, 'alert-over');
  await platform.append('cleared', changes);
});

test("a summary's link acknowledges its thousand open alerts in the recipient's zones, also if its history is late", async () => {
  const raise = async (subject: string, zone: string) =>
    (await platform.append('raised', { subject, zones: [zone] })).alert_id;
  const many = await Promise.all(Array.from({ length: 1000 }, (_, index) => raise(`dev-${index}`, 'north')));
  const [south, ended, taken] = [
    await raise('far', 'south'),
    await raise('ended', 'north'),
    await raise('taken', 'north'),
  ];
  await raise('unlisted', 'north');
  await platform.untilStored(await platform.append('cleared', { subject: 'ended' }));
  valueOf(await press(linksTo({ kind: 'alert', id: taken }).topic));

  const id = seededUuid();
  const { ana, topic } = linksTo({ kind: 'summary', id });
  const previewing = previewAcknowledgeLink(stores, ana);
  await recordSummary(id, [...many, south, ended, taken]);
  const group = { alerts: 1000, outages: 0, devices: 0 };
  assert.deepEqual(valueOf(await previewing), {
    headline: 'Strong motion',
    device: null,
    acknowledged_by: null,
    group,
  });
  assert.deepEqual(valueOf(await press(ana)), {
    headline: 'Strong motion',
    acknowledged_by: 'ana',
    already: false,
    group,
  });
  const others = (await listActiveAlerts(stores, ADMIN)).filter(({ acknowledged_by: by }) => by !== 'ana');
  assert.deepEqual(Object.fromEntries(others.map(({ subject, acknowledged_by: by }) => [subject, by])), {
    far: undefined,
    taken: 'Phone',
    unlisted: undefined,
  });
  assert.equal(valueOf(await press(ana)).already, true);
  assert.equal(valueOf(await press(topic)).group?.alerts, 1);
});

test("an outage's link acknowledges it for the recipient's zones, until it ends", async () => {
  const outage = await openOutage(['north-1', 'north-2', 'south-1']);
  const { ana, topic } = linksTo({ kind: 'outage', id: outage.id });
  assert.deepEqual(valueOf(await showLinkedAlert(stores, ana)).group, { alerts: 0, outages: 1, devices: 2 });
  assert.equal(valueOf(await press(ana)).already, false);
  assert.equal(valueOf(await press(ana)).already, true);
  assert.equal(valueOf(await findOutage(stores, NORTH, outage.id)).acknowledged?.by, 'ana');
  assert.equal(valueOf(await previewAcknowledgeLink(stores, topic)).acknowledged_by, null);

  await stores.redis.hset(redisKeys.outages, outage.id, JSON.stringify({ ...outage, endedMs: Date.now() }));
  const late = await press(topic);
  assert.equal(late.ok || late.error.code, 'alert-over');
  const hidden = await press(linksTo({ kind: 'outage', id: (await openOutage(['south-2'])).id }).ana);
  assert.equal(hidden.ok || hidden.error.code, 'not-found');
});

test("the link of one site's route leaves an outage unacknowledged in the other sites", async () => {
  await insertSite(stores.database, 'east', 'East');
  await platform.addRoute({ id: 'east', acknowledge_by_link: true, channels: ['phone'], zones: ['east'] });
  const outage = await openOutage(['east-1', 'west-1', 'west-2']);
  const [phone = assert.fail()] = await loadChannels(stores.database, stores.keyRing, ['phone']);
  const token = createChannelToken(stores.keyRing, formatLinkTarget({ kind: 'outage', id: outage.id }), 'east', phone);
  assert.equal(valueOf(await press(token ?? '')).group?.devices, 1);
  assert.equal(valueOf(await findOutage(stores, { ...ADMIN, zones: ['west'] }, outage.id)).acknowledged, null);
});

test("a summary's link acknowledges an outage, and not the alert that stands for it", async () => {
  const outage = await openOutage(['north-3', 'north-4']);
  const silent = await platform.append('raised', {
    ...NORTH,
    rule_kind: 'absence',
    subject: 'north-3',
    at_us: Date.now() * 1000,
  });
  await platform.untilStored(silent);
  const id = seededUuid();
  await recordSummary(id, [silent.alert_id]);
  assert.deepEqual(valueOf(await press(linksTo({ kind: 'summary', id }).ana)).group, {
    alerts: 0,
    outages: 1,
    devices: 2,
  });
  assert.equal(valueOf(await findOutage(stores, ADMIN, outage.id)).acknowledged?.by, 'ana');
  const active = await listActiveAlerts(stores, ADMIN);
  assert.equal(active.find(({ subject }) => subject === 'north-3')?.version, 1);
});

test('the link of a first message follows its incident through a handover and maintenance', async () => {
  const first = await platform.append('raised', { subject: 'fridge', rule: 'site-limit', ...NORTH });
  const { topic } = linksTo({ kind: 'alert', id: first.alert_id });
  const endMaintenance = await platform.handOverAndPause(first, 'own-limit');
  const paused = await press(topic);
  assert.equal(paused.ok || paused.error.code, 'alert-over');

  const third = await endMaintenance();
  await platform.untilStored(third);
  assert.equal(valueOf(await showLinkedAlert(stores, topic)).alert?.state, 'active');
  const byProgram = await acknowledgeAlert(stores, ADMIN, first.alert_id, {});
  assert.equal(byProgram.ok || byProgram.error.code, 'alert-over');
  assert.equal(valueOf(await press(linksTo({ kind: 'alert', id: third.follows ?? '' }).ana)).already, false);
  assert.deepEqual(valueOf(await press(topic)), { headline: 'Strong motion', acknowledged_by: 'ana', already: true });

  const own = { subject: 'fridge', rule: 'own-limit', ...NORTH };
  await platform.append('cleared', own);
  await platform.untilStored(await platform.append('raised', own));
  const unrelated = await press(topic);
  assert.equal(unrelated.ok || unrelated.error.code, 'alert-over');
});
