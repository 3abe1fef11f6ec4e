import { randomUUID } from 'node:crypto';
import type { NewAccount } from '../../../contracts/operations/account.ts';
import { accept } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { checkZonesExist, checkZonesGrantable } from './account-permissions.ts';
import {
  findAccountBy,
  sealEmail,
  subjectOfAccount,
  type AccountStores,
  type AccountRecord,
} from './stored-account.ts';

/** Creates an account without a password. Its first sign-in uses a link; see create-sign-in-link.ts. */
export async function addAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  { handle, name = handle, email, role, zones }: NewAccount,
): Promise<Outcome<AccountRecord>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const outOfScope = checkZonesGrantable(actor, zones);
    if (outOfScope !== undefined) return { ok: false, error: outOfScope };
    const known = await checkZonesExist(client, zones);
    if (!known.ok) return known;
    const id = randomUUID();
    const { sealed, hash } = sealEmail(keyRing, id, email);
    const { rowCount } = await client.query(
      `INSERT INTO accounts (id, handle, name, email_sealed, email_hash, role, zones) VALUES ($1, $2, $3, $4, $5, $6, $7)
       ON CONFLICT DO NOTHING`,
      [id, handle, name, sealed, hash, role, zones],
    );
    if (rowCount === 0)
      return rejectWith(
        'account-exists',
        `an account with the username ${handle} or this email address already exists`,
      );
    const result = await findAccountBy(client, keyRing, 'id', id);
    if (result === undefined) throw new Error('the inserted account is missing');
    const after = { name, email, role, zones };
    return accept({
      result,
      audit: [{ action: 'account.add', subject: subjectOfAccount(handle), before: null, after }],
    });
  });
}
