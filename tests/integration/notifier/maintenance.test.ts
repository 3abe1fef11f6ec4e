import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { acknowledgeAlert, cancelAlert, listActiveAlerts } from '../../../control/alerting/alerts/operate-alerts.ts';
import { changeDevices } from '../../../control/fleet/devices/change-devices.ts';
import { listExcursions } from '../../../control/fleet/records/list-excursions.ts';
import { storePastAlerts } from '../../../services/worker/alerts/store-past-alerts.ts';
import { numberReading } from '../../../testbed/readings/packs.ts';
import { thresholdRule } from '../../../testbed/registry/threshold-rule.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver } from '../../support/hook-receiver.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { headerOf, partOf } from '../../support/mail-parts.ts';
import { openNotifying } from '../../support/notifying.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { deviceRegistration } from '../../../testbed/registry/registrations.ts';
import { Registry } from '../../../testbed/registry/registry.ts';

const FRIDGES = ['warm', 'repaired', 'worse', 'unheeded', 'false'];
const RULE = thresholdRule({
  id: 'fridge',
  headline: 'Too warm',
  status: 'Actual',
  severity: 'Moderate',
  scope: { metrics: ['temperature'] },
  limit: 8,
  clear_limit: 7,
  levels: [{ severity: 'Severe', limit: 15, clear_limit: 14 }],
});

test('an acknowledgement lasts through maintenance, a recovery gets its all-clear, and webhooks opt in', async () => {
  await using world = await openNotifying();
  await using mail = await new MailServer().start();
  await using plain = await new HookReceiver().start();
  await using following = await new HookReceiver().start();
  const { stores } = world;
  const region = await ObservedRegion.open(stores, [RULE]);
  await new Registry(stores.database).registerDevices(FRIDGES.map((id) => deviceRegistration(id, { name: id })));
  await region.project();
  await world.addPerson('ana');
  await world.addMailChannel(mail.port, { id: 'mail' });
  await world.addChannel({ id: 'plain', kind: 'webhook', name: 'Plain', url: plain.url });
  await world.addChannel({ id: 'new', kind: 'webhook', name: 'New', url: following.url, follows_maintenance: true });
  await world.addRoute({ id: 'all', to: { people: ['ana'] }, channels: ['mail'], storm: { after: 100, within_s: 60 } });
  await world.addRoute({ id: 'programs', channels: ['plain', 'new'], every_channel: true });
  await world.startNotifier();
  await world.untilDirectoryIsCurrent();

  const send = (value: number, ...devices: string[]) =>
    region.send(
      ...devices.map((device) => ({
        device,
        readings: [numberReading('temperature', Date.now() * 1000, value, 'Cel')],
      })),
    );
  const mailsOf = (device: string) =>
    mail.mails.filter((each) => headerOf(each, 'subject').split(/[:,] /).includes(device));
  const subjectsOf = (device: string) => mailsOf(device).map((each) => headerOf(each, 'subject').split(':')[0]);
  const eventsOf = ({ posts }: HookReceiver, device: string): string[] =>
    posts
      .map(({ body }) => JSON.parse(body.toString()) as { type: string; data: { alert: Alert } })
      .filter(({ data }) => data.alert.device?.id === device)
      .map(({ type, data: { alert } }) =>
        [type.slice('alert.'.length), alert.acknowledged && 'acknowledged', alert.continues && 'continued']
          .filter(Boolean)
          .join(' '),
      );
  const untilSent = (mails: number, posts: number) =>
    eventually(() => assert.deepEqual([mail.mails.length, plain.posts.length], [mails, posts]));

  await send(12, ...FRIDGES);
  await untilSent(5, 5);
  for (const { alert_id: id, subject } of await listActiveAlerts(stores, ADMIN)) {
    if (subject === 'false') valueOf(await cancelAlert(stores, ADMIN, id, {}));
    else if (subject !== 'unheeded') valueOf(await acknowledgeAlert(stores, ADMIN, id, { note: 'known' }));
  }
  await untilSent(6, 9);
  const endsAt = new Date(Date.now() + 3_600_000).toISOString();
  valueOf(await changeDevices(stores, ADMIN, FRIDGES, { action: 'start-maintenance', ends_at: endsAt }));
  await region.project();
  await send(12, ...FRIDGES);
  await untilSent(10, 13);

  await send(4, 'false', 'repaired');
  await send(20, 'worse');
  await untilSent(11, 13);
  valueOf(await changeDevices(stores, ADMIN, FRIDGES, { action: 'end-maintenance' }));
  await region.project();
  await send(12, 'warm', 'unheeded');
  await send(20, 'worse');
  await untilSent(13, 16);
  const active = await listActiveAlerts(stores, ADMIN);
  assert.deepEqual(Object.fromEntries(active.map(({ subject, acknowledged_by: by }) => [subject, by])), {
    warm: 'ana',
    worse: undefined,
    unheeded: undefined,
  });
  await send(4, 'warm');
  await untilSent(14, 17);

  assert.deepEqual(Object.fromEntries(FRIDGES.map((device) => [device, subjectsOf(device)])), {
    warm: ['warm', 'Paused for maintenance', 'Resolved'],
    repaired: ['repaired', 'Paused for maintenance', 'Resolved'],
    worse: ['worse', 'Paused for maintenance', 'worse'],
    unheeded: ['unheeded', 'Paused for maintenance', 'unheeded'],
    false: ['false', 'False alarm'],
  });
  assert.match(partOf(mailsOf('repaired')[2]!, 'text/plain'), /^Resolved: .+back to 4 °C/);
  const before = ['raised', 'updated acknowledged', 'cancelled acknowledged'];
  assert.deepEqual(eventsOf(plain, 'warm'), [...before, 'raised', 'cleared']);
  assert.deepEqual(eventsOf(plain, 'repaired'), before);
  const [raised, cleared] = ['raised acknowledged continued', 'cleared acknowledged continued'];
  await eventually(() => assert.deepEqual(eventsOf(following, 'warm'), [...before, raised, cleared]));
  assert.deepEqual(eventsOf(following, 'repaired'), [...before, cleared]);

  // The report has one excursion for each.
  await storePastAlerts(stores.redis, new AlertStore(stores.database), stores.log);
  for (const device of ['warm', 'repaired']) {
    await eventually(async () => {
      const listed = valueOf(await listExcursions(stores.database, ADMIN, device, { fromMs: 0, toMs: Date.now() }));
      assert.deepEqual(
        listed.map(({ state, past, peak, actions }) => [state, past, peak?.value, actions.map(({ text }) => text)]),
        [['cleared', undefined, 12, ['known']]],
      );
    });
  }
});
