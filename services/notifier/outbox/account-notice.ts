import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { makeEmailCode } from '../../../control/identity/sessions/session-secrets.ts';
import { ACCOUNT_TEXTS } from '../messages/account-texts.ts';
import type { Notice } from '../messages/notice.ts';
import type { OutboxMessage } from './load-outbox-message.ts';

const HOUR_S = 3600;

/** The account's address for this message. An unconfirmed address receives only its confirmation link. */
export function accountAddressOf({ purpose, about, person }: OutboxMessage): string | null | undefined {
  return purpose === 'account' && about?.['mail'] === 'confirm-email' ? person?.pending_email : person?.email;
}

export async function writeAccountNotice(
  stores: AccountStores,
  { person, about, language }: OutboxMessage,
  publicUrl: string,
): Promise<Notice> {
  if (person === undefined) throw new Error('an account email needs an account');
  const { id, handle } = person;
  const texts = ACCOUNT_TEXTS[language];
  const withLink = ({ action, ...notice }: ReturnType<typeof texts.recovery>, path: string): Notice => ({
    ...notice,
    action: { text: action, url: `${publicUrl}${path}` },
  });
  const createResetPath = async (goodForS: number): Promise<string> => {
    const link = await createSignInLink(stores, SYSTEM_ACTOR, handle, { method: 'reset', ttlS: goodForS });
    if (!link.ok) throw new Error(`cannot create a sign-in link: ${link.error.detail}`);
    return `/#welcome=${link.value.code}`;
  };
  const mail = String(about?.['mail']);
  switch (mail) {
    case 'invitation':
      return withLink(texts.invitation(handle), await createResetPath(72 * HOUR_S));
    case 'recovery':
      return withLink(texts.recovery(handle), await createResetPath(HOUR_S));
    case 'new-country': {
      const code = String(about?.['country']);
      const country = new Intl.DisplayNames(language, { type: 'region' }).of(code) ?? code;
      return withLink(texts.newCountry(country), await createResetPath(HOUR_S));
    }
    case 'confirm-email': {
      const code = makeEmailCode(stores.keyRing, id, person.pending_email ?? '', Date.now());
      return withLink(texts.confirmEmail(handle), `/settings/profile#confirm-email=${code}`);
    }
    case 'email-change':
      return texts.emailChange(handle);
    default:
      throw new Error(`unknown account email: ${mail}`);
  }
}
