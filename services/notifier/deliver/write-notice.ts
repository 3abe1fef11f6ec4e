import { PLATFORM } from '../../../control/actor.ts';
import { createSignInLink } from '../../../control/accounts/create-sign-in-link.ts';
import type { AccountMail } from '../../../control/accounts/mail-sign-in-link.ts';
import type { ChannelStores } from '../../../control/channels/stored-channel.ts';
import { receiptOf } from '../../../control/drills/receipts.ts';
import { mailTokenOf } from '../../../control/routes/stop-mails.ts';
import { tokenOf } from '../../../control/subscribers/subscriptions.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Notice } from '../messages/notice.ts';
import { TEXTS, type Language } from '../messages/texts.ts';
import type { Letter } from './letter.ts';

const LINK_GOOD_FOR_S: Readonly<Record<AccountMail, number>> = {
  invitation: 3 * 86_400,
  recovery: 3600,
  'new-country': 3600,
};

/** One click there, or in the mail program (RFC 8058), ends such mails. What is not of a route nobody gets twice. */
export function leaveUrlOf(keyRing: KeyRing, { deliveries: [first] }: Letter, publicUrl: string): string | undefined {
  const { subscriber, person, route_id: route } = first;
  if (subscriber !== undefined) return `${publicUrl}/leave/${tokenOf(keyRing, subscriber.id)}`;
  return person === undefined || route === null
    ? undefined
    : `${publicUrl}/leave/${mailTokenOf(keyRing, route, person.id)}`;
}

const nameOf = (country: string, language: Language): string =>
  new Intl.DisplayNames(language, { type: 'region' }).of(country) ?? country;

/** What a letter says that is about no alert. Its links are made anew for each attempt, and are kept nowhere. @param publicUrl of the console */
export async function writeNotice(
  stores: ChannelStores,
  letter: Letter,
  publicUrl: string,
): Promise<Notice | undefined> {
  const { deliveries, language, news } = letter;
  if (news.length > 0) return undefined;
  const [{ id, purpose, person, subscriber, about }] = deliveries;
  const texts = TEXTS[language];
  switch (purpose) {
    case 'account': {
      const mail = about?.['mail'] as AccountMail;
      const { title, text, action } =
        mail === 'new-country'
          ? texts.newCountry(nameOf(String(about?.['country']), language))
          : texts.accountMails[mail];
      const made = await createSignInLink(stores, PLATFORM, person?.handle ?? '', LINK_GOOD_FOR_S[mail]);
      if (!made.ok) throw new Error(`there is no link to send: ${made.error.detail}`);
      return { title, text, action: { text: action, url: `${publicUrl}/#welcome=${made.value.code}` } };
    }
    case 'drill': {
      const url = `${publicUrl}/drills/${String(about?.['drill'])}#got=${receiptOf(stores.keyRing, id)}`;
      const title = String(about?.['name']);
      return { status: 'Exercise', title, text: texts.drill, action: { text: texts.gotIt, url } };
    }
    case 'subscription': {
      const url = `${publicUrl}/public#confirm=${tokenOf(stores.keyRing, subscriber?.id ?? '')}`;
      const { title, text, action } = texts.subscription(String(about?.['place']));
      return { title, text, hasPlaceNames: true, action: { text: action, url } };
    }
    default:
      return { status: 'Test', title: 'Telltale', text: texts.works };
  }
}
