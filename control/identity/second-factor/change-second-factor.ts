import { randomBytes } from 'node:crypto';
import type { PoolClient } from 'pg';
import { verifyTotpCode, otpauthUri, toBase32 } from '../../../core/access/totp.ts';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import {
  findAccountBy,
  accountNotFound,
  accountAuditSubject,
  type AccountStores,
  type AccountRecord,
} from '../accounts/stored-account.ts';
import type { Actor } from '../../actor.ts';
import { changeWithAudit, type AuditedChange } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import { findRecentSignInMethod, rejectStaleSession } from '../sessions/reauthentication-input.ts';
import { verifyTwoFactorCode, hashRecoveryCode, totpSealContext, rejectTwoFactorCode } from './check-code.ts';

const SECRET_BYTES = 20;
const RECOVERY_CODE_COUNT = 10;
const ISSUER = 'Telltale';

export interface TotpSetup {
  /** Base32 secret for manual entry, if the QR code of `uri` cannot be scanned. */
  readonly secret: string;
  readonly uri: string;
}

/** Generates a TOTP secret for the actor. It becomes active once `enableSecondFactor` verifies a code. */
export async function beginTwoFactorSetup(
  stores: AccountStores,
  actor: Actor,
  session?: string,
): Promise<Outcome<TotpSetup>> {
  const secret = randomBytes(SECRET_BYTES);
  return await changeOwn(stores, actor, 'begin', async (client, { id, handle, has_second_factor: isReplacing }) => {
    // Replacing an authenticator requires a recent sign-in, which has verified the old one.
    if (isReplacing && (await findRecentSignInMethod(client, session)) === undefined) return rejectStaleSession();
    const sealed = stores.keyRing.seal(secret.toString('base64url'), totpSealContext('totp_next_sealed', id));
    await client.query('UPDATE accounts SET totp_next_sealed = $2 WHERE id = $1', [id, sealed]);
    return successResult({ secret: toBase32(secret), uri: otpauthUri(secret, { issuer: ISSUER, account: handle }) });
  });
}

/**
 * Verifies the first TOTP code and enables two-factor authentication. Returns the recovery codes, which are shown only
 * once.
 */
export async function enableSecondFactor(
  stores: AccountStores,
  actor: Actor,
  code: string,
  nowMs: number,
): Promise<Outcome<readonly string[]>> {
  const { keyRing } = stores;
  return await changeOwn(stores, actor, 'enable', async (client, { id }) => {
    const { rows } = await client.query<{ sealed: string | null }>(
      'SELECT totp_next_sealed AS sealed FROM accounts WHERE id = $1 FOR UPDATE',
      [id],
    );
    const sealed = rows[0]?.sealed ?? null;
    if (sealed === null) return rejectTwoFactorCode(nowMs);
    const text = keyRing.open(sealed, totpSealContext('totp_next_sealed', id));
    const step = verifyTotpCode(Buffer.from(text, 'base64url'), code.replaceAll(/\s/g, ''), { nowMs, usedStep: null });
    if (step === undefined) return rejectTwoFactorCode(nowMs);
    await client.query(
      'UPDATE accounts SET totp_sealed = $2, totp_next_sealed = NULL, totp_step = $3, version = version + 1 WHERE id = $1',
      [id, keyRing.seal(text, totpSealContext('totp_sealed', id)), step],
    );
    return successResult(await replaceRecoveryCodes(client, keyRing, id));
  });
}

export async function renewRecoveryCodes(
  stores: AccountStores,
  actor: Actor,
  code: string,
  nowMs: number,
): Promise<Outcome<readonly string[]>> {
  const { keyRing } = stores;
  return await changeOwn(stores, actor, 'renew', async (client, { id }) => {
    const checked = await verifyTwoFactorCode(client, keyRing, id, code, nowMs);
    return checked.ok ? successResult(await replaceRecoveryCodes(client, keyRing, id)) : checked;
  });
}

export async function disableSecondFactor(
  stores: AccountStores,
  actor: Actor,
  code: string,
  nowMs: number,
): Promise<Outcome<undefined>> {
  return await changeOwn(stores, actor, 'disable', async (client, { id }) => {
    const checked = await verifyTwoFactorCode(client, stores.keyRing, id, code, nowMs);
    if (!checked.ok) return checked;
    await removeSecondFactor(client, id);
    return successResult(undefined);
  });
}

export async function removeSecondFactor(client: PoolClient, account: string): Promise<void> {
  await client.query('DELETE FROM recovery_codes WHERE account_id = $1', [account]);
  await client.query(
    'UPDATE accounts SET totp_sealed = NULL, totp_next_sealed = NULL, version = version + 1 WHERE id = $1',
    [account],
  );
}

type OwnChange = 'begin' | 'enable' | 'renew' | 'disable';

async function changeOwn<T>(
  { database, keyRing }: AccountStores,
  actor: Actor,
  what: OwnChange,
  change: (client: PoolClient, account: AccountRecord) => Promise<Outcome<T>>,
): Promise<Outcome<T>> {
  const handle = actor.name.replace(/^operator:/, '');
  return await changeWithAudit(database, actor, 'viewer', async (client): Promise<Outcome<AuditedChange<T>>> => {
    const account = await findAccountBy(client, keyRing, 'handle', handle);
    if (account === undefined) return accountNotFound(handle);
    const changed = await change(client, account);
    if (!changed.ok) return changed;
    const subject = accountAuditSubject(handle);
    const event = { action: 'account.second-factor', subject, before: null, after: { what } } as const;
    return successResult({ result: changed.value, audit: [event] });
  });
}

async function replaceRecoveryCodes(client: PoolClient, keyRing: KeyRing, account: string): Promise<readonly string[]> {
  const codes = Array.from({ length: RECOVERY_CODE_COUNT }, () => {
    const text = toBase32(randomBytes(10)).toLowerCase().slice(0, 12);
    return `${text.slice(0, 4)}-${text.slice(4, 8)}-${text.slice(8)}`;
  });
  await client.query('DELETE FROM recovery_codes WHERE account_id = $1', [account]);
  await client.query('INSERT INTO recovery_codes (account_id, code_hash) SELECT $1, unnest($2::bytea[])', [
    account,
    codes.map((code) => hashRecoveryCode(keyRing, account, code)),
  ]);
  return codes;
}
