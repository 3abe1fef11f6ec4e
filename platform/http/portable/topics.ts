import type { WebSocketMessage } from './message.ts';

/** A socket that published messages are written to. */
export interface TopicSubscriber {
  write(message: WebSocketMessage): number;
}

export class PubSubTopics {
  readonly #subscribers = new Map<string, Set<TopicSubscriber>>();

  join(subscriber: TopicSubscriber, topic: string): boolean {
    const subscribers = this.#subscribers.get(topic);
    if (subscribers === undefined) this.#subscribers.set(topic, new Set([subscriber]));
    else subscribers.add(subscriber);
    return true;
  }

  /** @param topic omit to leave all topics */
  leave(subscriber: TopicSubscriber, topic?: string): boolean {
    let hasLeft = false;
    for (const name of topic === undefined ? [...this.#subscribers.keys()] : [topic]) {
      const subscribers = this.#subscribers.get(name);
      hasLeft = subscribers?.delete(subscriber) === true || hasLeft;
      if (subscribers?.size === 0) this.#subscribers.delete(name);
    }
    return hasLeft;
  }

  /** Returns whether the topic had subscribers. */
  publish(topic: string, message: WebSocketMessage): boolean {
    const subscribers = this.#subscribers.get(topic);
    if (subscribers === undefined) return false;
    for (const subscriber of subscribers) subscriber.write(message);
    return true;
  }
}
