import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AccountUpdate } from '../../../contracts/operations/account.ts';
import type { Actor } from '../../../control/actor.ts';
import { changeAccount } from '../../../control/identity/accounts/change-account.ts';
import { changeChannel, removeChannel } from '../../../control/notifications/channels/change-channels.ts';
import { actAsPhoneOwner, addOwnPhone } from '../../../control/notifications/channels/own-phones.ts';
import { loadRoutingRows } from '../../../control/system/health/read-routing.ts';
import { newPhoneSchema } from '../../../contracts/operations/own-phone.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { saveSite } from '../../../control/fleet/zones/save-site.ts';
import { eventually } from '../../support/eventually.ts';
import { HookReceiver, jsonOf } from '../../support/hook-receiver.ts';
import { openNotifying } from '../../support/notifying.ts';

const ANA: Actor = { name: 'operator:ana', via: 'api', from: null, role: 'operator', zones: ['depot'] };

test('an operator’s phone gets the alerts of their current sites, and only while they are an operator', async () => {
  await using ntfy = await new HookReceiver().start();
  await using platform = await openNotifying();
  const { accounts, stores } = platform;
  for (const id of ['depot', 'shop']) valueOf(await saveSite(stores, ADMIN, { id, name: id }));
  await platform.addPerson('ana', { zones: ['depot'] });
  const phone = newPhoneSchema.parse({ app: 'ntfy', name: 'Ana’s phone', url: `${ntfy.url}/ana` });
  const id = valueOf(await addOwnPhone(accounts, ANA, phone));
  // Gets every alert, and so shows when the notifier has handled one.
  await platform.addChannel({ kind: 'webhook', id: 'all', name: 'All', url: `${ntfy.url}/all` });
  await platform.addRoute({ id: 'all', channels: ['all'] });
  await platform.startNotifier();

  let round = 0;
  /** Raises an alert at each site, and returns the sites whose alert reaches the phone. */
  const sitesReached = async (): Promise<string[]> => {
    await platform.untilDirectoryIsCurrent();
    round += 1;
    const reached: string[] = [];
    for (const site of ['depot', 'shop']) {
      const headline = `Leak ${round} at ${site}`;
      const about = { subject: `${site}-${round}`, zones: [site], headline, at_us: Date.now() * 1000 };
      const { alert_id: alert } = await platform.tell('raised', about);
      const channels = await eventually(async () => {
        const { rows } = await stores.database.query<{ channel_id: string; state: string }>(
          `SELECT channel_id, state FROM deliveries WHERE alert_id = $1 AND purpose = 'alert'`,
          [alert],
        );
        assert.ok(rows.length > 0 && rows.every(({ state }) => state === 'delivered'), JSON.stringify(rows));
        return rows.map((row) => row.channel_id);
      });
      const messages = ntfy.posts.map(jsonOf).filter(({ topic }) => topic === 'ana');
      const hasArrived = messages.some((message) => JSON.stringify(message).includes(headline));
      assert.equal(hasArrived, channels.includes(id));
      if (hasArrived) reached.push(site);
      // The first round's alerts stay active. More would add up to a storm once the phone is on again.
      if (round > 1) await platform.tell('cancelled', about);
    }
    return reached;
  };
  const routesOfHealth = async () => (await loadRoutingRows(stores.database)).routes.map((route) => route.id);
  const changeAna = async (change: AccountUpdate) => valueOf(await changeAccount(accounts, ADMIN, 'ana', change));

  assert.deepEqual(await sitesReached(), ['depot']);
  const planned = `SELECT id FROM deliveries WHERE channel_id = $1 AND purpose = 'reminder' AND state = 'waiting'`;
  const reminder = await eventually(
    async () => (await stores.database.query<{ id: string }>(planned, [id])).rows[0] ?? assert.fail(),
  );
  await changeAna({ zones: ['shop'] });
  await platform.untilDirectoryIsCurrent();
  // The depot's alert is still active, but the reminder that was planned for it must not reach her now.
  await stores.database.query(`UPDATE deliveries SET due_at = now() WHERE id = $1`, [reminder.id]);
  await eventually(async () =>
    assert.deepEqual((await stores.database.query('SELECT state FROM deliveries WHERE id = $1', [reminder.id])).rows, [
      { state: 'skipped' },
    ]),
  );
  assert.deepEqual(await sitesReached(), ['shop']);
  for (const loss of [{ disabled: true }, { role: 'viewer' }, { zones: [] }] as const) {
    await changeAna(loss as AccountUpdate);
    assert.deepEqual(await sitesReached(), [], JSON.stringify(loss));
    assert.equal((await changeChannel(accounts, ADMIN, id, { disabled: false })).ok, false);
    assert.deepEqual(await routesOfHealth(), ['all'], 'a phone that is off on purpose is no problem');
    await changeAna({ disabled: false, role: 'operator', zones: null });
  }
  assert.deepEqual(await sitesReached(), ['depot', 'shop']);
  assert.equal((await changeChannel(accounts, ADMIN, id, { zones: ['depot'] })).ok, false);

  // A phone that its owner has turned off, perhaps because it was lost, stays off when the account returns.
  const owner = valueOf(await actAsPhoneOwner(accounts, { ...ANA, zones: null }, id));
  valueOf(await changeChannel(accounts, owner, id, { disabled: true }));
  await changeAna({ disabled: true });
  await changeAna({ disabled: false });
  assert.deepEqual(await sitesReached(), []);
  assert.equal((await actAsPhoneOwner(accounts, { ...ANA, name: 'operator:ben' }, id)).ok, false);

  valueOf(await removeChannel(accounts, ADMIN, id));
  assert.deepEqual((await stores.database.query('SELECT id FROM routes')).rows, [{ id: 'all' }]);
});

test('an operator’s phone is a topic, and no other path of a server', () => {
  const accepts = (url: string) => newPhoneSchema.safeParse({ app: 'ntfy', name: 'Phone', url }).success;
  assert.ok(accepts('https://ana:secret@ntfy.example.org:8443/telltale-abcd'));
  for (const path of ['', '/relay/0', '/cm?cmnd=Power', '/..%2frpc', String.raw`\relay/0`])
    assert.equal(accepts(`http://relay.example.org${path}`), false, path);
});
