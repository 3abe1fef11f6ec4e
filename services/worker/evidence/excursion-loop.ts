import { setTimeout as delay } from 'node:timers/promises';
import { SELECT_ALERT_SQL, type StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { outlineExcursion } from '../../../control/alerting/excursions/excursion.ts';
import { isMeasurable, measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';
import type { EvidenceStores } from './evidence-collector.ts';

const BATCH_SIZE = 50;
/** An active excursion is measured again after a hundredth of its alert's age, within these bounds. */
const MIN_INTERVAL_MS = 5000;
const MAX_INTERVAL_MS = 60_000;
/** Readings that arrive this long after an alert has ended still count. */
const SETTLE_MS = 60_000;

/** Saves each alert's excursion, so that lists need no readings and the peak outlives their retention. */
export class ExcursionLoop {
  readonly #stores: EvidenceStores;
  readonly #watermark: StorageWatermark;

  constructor(stores: EvidenceStores, shards: readonly number[]) {
    this.#stores = stores;
    this.#watermark = new StorageWatermark(stores.redis, shards);
  }

  /** Returns whether any alert was due. */
  async pass(stop?: AbortSignal): Promise<boolean> {
    // Newest first, so that the alerts of earlier releases do not hold up current ones.
    const { rows } = await this.#stores.read.query<StoredAlert>(
      `${SELECT_ALERT_SQL} WHERE a.id IN (
         SELECT id FROM alerts WHERE excursion_due_at <= now() ORDER BY excursion_due_at DESC LIMIT ${BATCH_SIZE})`,
      [null],
    );
    if (rows.length === 0) return false;
    const storedMs = await this.#watermark.readMs();
    let firstError: unknown;
    for (const alert of rows) {
      if (stop?.aborted === true) break;
      const startedMs = performance.now();
      // An alert that keeps failing must not block the others.
      await this.#save(alert, storedMs).catch((error: unknown) => (firstError ??= error));
      // The embedded database has one session, and storing readings has priority.
      await delay(performance.now() - startedMs);
    }
    if (firstError !== undefined) throw new Error('failed to save the excursion of an alert', { cause: firstError });
    return true;
  }

  async #save(alert: StoredAlert, storedMs: number): Promise<void> {
    const measured = await measureExcursion(this.#stores.read, alert);
    const isFinal =
      !isMeasurable(outlineExcursion(alert)) || (alert.state !== 'active' && storedMs >= alert.updated_ms + SETTLE_MS);
    const activeIntervalMs = Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, (storedMs - alert.raised_ms) / 100));
    const intervalMs = alert.state === 'active' ? activeIntervalMs : SETTLE_MS;
    await this.#stores.write.query(
      `UPDATE alerts SET excursion = coalesce($2, excursion), excursion_due_at = now() + $3::float8 * interval '1 ms'
       WHERE id = $1`,
      [alert.id, measured && JSON.stringify(measured), isFinal ? null : intervalMs],
    );
  }
}
