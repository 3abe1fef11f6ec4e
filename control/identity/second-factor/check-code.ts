import type { PoolClient } from 'pg';
import { verifyTotpCode } from '../../../core/access/totp.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';

const TOTP_CODE = /^\d{6}$/;

/** Encryption context of an account's TOTP secret. */
export const totpSealContext = (column: 'totp_sealed' | 'totp_next_sealed', account: string) =>
  ({ table: 'accounts', column, row: account }) as const;

export const hashRecoveryCode = (keyRing: KeyRing, account: string, code: string): Buffer =>
  keyRing.hash('recovery-code', `${account} ${code.toLowerCase().replaceAll(/[^a-z0-9]/g, '')}`);

/**
 * Verifies and consumes a TOTP or recovery code in the caller's transaction. Locks the account, so that a code cannot
 * be used twice.
 */
export async function verifyTwoFactorCode(
  client: PoolClient,
  keyRing: KeyRing,
  account: string,
  code: string,
  nowMs: number,
): Promise<Outcome<undefined>> {
  const { rows } = await client.query<{ sealed: string | null; step: string | null }>(
    'SELECT totp_sealed AS sealed, totp_step::text AS step FROM accounts WHERE id = $1 AND NOT disabled FOR UPDATE',
    [account],
  );
  const [factor] = rows;
  if (factor === undefined || factor.sealed === null) return rejectTwoFactorCode(nowMs);
  const typed = code.replaceAll(/\s/g, '');
  if (!TOTP_CODE.test(typed)) {
    const { rowCount } = await client.query('DELETE FROM recovery_codes WHERE account_id = $1 AND code_hash = $2', [
      account,
      hashRecoveryCode(keyRing, account, typed),
    ]);
    return rowCount === 0 ? rejectTwoFactorCode(nowMs) : { ok: true, value: undefined };
  }
  const secret = Buffer.from(keyRing.open(factor.sealed, totpSealContext('totp_sealed', account)), 'base64url');
  const step = verifyTotpCode(secret, typed, { nowMs, usedStep: factor.step === null ? null : Number(factor.step) });
  if (step === undefined) return rejectTwoFactorCode(nowMs);
  await client.query('UPDATE accounts SET totp_step = $2 WHERE id = $1', [account, step]);
  return { ok: true, value: undefined };
}

/** The message includes the server time, so that users can spot a wrong clock on their phone. */
export const rejectTwoFactorCode = (nowMs: number): Outcome<never> =>
  errorOutcome(
    'code-wrong',
    `this code is wrong, or was used: wait for the next one. It is ${new Date(nowMs).toISOString()} here; is the clock of your phone right?`,
  );
