import type { IDToken } from 'openid-client';
import { emailSchema } from '../../../../contracts/operations/account.ts';
import type { Identity } from '../../../../control/identity/sso/stored-identity.ts';

type Claims = Readonly<Record<string, unknown>>;

/** Some providers send booleans as text. */
const TRUE_VALUES: readonly unknown[] = [true, 'true', '1'];
const MAX_NAME_LENGTH = 100;

export function parseIdentity(idToken: IDToken, userInfo: Claims): Identity {
  // The two sources are not merged: a verification flag applies only to the address that came with it.
  const emails = [userInfo, idToken].map(parseEmail).filter((email) => email !== undefined);
  return {
    issuer: idToken.iss,
    subject: idToken.sub,
    email: emails.find(({ isVerified }) => isVerified) ?? emails[0],
    name: parseName(userInfo) ?? parseName(idToken),
  };
}

/** Entra ID has no `email_verified`; its `xms_edov` says that the owner of the address's domain is verified. */
function parseEmail({ email, email_verified: verified, xms_edov: domainVerified }: Claims): Identity['email'] {
  const address = emailSchema.safeParse(email).data;
  return address === undefined ? undefined : { address, isVerified: TRUE_VALUES.includes(verified ?? domainVerified) };
}

function parseName({ name }: Claims): string | undefined {
  if (typeof name !== 'string') return undefined;
  return (
    Array.from(name.replaceAll(/\p{Cc}/gu, ' ').trim())
      .slice(0, MAX_NAME_LENGTH)
      .join('') || undefined
  );
}
