import { generateRequestDetails } from 'web-push';
import type { StoredTarget } from '../../../control/channels/push-subscriptions.ts';
import type { StoredChannel } from '../../../control/channels/stored-channel.ts';
import { failed, type Sent } from '../../../platform/sending/sent.ts';
import type { GuardedPoster } from '../../../platform/sending/web/guarded-poster.ts';
import { writePushBody } from './push-body.ts';
import type { Message } from '../messages/message.ts';
import type { ChannelSender } from './channel-type.ts';

/** An alert that reaches a phone later says nothing that its owner does not see there. */
const KEPT_S = 3600;

/** Web push (RFC 8030) to every browser and app that somebody has switched it on in. */
export class PushSender implements ChannelSender {
  readonly #onGone: (id: string) => void;
  readonly #poster: GuardedPoster;

  constructor(poster: GuardedPoster, onGone: (id: string) => void) {
    this.#onGone = onGone;
    this.#poster = poster;
  }

  async send(channel: StoredChannel, message: Message): Promise<Sent> {
    const results = await Promise.all(message.pushTargets.map((target) => this.#push(channel, message, target)));
    const reached = results.find(({ ok }) => ok);
    if (reached !== undefined) return reached;
    const isGone = results.every((result) => !result.ok && result.isGone === true);
    if (isGone) return failed('push is switched on in no browser or app', 'recipient', { isFinal: true });
    return (
      results.find((result) => !result.ok && result.isGone !== true) ?? failed('no push service answers', 'channel')
    );
  }

  async #push({ configuration }: StoredChannel, message: Message, { id, ...target }: StoredTarget): Promise<Sent> {
    if (configuration.kind !== 'push') throw new Error('this channel pushes nothing');
    const { contact: subject, public_key: publicKey, private_key: privateKey } = configuration;
    const { endpoint, headers, body } = generateRequestDetails(target, JSON.stringify(writePushBody(message)), {
      vapidDetails: { subject, publicKey, privateKey },
      ...{ TTL: KEPT_S, urgency: 'high', contentEncoding: 'aes128gcm' },
      // A later message of the same id takes the place of one that nobody has seen.
      topic: message.id.replaceAll('-', ''),
    });
    const sent = await this.#poster.post({ url: endpoint, headers: asText(headers), body });
    // 404 and 410: nobody is there any more.
    if (sent.ok || !(sent.isGone === true || sent.failure.endsWith('answers 404'))) return sent;
    this.#onGone(id);
    return { ...sent, concerns: 'recipient', isGone: true };
  }
}

const asText = (headers: Readonly<Record<string, unknown>>): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(headers).map(([name, value]) => [name, String(value)]));
