import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import { successResult } from '../../../core/result.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import { insertSignInLink } from '../accounts/create-sign-in-link.ts';
import { registerAccount, type AccountRegistration } from '../accounts/register-account.ts';
import {
  findAccountBy,
  hashEmail,
  lockAccount,
  accountAuditSubject,
  type AccountStores,
  type AccountRecord,
} from '../accounts/stored-account.ts';
import { saveVerifiedEmailAddress, savePendingEmailAddress } from '../accounts/write-email.ts';
import { changeWithAudit, type AuditedChange } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import { accountActor } from '../sessions/open-session.ts';
import { linkSsoIdentity, findLinkedAccountId, type SsoIdentity } from './stored-identity.ts';

/** Long enough for the browser to load the console after the callback. */
const LINK_TTL_S = 60;

export interface SsoSignInOptions {
  readonly address: string | null;
  /** Whether an unknown identity gets an account without zones. */
  readonly maySignUp: boolean;
  /** Creates this account for the identity instead of looking one up. */
  readonly registration?: AccountRegistration | undefined;
}

type Resolved = Outcome<AuditedChange<AccountRecord>>;

/** Returns a one-time sign-in code for the identity's account. Redeeming it still asks for the second factor. */
export async function signInByIdentity(
  { database, keyRing }: AccountStores,
  identity: SsoIdentity,
  { address, maySignUp, registration }: SsoSignInOptions,
): Promise<Outcome<string>> {
  const actor = accountActor({ handle: 'provider', role: 'viewer', zones: [] }, address);
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const resolved = await (registration === undefined
      ? resolveAccount(client, keyRing, identity, maySignUp)
      : register(client, keyRing, identity, registration));
    if (!resolved.ok) return resolved;
    const { result: account, audit } = resolved.value;
    if (account.disabled) return errorOutcome('account-disabled', `${account.handle} is disabled`);
    const linked = await linkSsoIdentity(client, account, identity);
    if (!linked.ok) return linked;
    const { code } = await insertSignInLink(client, account.id, { method: 'provider', ttlS: LINK_TTL_S });
    const event = { subject: accountAuditSubject(account.handle), before: null, after: { issuer: identity.issuer } };
    return successResult({ result: code, audit: [...audit, ...linked.value, { action: 'account.link', ...event }] });
  });
}

async function resolveAccount(
  client: PoolClient,
  keyRing: KeyRing,
  identity: SsoIdentity,
  maySignUp: boolean,
): Promise<Resolved> {
  const id = await findLinkedAccountId(client, identity);
  if (id !== undefined) return successResult({ result: await lockAccount(client, keyRing, id), audit: [] });
  const { email, issuer } = identity;
  const match =
    email?.isVerified === true
      ? await findAccountBy(client, keyRing, 'email_hash', hashEmail(keyRing, email.address))
      : undefined;
  if (match === undefined) {
    if (maySignUp) return await register(client, keyRing, identity, { handle: `new-${randomUUID().slice(0, 8)}` });
    const reason =
      email?.isVerified === true ? 'no account has its email address' : 'the provider sent no verified email address';
    return errorOutcome(
      'not-found',
      `the identity is not linked, and ${reason}: link it in the profile, or use an invitation`,
    );
  }
  // Providers reassign addresses, so an address links only an account's first identity at an issuer.
  const { rowCount } = await client.query('SELECT FROM account_identities WHERE account_id = $1 AND issuer = $2', [
    match.id,
    issuer,
  ]);
  if (rowCount === 0) return successResult({ result: match, audit: [] });
  return errorOutcome(
    'not-found',
    `${match.handle} has this address but another identity: "telltale accounts set ${match.handle} --no-sso" unlinks it`,
  );
}

async function register(
  client: PoolClient,
  keyRing: KeyRing,
  { name, email }: SsoIdentity,
  registration: AccountRegistration,
): Promise<Resolved> {
  const added = await registerAccount(client, keyRing, { ...registration, name: registration.name ?? name }, null);
  if (!added.ok || email === undefined) return added;
  if (!email.isVerified) {
    await savePendingEmailAddress(client, keyRing, added.value.result, email.address);
    return added;
  }
  const written = await saveVerifiedEmailAddress(client, keyRing, added.value.result, email.address);
  return written.ok ? added : written;
}
