import type { PoolClient } from 'pg';
import { findTotpStep } from '../../../core/access/totp.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { rejectWith, type Outcome } from '../../outcome.ts';

const ONE_TIME = /^\d{6}$/;

/** Where the secret of somebody's one-time codes is kept. */
export const placeOfSecret = (column: 'totp_sealed' | 'totp_next_sealed', account: string) =>
  ({ table: 'accounts', column, row: account }) as const;

export const hashOfRecoveryCode = (keyRing: KeyRing, account: string, code: string): Buffer =>
  keyRing.hash('recovery-code', `${account} ${code.toLowerCase().replaceAll(/[^a-z0-9]/g, '')}`);

/** Uses up a one-time code or a recovery code. Part of a transaction, which waits for others that use one of the same account. */
export async function checkCode(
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
  if (factor === undefined || factor.sealed === null) return refuseCode(nowMs);
  const typed = code.replaceAll(/\s/g, '');
  if (!ONE_TIME.test(typed)) {
    const { rowCount } = await client.query('DELETE FROM recovery_codes WHERE account_id = $1 AND code_hash = $2', [
      account,
      hashOfRecoveryCode(keyRing, account, typed),
    ]);
    return rowCount === 0 ? refuseCode(nowMs) : { ok: true, value: undefined };
  }
  const secret = Buffer.from(keyRing.open(factor.sealed, placeOfSecret('totp_sealed', account)), 'base64url');
  const step = findTotpStep(secret, typed, { nowMs, usedStep: factor.step === null ? null : Number(factor.step) });
  if (step === undefined) return refuseCode(nowMs);
  await client.query('UPDATE accounts SET totp_step = $2 WHERE id = $1', [account, step]);
  return { ok: true, value: undefined };
}

/** Whose clock is wrong sees it. */
export const refuseCode = (nowMs: number): Outcome<never> =>
  rejectWith(
    'code-wrong',
    `this code is wrong, or was used: wait for the next one. It is ${new Date(nowMs).toISOString()} here; is the clock of your phone right?`,
  );
