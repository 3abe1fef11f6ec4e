import type { ChannelStores } from '../../../control/channels/stored-channel.ts';
import { receiptOf } from '../../../control/drills/receipts.ts';
import { mailTokenOf } from '../../../control/routes/stop-mails.ts';
import { tokenOf } from '../../../control/subscribers/subscriptions.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Notice } from '../messages/notice.ts';
import { TEXTS } from '../messages/texts.ts';
import { writeAccountNotice } from './account-notice.ts';
import type { Letter } from './letter.ts';

/** One click there, or in the mail program (RFC 8058), ends such mails. What is not of a route nobody gets twice. */
export function leaveUrlOf(keyRing: KeyRing, { deliveries: [first] }: Letter, publicUrl: string): string | undefined {
  const { subscriber, person, route_id: route } = first;
  if (subscriber !== undefined) return `${publicUrl}/leave/${tokenOf(keyRing, subscriber.id)}`;
  return person === undefined || route === null
    ? undefined
    : `${publicUrl}/leave/${mailTokenOf(keyRing, route, person.id)}`;
}

/** What a letter says that is about no alert. Its links are made anew for each attempt, and are kept nowhere. @param publicUrl of the console */
export async function writeNotice(
  stores: ChannelStores,
  letter: Letter,
  publicUrl: string,
): Promise<Notice | undefined> {
  const { deliveries, language, news } = letter;
  if (news.length > 0) return undefined;
  const [{ id, purpose, subscriber, about }] = deliveries;
  const texts = TEXTS[language];
  switch (purpose) {
    case 'account':
      return await writeAccountNotice(stores, letter, publicUrl);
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
