import { parseLatestAlertRecord } from '../../../contracts/alerts/alert-record.ts';
import { parseAlertState } from '../../../contracts/redis/alert-state.ts';
import {
  parseTransition,
  MAX_NOTIFICATION_AGE_MS,
  TRANSITION_FIELD,
} from '../../../contracts/alerts/alert-transition.ts';
import { compareCursors, FIRST_CURSOR, parseCursor } from '../../../contracts/alerts/cursor.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import type { AlertChange } from '../../../core/notifications/tracked-alert.ts';
import type { Logger } from '../../../platform/log/logger.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { readStreams } from '../../../platform/redis/read-streams.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache } from '../directory/registry-cache.ts';
import type { JobMessageResult } from '../send-job.ts';
import type { Dispatcher, ClassifiedAlertChange } from './dispatcher.ts';

const READ_COUNT = 500;
const IDLE_BLOCK_MS = 4000;

export interface AlertConsumerContext {
  readonly redis: Redis;
  /** Dedicated connection: a blocking read would stall other commands. */
  readonly reader: Redis;
  readonly registry: NotifierRegistryCache;
  readonly directory: RoutingDirectory;
  readonly log: Logger;
}

const ZERO = { ms: 0, seq: 0 };
export const isCursorAfter = (id: string, other: string): boolean =>
  compareCursors(parseCursor(id) ?? ZERO, parseCursor(other) ?? ZERO) > 0;

export class AlertStreamConsumer {
  /** Stream id of the last applied transition. */
  cursor: string;
  /** Stream id of the last applied send result. */
  resultsCursor = FIRST_CURSOR;
  readonly #context: AlertConsumerContext;
  readonly #dispatcher: Dispatcher;
  #isBehind = false;
  #pauses = 0;

  constructor(context: AlertConsumerContext, dispatcher: Dispatcher, cursor: string) {
    this.#context = context;
    this.#dispatcher = dispatcher;
    this.cursor = cursor;
  }

  /** True while nothing must be sent, because an alert that the dispatcher shows as active may have ended. */
  get isIncomplete(): boolean {
    return this.#isBehind || this.#pauses > 0;
  }

