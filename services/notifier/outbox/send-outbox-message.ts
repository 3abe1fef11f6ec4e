import { SYSTEM_ACTOR } from '../../../control/actor.ts';
import { createSignInLink } from '../../../control/identity/accounts/create-sign-in-link.ts';
import type { AccountStores } from '../../../control/identity/accounts/stored-account.ts';
import { makeEmailCode } from '../../../control/identity/sessions/session-secrets.ts';
import { mayCarrySignInLinks } from '../../../control/notifications/channels/channel-scope.ts';
import { loadPushTargets } from '../../../control/notifications/channels/push-subscriptions.ts';
import {
  loadChannels,
  type ChannelStores,
  type StoredChannel,
} from '../../../control/notifications/channels/stored-channel.ts';
import { createDrillReceiptToken } from '../../../control/notifications/drills/receipts.ts';
import { createSubscriberToken } from '../../../control/notifications/subscribers/subscriptions.ts';
import { intensityToRomanNumeral } from '../../../core/seismology/intensity.ts';
import { HOUR_S } from '../../../core/time/units.ts';
import { sendFailure } from '../../../platform/sending/sent.ts';
import { ACCOUNT_EMAIL_TEXTS } from '../messages/account-texts.ts';
import { intensityLabel } from '../messages/earthquake/describe-shaking.ts';
import { EARTHQUAKE_TEXTS } from '../messages/earthquake/earthquake-texts.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { SystemNotice } from '../messages/notice.ts';
import { placeQuery } from '../messages/earthquake/public-link.ts';
import { NOTIFICATION_TEXTS, type Language } from '../messages/texts.ts';
import type { EarthquakeTest } from '../../../control/notifications/channels/send-test.ts';
import type { AlertMessageContent } from '../messages/alert-content.ts';
import type { SendAttempt, SendAttemptFunction } from '../send-job.ts';
import { loadOutboxMessage, type OutboxMessage } from './load-outbox-message.ts';
import { queueOnFallbackChannel, markOutboxMessageUnsent, recordOutboxAttempt } from './outbox-rows.ts';

/** The account's address for this message. An unconfirmed address receives only its confirmation link. */
function accountAddressOf({ purpose, about, person }: OutboxMessage): string | null | undefined {
  return purpose === 'account' && about?.['mail'] === 'confirm-email' ? person?.pending_email : person?.email;
}

