import { createHmac } from 'node:crypto';
import type { StoredChannel } from '../../../control/channels/stored-channel.ts';
import type { Sent } from '../../../platform/sending/sent.ts';
import type { GuardedPoster } from '../../../platform/sending/web/guarded-poster.ts';
import { writeHookBody } from './hook-body.ts';
import type { Message } from '../messages/message.ts';
import type { ChannelSender } from './channel-type.ts';

/** Posts as Standard Webhooks 1.0 says; what a preset changes is the content alone. */
export class WebhookSender implements ChannelSender {
  readonly #poster: GuardedPoster;

  constructor(poster: GuardedPoster) {
    this.#poster = poster;
  }

  async send({ configuration }: StoredChannel, message: Message): Promise<Sent> {
    if (configuration.kind !== 'webhook') throw new Error('this channel posts nothing');
    const { url, body } = writeHookBody(configuration, message);
    const nowMs = Date.now();
    const atS = Math.floor(nowMs / 1000);
    // During a rotation the receiver has one of them.
    const signatures = configuration.secrets
      .filter(({ until_ms: untilMs }) => untilMs === null || untilMs > nowMs)
      .map(({ secret }) => sign(secret, `${message.id}.${atS}.${body}`));
    const headers = {
      'content-type': 'application/json',
      'user-agent': 'Telltale',
      'webhook-id': message.id,
      'webhook-timestamp': String(atS),
      'webhook-signature': signatures.join(' '),
      ...(configuration.token !== null && { authorization: `Bearer ${configuration.token}` }),
    };
    return await this.#poster.post({ url, headers, body });
  }
}

/** The package of Standard Webhooks hashes in JavaScript, which takes longer than all else that is done for a message. */
function sign(secret: string, content: string): string {
  const key = Buffer.from(secret.replace(/^whsec_/, ''), 'base64');
  return `v1,${createHmac('sha256', key).update(content).digest('base64')}`;
}
