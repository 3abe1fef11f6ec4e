import type { AccountUpdate } from '../../../contracts/operations/account.ts';
import { successResult } from '../../../core/result.ts';
import { hasRole, type Actor } from '../../actor.ts';
import { diffFields } from '../../security/audit/audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { revokeOverprivilegedInvitations } from '../invitations/invitations.ts';
import { followOwner } from '../../notifications/channels/own-phones.ts';
import {
  followRoutes,
  isUnreviewed,
  loadZonesOfRoutesNaming,
  saveFollowsRoutes,
} from '../../notifications/routes/route-accounts.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { removeSecondFactor } from '../second-factor/change-second-factor.ts';
import { unlinkSsoIdentities } from '../sso/stored-identity.ts';
import {
  checkMayFollowRoutes,
  checkZonesExist,
  checkGlobalAdminRemains,
  permissionsOf,
  checkZonesGrantable,
} from './account-permissions.ts';
import {
  findAccountBy,
  findAccountInScope,
  accountNotFound,
  accountAuditSubject,
  type AccountStores,
  type AccountRecord,
} from './stored-account.ts';
import { saveVerifiedEmailAddress } from './write-email.ts';

/** Fields that users may change on their own account. All others require an admin. */
const SELF_SERVICE_FIELDS: readonly string[] = ['name', 'language'] satisfies (keyof AccountUpdate)[];

/**
 * Updates an account; undefined fields stay unchanged. Reduced permissions apply within seconds, and disabling ends all
 * sessions.
 * @param expectedVersion undefined skips the version check
 */
export async function changeAccount(
  { database, keyRing }: AccountStores,
  actor: Actor,
  handle: string,
  change: AccountUpdate,
  expectedVersion?: number,
): Promise<Outcome<AccountRecord>> {
  const isOwn = actor.name === `operator:${handle}`;
  const isSelfService = Object.entries(change).every(
    ([name, value]) => value === undefined || SELF_SERVICE_FIELDS.includes(name),
  );
  return await changeWithAudit(database, actor, isOwn && isSelfService ? 'viewer' : 'admin', async (client) => {
    await client.query('SELECT FROM accounts ORDER BY id FOR UPDATE');
    const before = await findAccountInScope(client, keyRing, actor, handle);
    if (before === undefined) return accountNotFound(handle);
    if (expectedVersion !== undefined && expectedVersion !== before.version) {
      const detail = `${handle} was changed by someone else: expected version ${expectedVersion}, found ${before.version}`;
      return errorOutcome('version-mismatch', detail);
    }
    const { zones: wanted = [] } = change;
    const granted = change.follows_routes === true ? await loadZonesOfRoutesNaming(client, handle) : wanted;
    const outOfScope = checkZonesGrantable(actor, granted);
    if (outOfScope !== undefined) return { ok: false, error: outOfScope };
    const zones = await checkZonesExist(client, change.zones);
    if (!zones.ok) return zones;
    const { role = before.role, follows_routes: wantsToFollow } = change;
    const allowed = wantsToFollow === true ? checkMayFollowRoutes(role, change.zones !== undefined) : undefined;
    if (allowed?.ok === false) return allowed;
    // An admin who chooses zones, even the present ones, or who promotes the account, takes over from its routes.
    const isTakenOver = change.zones !== undefined || (before.follows_routes && role !== 'viewer');
    const follows = wantsToFollow ?? (isTakenOver ? false : undefined);
    const { name, email, language, has_second_factor: hasFactor } = before;
    const current = {
      name,
      email,
      language,
      pending_email: before.pending_email,
      second_factor: hasFactor,
      sso: before.has_sso,
      // Null, so that confirming an account's zones counts as a change.
      follows_routes: (await isUnreviewed(client, before.id)) ? null : before.follows_routes,
      ...permissionsOf(before),
    };
    const after = {
      ...current,
      ...withoutUndefined(change),
      ...(change.email !== undefined && { pending_email: null }),
      ...(follows !== undefined && { follows_routes: follows }),
    };
    const compared = diffFields(current, after);
    // Asking again to follow the routes drops the sites that their devices have left.
    if (compared === undefined && follows !== true) return successResult({ result: before, audit: [] });
    if (change.email !== undefined) {
      const written = await saveVerifiedEmailAddress(client, keyRing, before, change.email);
      if (!written.ok) return written;
    }
    await client.query(
      'UPDATE accounts SET name = $2, role = $3, zones = $4, disabled = $5, language = $6, version = version + 1 WHERE id = $1',
      [before.id, after.name, after.role, after.zones, after.disabled, after.language],
    );
    if (follows !== undefined) await saveFollowsRoutes(client, before.id, follows);
    const followed = follows === true ? await followRoutes(client, actor, [handle]) : [];
    if (before.has_sso && !after.sso) await unlinkSsoIdentities(client, before.id);
    if (hasFactor && !after.second_factor) await removeSecondFactor(client, before.id);
    const admin = hasRole(before, 'admin') ? await checkGlobalAdminRemains(client) : successResult(undefined);
    if (!admin.ok) return admin;
    if (after.disabled && !before.disabled) {
      await client.query(
        `UPDATE sessions SET ended_at = now(), ended_why = 'disabled' WHERE account_id = $1 AND ended_at IS NULL`,
        [before.id],
      );
    }
    const result = await findAccountBy(client, keyRing, 'id', before.id);
    if (result === undefined) throw new Error('the updated account is missing');
    const areRightsChanged = diffFields(permissionsOf(before), permissionsOf(result)) !== undefined;
    const withdrawn =
      areRightsChanged && hasRole(before, 'admin') ? await revokeOverprivilegedInvitations(client, before.id) : [];
    const phones = areRightsChanged ? await followOwner(client, { handle, ...permissionsOf(result) }) : [];
    const changed = compared
      ? [{ action: 'account.change', subject: accountAuditSubject(handle), ...compared } as const]
      : [];
    return successResult({ result, audit: [...changed, ...followed, ...withdrawn, ...phones] });
  });
}

function withoutUndefined(change: AccountUpdate): Partial<AccountUpdate> {
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined));
}
