import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  sendInvitationEmail,
  queueAccountEmail,
  sendPasswordResetEmail,
} from '../../../control/identity/accounts/account-email.ts';
import { signInByLink } from '../../../control/identity/sessions/sign-in.ts';
import { PasswordHasher } from '../../../platform/crypto/password-hashes.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { ADMIN, valueOf } from '../../../testbed/registry/control.ts';
import { eventually } from '../../support/eventually.ts';
import { MailServer } from '../../../testbed/stack/mail-server.ts';
import { partOf } from '../../support/mail-parts.ts';
import { openNotifying } from '../../support/notifying.ts';

test('whoever is invited, or has forgotten the password, signs in by a link that nobody else has', async () => {
  await using platform = await openNotifying();
  await using server = await new MailServer().start();
  await platform.addPerson('marta');
  await platform.addMailChannel(server.port);
  await platform.startNotifier();
  const people = { ...platform.accounts, passwords: new PasswordHasher() };
  const nextCode = async (): Promise<string> => {
    const mail = await eventually(() => {
      const newest = server.mails.shift();
      assert.ok(newest, 'no mail has come');
      return newest;
    });
    assert.deepEqual(mail.recipients, ['marta@example.org']);
    const [, code] = /https:\/\/alerts\.example\.org\/#welcome=([\w-]+)/.exec(partOf(mail, 'text/plain')) ?? [];
    assert.ok(code);
    return code;
  };
  const source = { client: 'script', address: null } as const;

  valueOf(await sendInvitationEmail(platform.accounts, ADMIN, 'marta'));
  valueOf(await signInByLink(people, await nextCode(), source));

  await sendPasswordResetEmail(platform.accounts, 'nobody@example.org');
  await sendPasswordResetEmail(platform.accounts, 'marta@example.org');
  await sendPasswordResetEmail(platform.accounts, 'marta@example.org');
  valueOf(await signInByLink(people, await nextCode(), source));
  assert.equal(server.mails.length, 0, 'one mail for whoever asks twice');

  await inTransaction(platform.stores.database, async (client) => {
    const account = await client.query<{ id: string }>(`SELECT id FROM accounts WHERE handle = 'marta'`);
    await queueAccountEmail(client, account.rows[0]?.id ?? '', { mail: 'new-country', country: 'GT' });
  });
  await eventually(() => {
    const [mail] = server.mails;
    assert.ok(mail, 'no mail has come');
    assert.match(partOf(mail, 'text/plain'), /used from Guatemala/);
  });
  valueOf(await signInByLink(people, await nextCode(), source));
  const { rows } = await platform.stores.database.query<{ text: string }>('SELECT d::text AS text FROM deliveries d');
  assert.equal(rows.length, 3);
  assert.ok(rows.every(({ text }) => !text.includes('welcome')));
});
