import type { AlertLog, LeaseFence } from '../../../platform/redis/alert-log/alert-log.ts';
import { observeTransition, type WorkerMetrics } from '../metrics.ts';
import type { TriggerLog } from '../triggers/trigger-log.ts';
import type { DetectionOutput } from './shard-detector.ts';

export interface TransitionPublisherDependencies {
  readonly alerts: Pick<AlertLog, 'append'>;
  readonly triggers: Pick<TriggerLog, 'append'>;
  readonly metrics: WorkerMetrics;
}

/**
 * Publishes transitions and triggers while detection continues. Each append waits for an fsync, so appends are ordered
 * per device and concurrent across devices.
 */
export class TransitionPublisher {
  readonly #outputs: TransitionPublisherDependencies;
  readonly #last = new Map<string, Promise<void>>();

  constructor(outputs: TransitionPublisherDependencies) {
    this.#outputs = outputs;
  }

  get isEmpty(): boolean {
    return this.#last.size === 0;
  }

  /** @param receivedUs when the causing message was received, Unix microseconds */
  publish(fence: LeaseFence, { transitions, triggers }: DetectionOutput, receivedUs: number | undefined): void {
    const { alerts, triggers: triggerLog, metrics } = this.#outputs;
    for (const request of transitions) {
      this.enqueue(request.transition.subject, async () => {
        const transition = await alerts.append(request, fence);
        if (transition !== undefined) observeTransition(metrics, transition, receivedUs);
      });
    }
    for (const request of triggers) {
      const { kind, trigger } = request.logged.news;
      const { rule, device } = trigger;
      this.enqueue(device, async () => {
        if ((await triggerLog.append(request, fence)) && kind !== 'moving') metrics.triggers.inc({ rule });
      });
    }
  }

  /** Queues `send` behind the subject's earlier appends. It is not called if one of them has failed. */
  enqueue(subject: string, send: () => Promise<void>): void {
    const before = this.#last.get(subject);
    const sent = before === undefined ? send() : before.then(send);
    // The rejection is reported by `settle`.
    sent.catch(() => undefined);
    this.#last.set(subject, sent);
  }

  /** Waits for all appends, and rejects if any has failed. */
  async settle(): Promise<void> {
    await settleAllOrThrow([...this.#last.values()]);
  }
}

/** Like `Promise.all`, but rejects only after every promise has settled. */
export async function settleAllOrThrow<T>(running: readonly Promise<T>[]): Promise<readonly T[]> {
  const outcomes = await Promise.allSettled(running);
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}
