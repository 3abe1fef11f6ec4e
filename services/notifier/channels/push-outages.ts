/** Fewer failures may just be one person's stale subscriptions rather than an outage. */
const MIN_FAILED_SUBSCRIPTIONS = 3;

/** Detects an outage of a push channel, which spans several push services: all those in use must be failing. */
export class PushOutages {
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
