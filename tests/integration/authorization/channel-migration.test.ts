import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkUnconfirmedChannels } from '../../../cli/system/doctor/health-check.ts';
import { newChannelSchema } from '../../../contracts/operations/channels.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import { sendInvitationEmail } from '../../../control/identity/accounts/account-email.ts';
import { addChannel, changeChannel } from '../../../control/notifications/channels/change-channels.ts';
import { migrationsDirectory } from '../../../platform/postgres/migration-files.ts';
import { actorWith, ADMIN, refusalOf, valueOf } from '../../../testbed/registry/control.ts';
import { openNotifying } from '../../support/notifying.ts';
import { ObservedRegion } from '../../support/observed-region.ts';
import { mailServerAt } from './two-zones.ts';

test('the migration finds channels whose destination a zone admin set', async () => {
  await using notifying = await openNotifying();
  const { accounts: stores } = notifying;
  const { database } = stores;
  await ObservedRegion.open(notifying.stores);
  await notifying.addPerson('bo', { role: 'admin', zones: ['north'] });
  // Release 0.2.0 ignored the zones of whoever changed a channel.
  const zoneAdmin = actorWith({ role: 'admin', zones: null });
  const hook = { kind: 'webhook', url: 'https://siren.example.org' };
  for (const [actor, name, channel] of [
    [zoneAdmin, 'created-mail', mailServerAt(25)],
    [zoneAdmin, 'own-hook', hook],
    [zoneAdmin, 'widely-used-hook', hook],
    [ADMIN, 'renamed-hook', hook],
    [ADMIN, 'repointed-hook', hook],
    [ADMIN, 'repointed-mail', mailServerAt(25)],
  ] as const)
    valueOf(await addChannel(stores, actor, newChannelSchema.parse({ name, ...channel })));
  valueOf(await changeChannel(stores, zoneAdmin, 'renamed-hook', { name: 'Siren' }));
  valueOf(await changeChannel(stores, zoneAdmin, 'repointed-hook', { url: 'https://other.example.org' }));
  valueOf(await changeChannel(stores, zoneAdmin, 'repointed-mail', { port: 26 }));
  await notifying.addRoute({ id: 'north', zones: ['north'], channels: ['own-hook'] });
  await notifying.addRoute({ id: 'all', channels: ['widely-used-hook'] });
  valueOf(await sendInvitationEmail(stores, ADMIN, 'bo'));
  valueOf(await createSignInLink(stores, ADMIN, 'bo'));

  const [up, down] = readFileSync(join(migrationsDirectory(), '0043_channel_zones.sql'), 'utf8').split(
    '-- Down Migration',
  );
  await database.query(`${down}${up}`);

  const { rows } = await database.query({
    text: 'SELECT id, zones, needs_review FROM channels ORDER BY id',
    rowMode: 'array',
  });
  assert.deepEqual(rows, [
    ['created-mail', null, true],
    ['own-hook', ['north'], false],
    ['renamed-hook', null, false],
    ['repointed-hook', null, true],
    ['repointed-mail', null, true],
    ['widely-used-hook', null, true],
  ]);
  assert.equal((await database.query('SELECT FROM sign_in_links')).rowCount, 0);
  assert.equal((await checkUnconfirmedChannels(database)).filter(({ level }) => level === 'warning').length, 4);
  assert.equal(refusalOf(await sendInvitationEmail(stores, ADMIN, 'bo')).code, 'no-mail');
  valueOf(await changeChannel(stores, ADMIN, 'repointed-mail', { port: 25, zones: null }));
  valueOf(await sendInvitationEmail(stores, ADMIN, 'bo'));
});
