import { alertFiltersSchema } from '../../core/alerts/alert-filter.ts';
import type { Redis } from '../../platform/redis/open-redis.ts';
import { AlertLog, type TransitionRequest } from '../../platform/redis/alert-log/alert-log.ts';
import { pace } from './timing.ts';

const FENCE = { lease: 'operator', token: 0 } as const;

/** Matches the generated alerts, whose Exercise status hides them from subscribers that do not opt in. */
export const LOAD_TEST_FILTERS = alertFiltersSchema.parse([{ status: ['Exercise'] }]);

/** Appends unique alerts to the alert log, as the worker would. */
export class AlertGenerator {
  /** Time of each call of `raise`, in Unix milliseconds, by subject in order. */
  readonly raisedAtMs = new Map<string, number>();
  readonly #log: AlertLog;
  readonly #rule: string;
  readonly #run = Date.now();
  #count = 0;

  /** @param rule rule id of the generated alerts */
  constructor(redis: Redis, rule: string) {
    this.#log = new AlertLog(redis);
    this.#rule = rule;
  }

  /** @param changes differences from the default alert, whose subject is unique */
  async raise(changes: Partial<TransitionRequest['transition']> = {}): Promise<void> {
    const alert = (this.#count += 1);
    this.raisedAtMs.set(changes.subject ?? this.#subjectOf(alert), performance.timeOrigin + performance.now());
    await this.#append('raised', alert, changes);
  }

  /** Raises alerts on a fixed schedule. Ends early on a stop. */
  async raisePaced(count: number, everyMs: number, stop: AbortSignal): Promise<void> {
    for await (const _ of pace({ count, everyMs })) {
      if (stop.aborted) return;
      await this.raise();
    }
  }

  /** Clears every raised alert, so that none stays active. */
  async clearAll(): Promise<void> {
    for (let alert = 1; alert <= this.#count; alert += 1) await this.#append('cleared', alert);
  }

  #subjectOf(alert: number): string {
    return `${this.#rule}-${this.#run}-${alert}`;
  }

  async #append(kind: 'raised' | 'cleared', alert: number, changes = {}): Promise<void> {
    const nowUs = Date.now() * 1000;
    const transition: TransitionRequest['transition'] = {
      rule: this.#rule,
      rule_kind: 'threshold',
      subject: this.#subjectOf(alert),
      kind,
      severity: 'Severe',
      status: 'Exercise',
      headline: 'Strong ground motion (load test)',
      at_us: nowUs,
      actor: 'detection',
      position: { lat: 47.4979, lon: 19.0402 },
      zones: ['budapest', 'hungary'],
      evidence: {
        rule_version: 1,
        limit: 0.3,
        readings: ['acc_x', 'acc_y', 'acc_z'].map((metric, index) => ({
          device: `dev-${alert}`,
          metric,
          time_us: nowUs,
          value: 0.3 + index / 10,
        })),
      },
      ...changes,
    };
    const order = kind === 'raised' ? 0 : 1;
    const cause = { entryMs: Date.now(), entrySeq: alert, index: order };
    const appended = await this.#log.append({ cause, transition }, FENCE);
    if (appended === undefined) throw new Error(`the alert ${transition.subject} was not ${kind}`);
  }
}
