import { setTimeout as delay } from 'node:timers/promises';
import {
  outlineExcursion,
  type ExcursionSource,
  type MeasuredExcursion,
} from '../../../control/alerting/excursions/excursion.ts';
import { isMeasurable, measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';

/** The longest that a message waits for readings. Without them it says only what the alert itself contains. */
const ACTIVE_WAIT_MS = 300;
const ENDED_WAIT_MS = 1500;
/** Detection does not wait for storage, so the newest reading may be a moment away. */
const RETRY_MS = 100;
/** Limits the delay and the load during an alert storm or a database outage. */
const MAX_PENDING = 8;

/** Measures excursions for notifications. Never fails: notifications must work while PostgreSQL is down. */
export class ExcursionLookup {
  readonly #database: Queryable;
  #pending = 0;

  constructor(database: Queryable) {
    this.#database = database;
  }

  async find(alert: ExcursionSource): Promise<MeasuredExcursion | undefined> {
    if (!needsReadings(alert) || this.#pending >= MAX_PENDING) return undefined;
    const waitMs = alert.state === 'active' ? ACTIVE_WAIT_MS : ENDED_WAIT_MS;
    return await Promise.race([
      this.#measure(alert, performance.now() + waitMs),
      delay(waitMs, undefined, { ref: false }),
    ]);
  }

  async #measure(alert: ExcursionSource, untilMs: number): Promise<MeasuredExcursion | undefined> {
    this.#pending += 1;
    try {
      for (;;) {
        const measured = await measureExcursion(this.#database, alert);
        if (measured !== undefined || performance.now() + RETRY_MS >= untilMs) return measured;
        await delay(RETRY_MS);
      }
    } catch {
      return undefined;
    } finally {
      this.#pending -= 1;
    }
  }
}

/** An alert that was raised without delay starts at its own reading, so its first message need not wait. */
function needsReadings(alert: ExcursionSource): boolean {
  const outline = outlineExcursion(alert);
  if (!isMeasurable(outline)) return false;
  const { measure, value, threshold, isRaiseDelayed, raise } = outline;
  const mayBeBoolean = raise.unit === undefined && (value === 0 || value === 1) && threshold >= 0 && threshold <= 1;
  return alert.state !== 'active' || (measure === 'value' && (isRaiseDelayed || mayBeBoolean));
}
