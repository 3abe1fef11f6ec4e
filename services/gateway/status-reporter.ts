import { z } from 'zod';
import { GATEWAY_LIMITS, type GatewayStatus } from '../../contracts/protocol/gateway.ts';
import type { Logger } from '../../platform/log/logger.ts';
import type { GatewayClock } from './clock.ts';
import { clipMessage } from './control/clip.ts';
import type { DiskQueue } from './queue/disk-queue.ts';

/** Ingest rejects older readings. */
const MAX_CAPACITY_HOURS = 7 * 24;
/** Time constant of the average write rate. */
const RATE_WINDOW_S = 3600;
const MIN_RATE_SAMPLE_S = 10;
const NOTE_TTL_MS = 3_600_000;
const LOG_INTERVAL_MS = 60_000;

export const queueHistorySchema = z.object({
  dropped: z.number(),
  lastDroppedAt: z.number().nullable(),
});
export type QueueHistory = z.output<typeof queueHistorySchema>;

/** Measures the queue, and keeps the latest problem of each kind for the console and the log. */
export class StatusReporter {
  readonly history: QueueHistory;
  readonly #clock: GatewayClock;
  readonly #log: Logger;
  readonly #notes = new Map<string, { text: string; atMs: number; loggedMs: number }>();
  #rate = { bytes: 0, seconds: 0, appendedBytes: 0, atMs: performance.now() };

  constructor(clock: GatewayClock, log: Logger, history: QueueHistory = { dropped: 0, lastDroppedAt: null }) {
    this.#clock = clock;
    this.#log = log;
    this.history = history;
  }

  note(kind: string, text: string): void {
    const atMs = performance.now();
    const loggedMs = this.#notes.get(kind)?.loggedMs ?? -Infinity;
    const isDue = atMs - loggedMs >= LOG_INTERVAL_MS;
    if (isDue) this.#log.warn(text);
    this.#notes.set(kind, { text, atMs, loggedMs: isDue ? atMs : loggedMs });
  }

  resolve(kind: string): void {
    this.#notes.delete(kind);
  }

  countLoss(readings: number): void {
    this.history.dropped += readings;
    this.history.lastDroppedAt = Math.max(0, this.#clock.nowUs() / 1e6);
  }

  /** The current problems, then those of the last hour. */
  notes(current: readonly string[]): string[] {
    const recent = [...this.#notes.values()].filter(({ atMs }) => performance.now() - atMs < NOTE_TTL_MS);
    return [...current, ...recent.map(({ text }) => text)].slice(0, GATEWAY_LIMITS.messages).map(clipMessage);
  }

  queueStatus(queue: DiskQueue, maxBytes: number): GatewayStatus['queue'] {
    const nowS = this.#clock.nowUs() / 1e6;
    const bytesPerS = this.#updateRate(queue.appendedBytes);
    return {
      readings: queue.readings,
      bytes: queue.bytes,
      max_bytes: maxBytes,
      backlog_hours: Math.min(MAX_CAPACITY_HOURS, Math.max(0, nowS - (queue.backlogSinceS ?? nowS)) / 3600),
      capacity_hours: bytesPerS > 0 ? Math.min(MAX_CAPACITY_HOURS, maxBytes / bytesPerS / 3600) : null,
      dropped: this.history.dropped,
      last_dropped_at: this.history.lastDroppedAt,
    };
  }

  /** Exponentially weighted bytes per second; 0 until there is enough to go by. */
  #updateRate(appendedBytes: number): number {
    const [before, atMs] = [this.#rate, performance.now()];
    const elapsedS = (atMs - before.atMs) / 1000;
    const decay = Math.exp(-elapsedS / RATE_WINDOW_S);
    const bytes = before.bytes * decay + appendedBytes - before.appendedBytes;
    const seconds = before.seconds * decay + elapsedS;
    this.#rate = { bytes, seconds, appendedBytes, atMs };
    return seconds < MIN_RATE_SAMPLE_S ? 0 : bytes / seconds;
  }
}
