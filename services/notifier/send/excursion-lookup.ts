import { setTimeout as delay } from 'node:timers/promises';
import {
  outlineExcursion,
  type ExcursionOutline,
  type ExcursionSource,
} from '../../../control/alerting/excursions/excursion.ts';
import type { MeasuredExcursion } from '../../../control/alerting/alerts/stored-alert.ts';
import { ALERT_RULE_SQL } from '../../../control/alerting/rules/rule-extensions.ts';
import { isMeasurable, measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import { findPrecedingReading } from '../../../control/alerting/excursions/preceding-reading.ts';
import { startsAtEdit } from '../../../core/alerts/alert-start.ts';
import type { FormulaRule } from '../../../core/detection/rules/rule.ts';
import { converterBetween } from '../../../core/telemetry/unit-conversion.ts';
import { awaitWithTimeout } from '../../../platform/lifecycle/await-with-timeout.ts';
import { stretchable } from '../../../platform/lifecycle/deadlines.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { Queryable } from '../../../platform/postgres/readings/series-query.ts';
import { listConfiguredSeries } from '../../../control/fleet/metrics/metric-settings.ts';
import { loadSeriesAs } from '../../../control/fleet/readings/series-views.ts';
import { loadCurrentResult, type CurrentResult } from './current-result.ts';
import { loadLastValues } from './last-values.ts';
import type { LastValue } from '../messages/notification-details.ts';

/** The longest that a message waits for readings. Without them it says only what the alert itself contains. */
const ACTIVE_WAIT_MS = 300;
/** For an alert's end, a reminder or an escalation. */
const LONG_WAIT_MS = 1500;
/** After the database has failed one message, the next ones barely wait: each holds one of its channel's few slots. */
const OUTAGE = { lastsMs: 10_000, waitMs: 50 };
/** Readings from before an alert of this age may have arrived since it was raised. */
const REMEASURE_AFTER_MS = 10_000;
/** Detection does not wait for storage, so the newest reading may be a moment away. */
const RETRY_MS = 100;
/** Limits the load during an alert storm. Further lookups may wait for a slot, unless the database has stopped responding. */
const MAX_PENDING = 8;
const QUEUE_POLL_MS = 10;

export interface ExcursionRequest extends ExcursionSource {
  readonly id: string;
  /** `rule` is not the version that raised the alert. */
  readonly isRuleChanged: boolean;
  /** The message reports only the alert's start. It is urgent even if the alert has ended since, as after an outage. */
  readonly isRaiseOnly: boolean;
  /** The message repeats the alert, and would give an outdated value without stored readings. */
  readonly isFollowUp: boolean;
  /** False if that would delay the first message of an alert. */
  readonly mayWaitForSlot: boolean;
}

export interface FoundExcursion extends MeasuredExcursion {
  /** The definition that raised the alert, if the rule has changed since. */
  readonly rule?: unknown;
  /** No readings are missing just before the start, so no backlog can move it. */
  readonly isStartObserved?: boolean;
  /** The first reading past the threshold follows a gap, in which the excursion may have begun. */
  readonly isStartAfterGap?: boolean;
  /** The newest reading of an active alert's metric that is not deleted, in the excursion's unit. */
  readonly latest?: { readonly value: number; readonly atMs: number };
}

interface Lookup<Found> {
  /** Monotonic time until which the message waits. */
  readonly untilMs: number;
  found?: Found | undefined;
}

/** Measures excursions for notifications. Never fails: notifications must work while PostgreSQL is down. */
export class ExcursionLookup {
  readonly #database: Queryable;
  /** The lookups that are querying the database, with their monotonic start times. */
  readonly #pending = new Map<object, number>();
  #respondedMs = -Infinity;
  #failedMs = -Infinity;

  constructor(database: Queryable) {
    const query = async (text: string, values?: unknown[]) => {
      const result = await database.query(text, values);
      this.#respondedMs = performance.now();
      return result;
    };
    this.#database = { query } as Queryable;
  }

  async find(alert: ExcursionRequest): Promise<FoundExcursion | undefined> {
    const outline = outlineExcursion(alert);
    if (!isMeasurable(outline) || !needsReadings(alert, outline)) return undefined;
    const mayWaitLong = isAboutEnd(alert) || (alert.isFollowUp && alert.mayWaitForSlot);
    const waitMs = mayWaitLong ? LONG_WAIT_MS : ACTIVE_WAIT_MS;
    return await this.#lookUp<FoundExcursion>(waitMs, alert.mayWaitForSlot, (lookup) => this.#measure(alert, lookup));
  }

  /** @param mayWait false if that would delay the first message of an alert */
  async findResult(rule: FormulaRule, device: string, mayWait: boolean): Promise<CurrentResult | undefined> {
    return await this.#lookUp<CurrentResult>(mayWait ? LONG_WAIT_MS : ACTIVE_WAIT_MS, mayWait, async (lookup) => {
      lookup.found = await loadCurrentResult(this.#database, rule, device);
    });
  }

  /** An outage can take many devices offline at once, so this never waits for a slot. */
  async findLastValues(device: string, offlineUs: number): Promise<readonly LastValue[] | undefined> {
    return await this.#lookUp<readonly LastValue[]>(ACTIVE_WAIT_MS, false, async (lookup) => {
      lookup.found = await loadLastValues(this.#database, device, offlineUs);
    });
  }

  /** A timeout keeps what `read` has found by then. */
  async #lookUp<Found>(
    waitMs: number,
    mayWaitForSlot: boolean,
    read: (lookup: Lookup<Found>) => Promise<void>,
  ): Promise<Found | undefined> {
    const lookup: Lookup<Found> = { untilMs: performance.now() + stretchable(waitMs) };
    const running = this.#run(lookup, mayWaitForSlot, read).then(() => true);
    const isDown = this.#failedMs > Math.max(this.#respondedMs, performance.now() - OUTAGE.lastsMs);
    const isDone = await awaitWithTimeout(isDown ? OUTAGE.waitMs : stretchable(waitMs), running);
    // The database may have recovered meanwhile.
    if (!isDone && isDown && this.#respondedMs > this.#failedMs)
      await awaitWithTimeout(lookup.untilMs - performance.now(), running);
    if (!isDone && !isDown && performance.now() - this.#respondedMs >= LONG_WAIT_MS && waitMs >= LONG_WAIT_MS)
      this.#failedMs = performance.now();
    return lookup.found;
  }

  async #run<Found>(
    lookup: Lookup<Found>,
    mayWaitForSlot: boolean,
    read: (lookup: Lookup<Found>) => Promise<void>,
  ): Promise<void> {
    while (this.#pending.size >= MAX_PENDING) {
      const isStuck =
        performance.now() - Math.max(this.#respondedMs, ...this.#pending.values()) > stretchable(ACTIVE_WAIT_MS);
      if (!mayWaitForSlot || isStuck || performance.now() >= lookup.untilMs) return;
      await delay(QUEUE_POLL_MS);
    }
    this.#pending.set(lookup, performance.now());
    try {
      await read(lookup);
    } catch {
      // The message is sent with what the alert itself contains.
      this.#failedMs = performance.now();
    } finally {
      this.#pending.delete(lookup);
    }
  }

  async #measure(request: ExcursionRequest, lookup: Lookup<FoundExcursion>): Promise<void> {
    const rule = request.isRuleChanged ? await this.#readOriginalRule(request.id) : undefined;
    const alert = { ...request, rule: rule ?? request.rule };
    const outline = outlineExcursion(alert);
    if (outline === undefined) return;
    for (;;) {
      const { measured, isPending } = await this.#attempt(alert, outline);
      const isLast = performance.now() + RETRY_MS >= lookup.untilMs;
      if (measured !== undefined) {
        lookup.found = { ...measured, rule };
        lookup.found = { ...measured, rule, ...(await this.#readSurroundings(alert, outline, measured)) };
      }
      if (!isPending || isLast) return;
      await delay(RETRY_MS);
    }
  }

  async #readSurroundings(
    alert: ExcursionRequest,
    { measure, metric, raise }: ExcursionOutline,
    measured: MeasuredExcursion,
  ): Promise<Pick<FoundExcursion, 'isStartObserved' | 'isStartAfterGap' | 'latest'>> {
    if (measure !== 'value' || measured.is_boolean) return {};
    const own = (await listConfiguredSeries(this.#database, [alert.subject])).filter(({ name }) => name === metric);
    const [series] = await loadSeriesAs(this.#database, own, 'calibrated');
    if (series === undefined) return {};
    const hasLatest = alert.state === 'active' && isAged(alert);
    const quoted = hasLatest ? await loadSeriesAs(this.#database, [series], 'corrected') : [];
    // If all its readings are deleted, a normal one from before the alert would contradict it.
    const fromUs = Math.min(measured.started_ms * 1000, raise.readings.at(-1)?.time_us ?? Infinity);
    const [preceding, [newest]] = await Promise.all([
      findPrecedingReading(this.#database, series, measured.started_ms),
      readLatestReadings(this.#database, quoted, { fromUs: Math.floor(fromUs) }),
    ]);
    const start = {
      isStartObserved: preceding?.isBeforeGap === false,
      isStartAfterGap: preceding?.isBeforeLongGap === true,
    };
    if (typeof newest?.value !== 'number') return start;
    const converter = converterBetween(series.unit ?? '', raise.unit ?? series.unit ?? '');
    const value = converter?.convert(newest.value) ?? newest.value;
    return { ...start, latest: { value, atMs: newest.timeUs / 1000 } };
  }

  async #readOriginalRule(alertId: string): Promise<unknown> {
    const { rows } = await this.#database.query<{ rule: unknown }>(
      `SELECT ${ALERT_RULE_SQL} AS rule FROM alerts a LEFT JOIN rules r ON r.id = a.rule_id WHERE a.id = $1`,
      [alertId],
    );
    return rows[0]?.rule;
  }

  /** `isPending`: a reading that the message needs is probably about to be stored. */
  async #attempt(
    alert: ExcursionRequest,
    outline: ExcursionOutline,
  ): Promise<{ readonly measured?: MeasuredExcursion; readonly isPending: boolean }> {
    const measured = await measureExcursion(this.#database, alert);
    if (measured !== undefined) return { measured, isPending: false };
    const series = await listSeries(this.#database, [alert.subject], [outline.metric ?? '']);
    const [newest] = await readLatestReadings(this.#database, await loadSeriesAs(this.#database, series, 'stored'));
    if (newest === undefined) return { isPending: mayBeBoolean(outline) };
    if (typeof newest.value !== 'boolean') return { isPending: alert.state !== 'active' || isAged(alert) };
    // A boolean has no peak, so any earlier reading tells all that is missing.
    const { startedMs, endedMs } = outline;
    return {
      measured: { version: alert.version, started_ms: startedMs, ended_ms: endedMs, is_boolean: true, peak: null },
      isPending: false,
    };
  }
}

const isAged = (alert: ExcursionRequest): boolean => Date.now() - alert.began_ms > REMEASURE_AFTER_MS;

const isAboutEnd = ({ state, isRaiseOnly }: ExcursionRequest): boolean => state !== 'active' && !isRaiseOnly;

function mayBeBoolean({ measure, value, threshold, raise }: ExcursionOutline): boolean {
  const isBetween = threshold !== null && threshold >= 0 && threshold <= 1;
  return measure === 'value' && raise.unit === undefined && (value === 0 || value === 1) && isBetween;
}

/** An alert that was raised without delay usually starts at its own reading, so its first message need not wait for that. */
function needsReadings(alert: ExcursionRequest, outline: ExcursionOutline): boolean {
  const mayStartEarlier =
    outline.isRaiseDelayed || outline.startedMs < alert.began_ms || startsAtEdit(outline.raise) || isAged(alert);
  const mayHaveEndedByEdit = alert.state !== 'active' && alert.isRuleChanged;
  if (isAboutEnd(alert) || mayHaveEndedByEdit || (alert.isFollowUp && outline.measure === 'rate')) return true;
  return (outline.measure === 'value' && mayStartEarlier) || mayBeBoolean(outline);
}
