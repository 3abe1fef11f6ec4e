import { mayCarrySignInLinks } from '../../../control/notifications/channels/channel-scope.ts';
import { loadPushTargets } from '../../../control/notifications/channels/push-subscriptions.ts';
import {
  loadChannels,
  type ChannelStores,
  type StoredChannel,
} from '../../../control/notifications/channels/stored-channel.ts';
import { createSubscriberToken } from '../../../control/notifications/subscribers/subscriptions.ts';
import { sendFailure } from '../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { SendAttempt, SendAttemptFunction } from '../send-job.ts';
import { accountAddressOf } from './account-notice.ts';
import { loadOutboxMessage, type OutboxMessage } from './load-outbox-message.ts';
import { addFallback, finishWithoutSending, recordAttempt } from './outbox-rows.ts';
import { writeNotice } from './write-notice.ts';

export interface OutboxContext {
  readonly stores: ChannelStores;
  readonly publicUrl: string;
  readonly attempt: SendAttemptFunction;
}

/** Sends a test, drill or account email and records the outcome in its row. Undefined if no attempt was made. */
export async function sendOutboxMessage(context: OutboxContext, id: string): Promise<SendAttempt | undefined> {
  const { database, keyRing } = context.stores;
  const message = await loadOutboxMessage(context.stores, id);
  const [channel] = message === undefined ? [] : await loadChannels(database, keyRing, [message.channel_id]);
  if (message === undefined || channel === undefined) return undefined;
  const obsolete = explainObsolete(message);
  if (obsolete !== undefined) {
    await finishWithoutSending(database, id, 'skipped', obsolete);
    return undefined;
  }
  // Start the fallback immediately; a failing channel is still tried in parallel.
  if (channel.disabled || channel.failing_since !== null) await addFallback(database, message);
  if (channel.disabled) {
    await finishWithoutSending(database, id, 'failed', 'the channel is disabled');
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
  await recordAttempt(database, message, attempt.sent, attempt.tookMs);
  if (!attempt.sent.ok) await addFallback(database, message);
  return attempt;
}

const zonesOf = ({ person }: OutboxMessage): readonly string[] | null =>
  person === undefined ? [] : (person.zones?.map(({ id }) => id) ?? null);

function explainObsolete({
  is_covered,
  is_drill_over,
  recipient,
  person,
  subscriber,
}: OutboxMessage): string | undefined {
  if (is_covered) return 'another channel delivered it';
  if (recipient.startsWith('account:') && person?.disabled !== false) return 'the account is deleted or disabled';
  if (recipient.startsWith('subscriber:') && subscriber === undefined) return 'the recipient has unsubscribed';
  return is_drill_over ? 'the drill had ended' : undefined;
}

async function compose(
  { stores, publicUrl }: OutboxContext,
  message: OutboxMessage,
  { configuration }: StoredChannel,
): Promise<OutgoingMessage> {
  const { id, purpose, language, person, subscriber } = message;
  const { database, keyRing } = stores;
  const isPush = configuration.kind === 'push' && person !== undefined;
  return {
    id,
    purpose,
    language,
    dueMs: message.wanted_ms,
    timeZone: message.time_zone,
    routeName: null,
    email: accountAddressOf(message) ?? subscriber?.email ?? null,
    pushTargets: isPush ? await loadPushTargets(database, keyRing, person.id) : [],
    contents: [],
    notice: await writeNotice(stores, message, publicUrl),
    unsubscribeUrl: subscriber && `${publicUrl}/leave/${createSubscriberToken(keyRing, subscriber.id)}`,
    addresses: message.about?.addresses,
  };
}