async function writeAccountNotice(
  stores: AccountStores,
  { person, about, language }: OutboxMessage,
  publicUrl: string,
): Promise<SystemNotice> {
  if (person === undefined) throw new Error('an account email needs an account');
  const { id, handle } = person;
  const texts = ACCOUNT_EMAIL_TEXTS[language];
  const withLink = ({ action, ...notice }: ReturnType<typeof texts.recovery>, path: string): SystemNotice => ({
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

export interface OutboxContext {
  readonly stores: ChannelStores;
  readonly publicUrl: string;
  /** For recipients without a language or time zone of their own. */
  readonly installation: Pick<OutboxMessage, 'language' | 'time_zone'>;
  readonly attempt: SendAttemptFunction;
  readonly writeTestEarthquake: (
    test: EarthquakeTest,
    message: OutboxMessage,
    publicUrl: string,
  ) => AlertMessageContent;
}

/** Sends a test, drill or account email and records the outcome in its row. Undefined if no attempt was made. */
export async function sendOutboxMessage(context: OutboxContext, id: string): Promise<SendAttempt | undefined> {
  const { database, keyRing } = context.stores;
  const message = await loadOutboxMessage(context.stores, id, context.installation);
  const [channel] = message === undefined ? [] : await loadChannels(database, keyRing, [message.channel_id]);
  if (message === undefined || channel === undefined) return undefined;
  const obsolete = explainObsolete(message);
  if (obsolete !== undefined) {
    await markOutboxMessageUnsent(database, id, 'skipped', obsolete);
    return undefined;
  }
  // Start the fallback immediately; a failing channel is still tried in parallel.
  if (channel.disabled || channel.failing_since !== null) await queueOnFallbackChannel(database, message);
  if (channel.disabled) {
    await markOutboxMessageUnsent(database, id, 'failed', 'the channel is disabled');
    return undefined;
  }
  const attempt =
    message.purpose === 'account' && !mayCarrySignInLinks(channel)
      ? {
          sent: sendFailure('sign-in links go only through shared email channels', 'recipient', { isFinal: true }),
          tookMs: 0,
          channelVersion: channel.version,
        }
      : await context.attempt(channel, zonesOf(message), async () => await compose(context, message, channel));
  if (attempt === undefined) return undefined;
  await recordOutboxAttempt(database, message, attempt.sent, attempt.tookMs);
  if (!attempt.sent.ok) await queueOnFallbackChannel(database, message);
  return attempt;
}

const zonesOf = ({ person }: OutboxMessage): readonly string[] | null =>
  person === undefined ? [] : (person.zones?.map(({ id }) => id) ?? null);

function explainObsolete({
  about,
  is_covered,
  is_drill_over,
  recipient,
  person,
  subscriber,
}: OutboxMessage): string | undefined {
  if (is_covered) return 'another channel delivered it';
  if (recipient.startsWith('account:') && person?.disabled !== false) return 'the account is deleted or disabled';
  if (recipient.startsWith('subscriber:') && subscriber === undefined) return 'the recipient has unsubscribed';
  if (about?.earthquake?.kind === 'raised' && Date.now() >= about.earthquake.ends_ms) return 'the test had ended';
  return is_drill_over ? 'the drill had ended' : undefined;
}

async function compose(
  { stores, publicUrl, writeTestEarthquake }: OutboxContext,
  message: OutboxMessage,
  { configuration }: StoredChannel,
): Promise<OutgoingMessage> {
  const { id, purpose, language, person, subscriber } = message;
  const { database, keyRing } = stores;
  const isPush = configuration.kind === 'push' && person !== undefined;
  const earthquake = message.about?.earthquake;
  return {
    id,
    purpose: earthquake ? 'alert' : purpose,
    language,
    dueMs: message.wanted_ms,
    timeZone: message.time_zone,
    routeName: null,
    email: accountAddressOf(message) ?? subscriber?.email ?? null,
    pushTargets: isPush ? await loadPushTargets(database, keyRing, person.id) : [],
    contents: earthquake ? [writeTestEarthquake(earthquake, message, publicUrl)] : [],
    notice: earthquake ? undefined : await writeNotice(stores, message, publicUrl),
    unsubscribeUrl: subscriber && `${publicUrl}/leave/${createSubscriberToken(keyRing, subscriber.id)}`,
    addresses: message.about?.addresses,
  };
}

export const buildTestNotice = (language: Language): SystemNotice => ({
  status: 'Test',
  title: 'Telltale',
  text: NOTIFICATION_TEXTS[language].testMessage,
});

/** Builds the content of an outbox message. Its links are created for each attempt and never stored. */
async function writeNotice(stores: ChannelStores, message: OutboxMessage, publicUrl: string): Promise<SystemNotice> {
  const { id, purpose, subscriber, about, language } = message;
  const texts = NOTIFICATION_TEXTS[language];
  switch (purpose) {
    case 'account':
      return await writeAccountNotice(stores, message, publicUrl);
    case 'drill': {
      const url = `${publicUrl}/drills/${String(about?.['drill'])}#got=${createDrillReceiptToken(stores.keyRing, id)}`;
      const title = String(about?.['name']);
      return { status: 'Exercise', title, text: texts.drill, action: { text: texts.confirmReceipt, url } };
    }
    case 'subscription': {
      const query = subscriber === undefined ? '' : placeQuery(subscriber.position, undefined, language);
      const url = `${publicUrl}/public${query}#confirm=${createSubscriberToken(stores.keyRing, subscriber?.id ?? '')}`;
      const place = String(about?.['place']);
      const { title, text, action } = EARTHQUAKE_TEXTS[language].subscription(place, describeCondition(place, message));
      return {
        title,
        text: `${text} ${EARTHQUAKE_TEXTS[language].disclaimer}`,
        hasPlaceNames: true,
        action: { text: action, url },
      };
    }
    default:
      return buildTestNotice(language);
  }
}

/** Describes the subscription's warning condition; undefined for requests stored by an earlier release. */
function describeCondition(place: string, { about, language }: OutboxMessage): string | undefined {
  const texts = EARTHQUAKE_TEXTS[language];
  const [minimum, radiusKm] = [about?.['min_intensity'], about?.['radius_km']];
  if (typeof minimum === 'number')
    return texts.whenAtLeast(place, intensityLabel(minimum, language), intensityToRomanNumeral(minimum));
  return typeof radiusKm === 'number' ? texts.whenInArea(place, radiusKm) : undefined;
}
