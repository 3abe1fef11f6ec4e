import type { AccountChange } from '../../../contracts/operations/account.ts';
import { accept } from '../../../core/result.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { compareMembers } from '../../security/audit/audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { withdrawExcessInvitations } from '../invitations/change-invitations.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';
import { removeSecondFactor } from '../second-factor/change-second-factor.ts';
import { removeIdentities } from '../sso/stored-identity.ts';
import { refuseUnknownZones, refuseWithoutAdmin, rightsOf } from './change-accounts.ts';
import { refuseWider } from './refuse-wider.ts';
import {
  findAccountBy,
  findAccountInScope,
  noSuchAccount,
  subjectOfAccount,
  type AccountStores,
  type KnownAccount,
} from './stored-account.ts';
import { writeEmail } from './write-email.ts';

/** What people change of their own accounts; all else is for admins. */
const OWN_MEMBERS: readonly string[] = ['name', 'language'] satisfies (keyof AccountChange)[];

/**
 * Changes an account; what is undefined stays. Whoever loses rights by it loses them within seconds, and all sessions when the
 * account is disabled.
 *
 * @param seen the version that the actor has seen; undefined: whatever it is
 */
export async function changeAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
  change: AccountChange,
  seen?: number,
): Promise<Outcome<KnownAccount>> {
  const isOwn = actor.name === `operator:${handle}`;
  const onlyOwnMembers = Object.entries(change).every(
    ([name, value]) => value === undefined || OWN_MEMBERS.includes(name),
  );
  return await changeWithAudit(database, actor, isOwn && onlyOwnMembers ? 'viewer' : 'admin', async (client) => {
    await client.query('SELECT FROM accounts ORDER BY id FOR UPDATE');
    const before = await findAccountInScope(client, keyRing, actor, handle);
    if (before === undefined) return noSuchAccount(handle);
    if (seen !== undefined && seen !== before.version) {
      const detail = `${handle} was changed by somebody else: version ${seen} was seen, and it is ${before.version}`;
      return rejectWith('version-mismatch', detail);
    }
    const { zones: wanted = [] } = change;
    const wider = refuseWider(actor, wanted);
    if (wider !== undefined) return { ok: false, error: wider };
    const zones = await refuseUnknownZones(client, change.zones);
    if (!zones.ok) return zones;
    const { name, email, language, has_second_factor: hasFactor } = before;
    const facts = {
      name,
      email,
      language,
      pending_email: before.pending_email,
      second_factor: hasFactor,
      sso: before.has_sso,
      ...rightsOf(before),
    };
    const after = { ...facts, ...withoutUndefined(change), ...(change.email !== undefined && { pending_email: null }) };
    const compared = compareMembers(facts, after);
    if (compared === undefined) return accept({ result: before, facts: [] });
    if (change.email !== undefined) {
      const written = await writeEmail(client, keyRing, before, change.email);
      if (!written.ok) return written;
    }
    await client.query(
      'UPDATE accounts SET name = $2, role = $3, zones = $4, disabled = $5, language = $6, version = version + 1 WHERE id = $1',
      [before.id, after.name, after.role, after.zones, after.disabled, after.language],
    );
    if (before.has_sso && !after.sso) await removeIdentities(client, before.id);
    if (hasFactor && !after.second_factor) await removeSecondFactor(client, before.id);
    const admin = hasRole(before, 'admin') ? await refuseWithoutAdmin(client) : accept(undefined);
    if (!admin.ok) return admin;
    if (after.disabled && !before.disabled) {
      await client.query(
        `UPDATE sessions SET ended_at = now(), ended_why = 'disabled' WHERE account_id = $1 AND ended_at IS NULL`,
        [before.id],
      );
    }
    const result = await findAccountBy(client, keyRing, 'id', before.id);
    if (result === undefined) throw new Error('an account that was changed is there');
    const areRightsChanged = compareMembers(rightsOf(before), rightsOf(result)) !== undefined;
    const withdrawn =
      areRightsChanged && hasRole(before, 'admin') ? await withdrawExcessInvitations(client, before.id) : [];
    return accept({
      result,
      facts: [{ action: 'account.change', subject: subjectOfAccount(handle), ...compared }, ...withdrawn],
    });
  });
}

function withoutUndefined(change: AccountChange): Partial<AccountChange> {
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
}
