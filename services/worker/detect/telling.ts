import type { AlertLog, Fence } from '../../../platform/redis/alert-log/alert-log.ts';
import { observeTransition, type WorkerMetrics } from '../metrics.ts';
import type { TriggerLog } from '../triggers/trigger-log.ts';
import type { Caused } from './shard-detector.ts';

export interface Told {
  readonly alerts: Pick<AlertLog, 'append'>;
  readonly triggers: Pick<TriggerLog, 'append'>;
  readonly metrics: WorkerMetrics;
}

/**
 * What goes out while detection goes on. Each alert waits for the disk: what is told about one device keeps its order, and what is
 * told about others need not wait with it.
 */
export class Telling {
  readonly #told: Told;
  readonly #last = new Map<string, Promise<void>>();

  constructor(told: Told) {
    this.#told = told;
  }

  /** @param receivedUs of the pack that caused it, Unix microseconds */
  tell(fence: Fence, { transitions, triggers }: Caused, receivedUs: number | undefined): void {
    const { alerts, triggers: votes, metrics } = this.#told;
    for (const request of transitions) {
      this.send(request.transition.subject, async () => {
        const transition = await alerts.append(request, fence);
        if (transition !== undefined) observeTransition(metrics, transition, receivedUs);
      });
    }
    for (const request of triggers) {
      const { kind, trigger } = request.logged.news;
      const { rule, device } = trigger;
      this.send(device, async () => {
        if ((await votes.append(request, fence)) && kind !== 'moving') metrics.triggers.inc({ rule });
      });
    }
  }

  /** @param send not called when what was to go out before it has failed */
  send(subject: string, send: () => Promise<void>): void {
    const before = this.#last.get(subject);
    const sent = before === undefined ? send() : before.then(send);
    // `settle` says it.
    sent.catch(() => undefined);
    this.#last.set(subject, sent);
  }

  /** Nothing is under way any more. Rejects when something has not gone out. */
  async settle(): Promise<void> {
    await allOrFirstFailure([...this.#last.values()]);
  }
}

/** Nothing is under way any more when it rejects. */
export async function allOrFirstFailure<T>(running: readonly Promise<T>[]): Promise<readonly T[]> {
  const outcomes = await Promise.allSettled(running);
  return outcomes.map((outcome) => {
    if (outcome.status === 'rejected') throw outcome.reason;
    return outcome.value;
  });
}