  /** Pauses sending while `work` runs. `work` must not wait for PostgreSQL. */
  async whilePaused(work: () => Promise<void>): Promise<void> {
    this.#pauses += 1;
    await work().finally(() => (this.#pauses -= 1));
  }

  /**
   * Waits for new entries, and returns the streams that had any.
   * @param pastCursor also waits for a past alert after this one. Without it, the wait is brief
   */
  async read(pastCursor: string | undefined): Promise<ReadonlyMap<string, unknown>> {
    const from = new Map<string, string>([
      [redisKeys.alerts, this.cursor],
      [redisKeys.notifyResults, this.resultsCursor],
    ]);
    if (pastCursor !== undefined) from.set(redisKeys.pastAlerts, pastCursor);
    const blockMs = pastCursor === undefined ? undefined : IDLE_BLOCK_MS;
    const streams = await readStreams(
      { reader: this.#context.reader, count: READ_COUNT, field: TRANSITION_FIELD, blockMs },
      from,
    );
    await this.#applyTransitions(streams.get(redisKeys.alerts) ?? []);
    this.#applyResults(streams.get(redisKeys.notifyResults) ?? []);
    return streams;
  }

  /** Applies everything that the streams hold now. */
  async catchUp(): Promise<void> {
    const { redis } = this.#context;
    do {
      const entries = await redis.xrange(redisKeys.alerts, `(${this.cursor}`, '+', 'COUNT', READ_COUNT);
      await this.#applyTransitions(
        entries.map(([id, fields]) => ({ id, value: streamFieldValue(fields, TRANSITION_FIELD) })),
      );
    } while (this.#isBehind);
    const results = await redis.xrange(redisKeys.notifyResults, `(${this.resultsCursor}`, '+');
    this.#applyResults(results.map(([id, fields]) => ({ id, fields })));
  }

  /** Recovers from a gap in the stream by applying each alert's latest transition from the alert records. */
  async applyRecords(): Promise<void> {
    const records = await this.#context.redis.hvals(redisKeys.alertRecords);
    // The records may include an alert that we have not read from the stream yet. Importing it first would mark the
    // previous alert of its rule and device as lost, although the stream has that alert's real end.
    await this.catchUp();
    const transitions = records
      .flatMap((json) => parseLatestAlertRecord(json)?.transition ?? [])
      .filter(
        ({ kind, alert_id: id }) => kind === 'raised' || kind === 'updated' || this.#dispatcher.logs.findAlert(id),
      );
    for (const transition of transitions) this.#dispatcher.import([this.classify(transition)], Date.now());
  }

  /** Catches up, then ends tracked alerts that are still active here but missing from the alert log. */
  async endOrphans(): Promise<void> {
    const active = [...this.#dispatcher.logs.series].flatMap(({ key, alerts }) =>
      alerts.flatMap(({ id, end }) => (end === null ? [{ key, id }] : [])),
    );
    const read = async (hash: string): Promise<readonly (string | null)[]> =>
      active.length === 0
        ? []
        : ((await this.#context.redis.call('hmget', [hash, ...active.map(({ key }) => key)])) as (string | null)[]);
    // Read before the stream, so that a real end in between is applied first.
    const [states, records] = await Promise.all([read(redisKeys.alertState), read(redisKeys.alertRecords)]);
    await this.catchUp();
    for (const [index, { id }] of active.entries()) {
      const json = states[index];
      const state = json ? parseAlertState(json) : undefined;
      if (state?.alertId === id && state.active) continue;
      // The alert may have ended normally, and PostgreSQL may not have caught up yet.
      const last = parseLatestAlertRecord(records[index] ?? '')?.transition;
      if (last?.alert_id === id) this.#dispatcher.import([{ change: last }], Date.now());
      this.#dispatcher.endAsLost(id, Date.now());
    }
  }

  classify(change: AlertChange): ClassifiedAlertChange {
    const { kind, status, actor, rule } = change;
    const isLive = (kind === 'raised' || kind === 'updated') && status === 'Actual' && actor === 'detection';
    return { change, isPublic: isLive && isEarthquake(change, this.#context.registry.rules.get(rule)?.rule) };
  }

  async #applyTransitions(
    entries: readonly { readonly id: string; readonly value: string | undefined }[],
  ): Promise<void> {
    const readable = entries.flatMap(({ id, value }) => {
      const transition = parseTransition(value ?? '');
      if (transition === undefined)
        this.#context.log.error({ entry: id }, 'a transition cannot be read and is not notified');
      return transition === undefined ? [] : [{ id, transition }];
    });
    if (readable.length > 0) await Promise.all([this.#context.directory.refresh(), this.#context.registry.refresh()]);
    const nowMs = Date.now();
    for (const { id: entryId, transition } of readable) {
      // A concurrent read may have applied this entry already.
      if (!isCursorAfter(entryId, this.cursor)) continue;
      const { alert_id: id, decided_us: decidedUs } = transition;
      const isOld = decidedUs / 1000 < nowMs - MAX_NOTIFICATION_AGE_MS;
      if (!isOld || this.#dispatcher.logs.findAlert(id) !== undefined)
        this.#dispatcher.receive(this.classify(transition), nowMs);
    }
    const last = entries.at(-1)?.id;
    if (last !== undefined && isCursorAfter(last, this.cursor)) this.cursor = last;
    this.#isBehind = entries.length === READ_COUNT;
  }

  #applyResults(entries: readonly { readonly id: string; readonly fields: readonly string[] }[]): void {
    for (const { id, fields } of entries) {
      for (const result of JSON.parse(streamFieldValue(fields, 'results') ?? '[]') as JobMessageResult[])
        this.#dispatcher.jobs.finish(result);
      if (isCursorAfter(id, this.resultsCursor)) this.resultsCursor = id;
    }
  }
}
