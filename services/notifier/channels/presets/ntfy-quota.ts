import { PUBLIC_NTFY_HOST, PUBLIC_NTFY_REMINDER_GAP_MIN } from '../../../../core/notifications/public-ntfy.ts';
import { sendFailure, type Sent } from '../../../../platform/sending/sent.ts';
import type { OutgoingMessage } from '../../messages/message.ts';

/** Spaces out the reminders that go to ntfy's public server. */
export class NtfyQuota {
  /** Channel id to the Unix milliseconds of its last delivered reminder. */
  readonly #remindedMs = new Map<string, number>();

  async send(channel: string, url: URL, message: OutgoingMessage, send: () => Promise<Sent>): Promise<Sent> {
    if (url.hostname !== PUBLIC_NTFY_HOST || message.purpose !== 'reminder') return await send();
    if (Math.abs(Date.now() - (this.#remindedMs.get(channel) ?? -Infinity)) < PUBLIC_NTFY_REMINDER_GAP_MIN * 60_000) {
      const why = `not sent: ntfy.sh allows 250 messages a day, so it gets one reminder in ${PUBLIC_NTFY_REMINDER_GAP_MIN} minutes`;
      return sendFailure(why, 'recipient', { isFinal: true });
    }
    const sent = await send();
    if (sent.ok) this.#remindedMs.set(channel, Date.now());
    return sent;
  }
}
