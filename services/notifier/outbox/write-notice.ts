import type { ChannelStores } from '../../../control/notifications/channels/stored-channel.ts';
import { createDrillReceipt } from '../../../control/notifications/drills/receipts.ts';
import { createSubscriberToken } from '../../../control/notifications/subscribers/subscriptions.ts';
import { romanNumeral } from '../../../core/seismology/intensity.ts';
import { intensityLabel } from '../messages/describe-shaking.ts';
import { EARTHQUAKE_TEXTS } from '../messages/earthquake-texts.ts';
import type { Notice } from '../messages/notice.ts';
import { NOTIFICATION_TEXTS } from '../messages/texts.ts';
import { writeAccountNotice } from './account-notice.ts';
import type { OutboxMessage } from './load-outbox-message.ts';

/** Builds the content of an outbox message. Its links are created for each attempt and never stored. */
export async function writeNotice(stores: ChannelStores, message: OutboxMessage, publicUrl: string): Promise<Notice> {
  const { id, purpose, subscriber, about, language } = message;
  const texts = NOTIFICATION_TEXTS[language];
  switch (purpose) {
    case 'account':
      return await writeAccountNotice(stores, message, publicUrl);
    case 'drill': {
      const url = `${publicUrl}/drills/${String(about?.['drill'])}#got=${createDrillReceipt(stores.keyRing, id)}`;
      const title = String(about?.['name']);
      return { status: 'Exercise', title, text: texts.drill, action: { text: texts.confirmReceipt, url } };
    }
    case 'subscription': {
      const url = `${publicUrl}/public#confirm=${createSubscriberToken(stores.keyRing, subscriber?.id ?? '')}`;
      const place = String(about?.['place']);
      const { title, text, action } = texts.subscription(place, describeCondition(place, message));
      return {
        title,
        text: `${text} ${EARTHQUAKE_TEXTS[language].disclaimer}`,
        hasPlaceNames: true,
        action: { text: action, url },
      };
    }
    default:
      return { status: 'Test', title: 'Telltale', text: texts.testMessage };
  }
}

/** Describes the subscription's warning condition; undefined for requests stored by an earlier release. */
function describeCondition(place: string, { about, language }: OutboxMessage): string | undefined {
  const texts = EARTHQUAKE_TEXTS[language];
  const [minimum, radiusKm] = [about?.['min_intensity'], about?.['radius_km']];
  if (typeof minimum === 'number')
    return texts.whenAtLeast(place, intensityLabel(minimum, language), romanNumeral(minimum));
  return typeof radiusKm === 'number' ? texts.whenInArea(place, radiusKm) : undefined;
}
