import { setTimeout as delay } from 'node:timers/promises';
import {
  outlineExcursion,
  type ExcursionOutline,
  type ExcursionSource,
} from '../../../control/alerting/excursions/excursion.ts';
import type { MeasuredExcursion } from '../../../control/alerting/alerts/stored-alert.ts';
import { isMeasurable, measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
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
    const outline = outlineExcursion(alert);
    if (outline === undefined || !needsReadings(alert, outline) || this.#pending >= MAX_PENDING) return undefined;
    const waitMs = alert.state === 'active' ? ACTIVE_WAIT_MS : ENDED_WAIT_MS;
    return await Promise.race([
      this.#measure(alert, outline, performance.now() + waitMs),
      delay(waitMs, undefined, { ref: false }),
    ]);
  }

  async #measure(
    alert: ExcursionSource,
    outline: ExcursionOutline,
    untilMs: number,
  ): Promise<MeasuredExcursion | undefined> {
    this.#pending += 1;
    try {
      for (;;) {
        const { measured, isPending } = await this.#attempt(alert, outline);
        if (!isPending || performance.now() + RETRY_MS >= untilMs) return measured;
        await delay(RETRY_MS);
      }
    } catch {
      return undefined;
    } finally {
      this.#pending -= 1;
    }
  }

  /** `isPending`: a reading that the message needs is probably about to be stored. */
  async #attempt(
    alert: ExcursionSource,
    outline: ExcursionOutline,
  ): Promise<{ readonly measured?: MeasuredExcursion; readonly isPending: boolean }> {
    const measured = await measureExcursion(this.#database, alert);
    if (measured !== undefined) return { measured, isPending: false };
    const series = await listSeries(this.#database, [alert.subject], [outline.metric ?? '']);
    const [newest] = await readLatestReadings(this.#database, series);
    if (newest === undefined) return { isPending: mayBeBoolean(outline) };
    if (typeof newest.value !== 'boolean') return { isPending: alert.state !== 'active' };
    // A boolean has no peak, so any earlier reading tells all that is missing.
    const { startedMs, endedMs } = outline;
    return {
      measured: { version: alert.version, started_ms: startedMs, ended_ms: endedMs, is_boolean: true, peak: null },
      isPending: false,
    };
  }
}

function mayBeBoolean({ measure, value, threshold, raise }: ExcursionOutline): boolean {
  const isBetween = threshold !== null && threshold >= 0 && threshold <= 1;
  return measure === 'value' && raise.unit === undefined && (value === 0 || value === 1) && isBetween;
}

/** An alert that was raised without delay starts at its own reading, so its first message need not wait. */
function needsReadings({ state }: ExcursionSource, outline: ExcursionOutline): boolean {
  if (!isMeasurable(outline)) return false;
  return state !== 'active' || (outline.measure === 'value' && outline.isRaiseDelayed) || mayBeBoolean(outline);
}
