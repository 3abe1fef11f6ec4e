/** Google's limit on collapsible messages, from https://firebase.google.com/docs/cloud-messaging/throttling-and-quotas. */
import type { HookReply, ReceivedPost } from '../hook-receiver.ts';

const BURST = 20;
const REFILL_MS = 180_000;

export interface Accepted<Message> {
  readonly message: Message;
  readonly atMs: number;
  readonly isCollapsible: boolean;
}

/** Those of the messages for one app on one device that have arrived by now. The sender never learns of a delay. */
export function deliveredOf<Message>(accepted: readonly Accepted<Message>[]): readonly Message[] {
  let refilledMs = -Infinity;
  return accepted
    .filter(({ atMs, isCollapsible }) => {
      if (!isCollapsible) return true;
      refilledMs = Math.max(refilledMs, atMs) + REFILL_MS;
      return refilledMs - BURST * REFILL_MS <= Math.max(atMs, Date.now());
    })
    .map(({ message }) => message);
}

/** Google's service for web push, where the header `Topic` makes a message collapsible. */
export class GooglePushModel {
  readonly #accepted: Accepted<ReceivedPost>[] = [];

  receivedBy(path: string): readonly ReceivedPost[] {
    return deliveredOf(this.#accepted.filter(({ message }) => message.path === path));
  }

  handle(post: ReceivedPost): HookReply {
    this.#accepted.push({ message: post, atMs: Date.now(), isCollapsible: 'topic' in post.headers });
    return { status: 201 };
  }
}
