import { RecipientDeliveryTracker } from '../../../platform/sending/address-results.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import type { WebPushClient } from '../../../platform/sending/web/web-push.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { buildWebPushPayload } from './push-body.ts';
import {
  HUMAN_CHANNEL_TRAITS,
  type ChannelOf,
  type SenderContext,
  type ChannelTypeDefinition,
  type ChannelTypeSender,
} from './type-definition.ts';

/** Loaded on first use, because few installations need it. */
export const loadWebPush = async () => await import('../../../platform/sending/web/web-push.ts');

/** Fewer failures may just be one person's stale subscriptions rather than an outage. */
const MIN_FAILED_SUBSCRIPTIONS = 3;

/** Detects an outage of a push channel, which spans several push services: all those in use must be failing. */
class PushOutages {
  /** For each origin, the subscriptions that have failed since its last success. */
  readonly #failed = new Map<string, Set<string>>();

  record(origin: string, subscription: string, isDelivered: boolean): void {
    const failed = isDelivered ? new Set<string>() : (this.#failed.get(origin) ?? new Set()).add(subscription);
    this.#failed.set(origin, failed);
  }

  get isTotal(): boolean {
    const counts = [...this.#failed.values()].map(({ size }) => size);
    return !counts.includes(0) && counts.reduce((sum, count) => sum + count, 0) >= MIN_FAILED_SUBSCRIPTIONS;
  }
}

/** How long a push service keeps a message for a device that is offline. A warning expires with its advice. */
const TTL_S = 3600;

interface ChannelState {
  readonly version: number;
  readonly outages: PushOutages;
  readonly client: WebPushClient;
}

/** Web push (RFC 8030) to every browser and app that the recipient has subscribed. */
class PushSender implements ChannelTypeSender<'push'> {
  readonly #context: SenderContext;
  readonly #states = new Map<string, ChannelState>();

  constructor(context: SenderContext) {
    this.#context = context;
  }

  async send(channel: ChannelOf<'push'>, message: OutgoingMessage): Promise<Sent> {
    const { client, outages } = await this.#stateOf(channel);
    const tracker = new RecipientDeliveryTracker(message.id, message.addresses);
    const pending = tracker.pending(message.pushTargets.map(({ id }) => id));
    const payload = buildWebPushPayload(message);
    const endsMs = payload.late?.ended.fromMs;
    const ttlS = endsMs === undefined ? TTL_S : Math.max(0, Math.floor((endsMs - Date.now()) / 1000));
    const push = { payload, ttlS, topic: payload.tag.replaceAll('-', '') };
    let isReached = (message.addresses?.accepted.length ?? 0) > 0;
    await Promise.all(
      message.pushTargets
        .filter(({ id }) => pending.includes(id))
        .map(async (target) => {
          const sent = await client.send(target, push);
          if (!sent.ok && sent.isGone === true) return this.#context.onPushTargetGone(target.id);
          outages.record(new URL(target.endpoint).origin, target.id, sent.ok);
          isReached ||= sent.ok;
          tracker.record(target.id, sent.ok ? sent : { ...sent, concerns: 'recipient' });
        }),
    );
    const sent = tracker.result();
    if (sent.ok)
      return isReached
        ? sent
        : sendFailure('push is not enabled in any browser or app', 'recipient', { isFinal: true });
    // One service's Retry-After must hold up neither the channel nor the recipient's other devices.
    const { retryAfterS: _retryAfterS, ...withoutWait } = sent;
    if (isReached) return withoutWait;
    return outages.isTotal ? { ...withoutWait, concerns: 'channel' } : sent;
  }

  async #stateOf({ id, version, configuration }: ChannelOf<'push'>): Promise<ChannelState> {
    const { WebPushClient } = await loadWebPush();
    const known = this.#states.get(id);
    if (known?.version === version) return known;
    const state = {
      version,
      outages: new PushOutages(),
      client: new WebPushClient(this.#context.poster, configuration),
    };
    this.#states.set(id, state);
    return state;
  }
}

export const pushChannelType: ChannelTypeDefinition<'push'> = {
  traits: () => ({ ...HUMAN_CHANNEL_TRAITS, hasRecipients: false }),
  open: (context) => new PushSender(context),
};
