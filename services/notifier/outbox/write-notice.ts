import type { ChannelStores } from '../../../control/channels/stored-channel.ts';
import { receiptOf } from '../../../control/drills/receipts.ts';
import { tokenOf } from '../../../control/subscribers/subscriptions.ts';
import { EARTHQUAKE_TEXTS } from '../messages/earthquake-texts.ts';
import type { Notice } from '../messages/notice.ts';
import { TEXTS } from '../messages/texts.ts';
import { writeAccountNotice } from './account-notice.ts';
import type { OutboxMessage } from './load-outbox-message.ts';

/** The text of a message that is about no alert. Its links are created for each attempt and never stored. */
export async function writeNotice(stores: ChannelStores, message: OutboxMessage, publicUrl: string): Promise<Notice> {
  const { id, purpose, subscriber, about, language } = message;
  const texts = TEXTS[language];
  switch (purpose) {
    case 'account':
      return await writeAccountNotice(stores, message, publicUrl);
    case 'drill': {
      const url = `${publicUrl}/drills/${String(about?.['drill'])}#got=${receiptOf(stores.keyRing, id)}`;
      const title = String(about?.['name']);
      return { status: 'Exercise', title, text: texts.drill, action: { text: texts.gotIt, url } };
    }
    case 'subscription': {
      const url = `${publicUrl}/public#confirm=${tokenOf(stores.keyRing, subscriber?.id ?? '')}`;
      const { title, text, action } = texts.subscription(String(about?.['place']));
      return {
        title,
        text: `${text} ${EARTHQUAKE_TEXTS[language].disclaimer}`,
        hasPlaceNames: true,
        action: { text: action, url },
      };
    }
    default:
      return { status: 'Test', title: 'Telltale', text: texts.works };
  }
}
