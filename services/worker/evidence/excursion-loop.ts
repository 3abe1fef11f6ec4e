import { SELECT_ALERT_SQL, type StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { outlineExcursion } from '../../../control/alerting/excursions/excursion.ts';
import { isMeasurable, measureExcursion } from '../../../control/alerting/excursions/measure-excursion.ts';
import { preloadExcursions } from '../../../control/alerting/excursions/preload-excursions.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';
import { groupAlerts, saveGroups, type AlertGroup } from './alert-groups.ts';
import type { EvidenceStores } from './evidence-stores.ts';
import { Pacer } from './pacer.ts';

const BATCH_SIZE = 100;
/** An active excursion is measured again after a hundredth of its alert's age, within these bounds. */
const MIN_INTERVAL_MS = 5000;
const MAX_INTERVAL_MS = 60_000;
/** Readings that arrive this long after an alert has ended still count. */
const SETTLE_MS = 60_000;

/** An alert that another transaction has locked stays due. Waiting for it could deadlock, and would hold up the others. */
const SAVE_EXCURSIONS = `
  UPDATE alerts SET excursion = coalesce(m.excursion, alerts.excursion),
    excursion_due_at = now() + m.interval_ms * interval '1 ms'
  FROM unnest($1::uuid[], $2::jsonb[], $3::float8[]) AS m (id, excursion, interval_ms)
  WHERE alerts.id = m.id
    AND alerts.id = ANY(ARRAY(SELECT id FROM alerts WHERE id = ANY($1) FOR NO KEY UPDATE SKIP LOCKED))`;

/** Saves each alert's excursion, so that lists need no readings and the peak outlives their retention. */
export class ExcursionLoop {
  readonly #stores: EvidenceStores;
  readonly #watermark: StorageWatermark;
  readonly #pacer = new Pacer();

  constructor(stores: EvidenceStores, shards: readonly number[]) {
    this.#stores = stores;
    this.#watermark = new StorageWatermark(stores.redis, shards);
  }

  /** Returns whether any alert was due. */
  async pass(stop?: AbortSignal): Promise<boolean> {
    // Newest first, so that the alerts of earlier releases do not hold up current ones.
    const { rows } = await queryPrepared<StoredAlert>(
      this.#stores.read,
      `${SELECT_ALERT_SQL} WHERE a.id IN (
         SELECT id FROM alerts WHERE excursion_due_at <= now() ORDER BY excursion_due_at DESC LIMIT ${BATCH_SIZE})`,
      [null],
    );
    if (rows.length === 0) return false;
    const storedMs = await this.#watermark.readMs();
    const errors = await saveGroups(groupAlerts(rows), (group) => this.#save(group, storedMs, stop), stop);
    if (errors.length > 0) throw new Error('failed to save the excursion of an alert', { cause: errors[0] });
    return true;
  }

  async #save(alerts: AlertGroup, storedMs: number, stop: AbortSignal | undefined): Promise<void> {
    const { read, write } = this.#stores;
    const preloaded = await this.#pacer.run(() => preloadExcursions(read, alerts));
    const excursions: (string | undefined)[] = [];
    for (const alert of alerts) {
      if (stop?.aborted === true) return;
      const measured = await this.#pacer.run(() => measureExcursion(read, alert, preloaded.get(alert)));
      excursions.push(measured && JSON.stringify(measured));
    }
    const ids = alerts.map(({ id }) => id);
    const intervalsMs = alerts.map((alert) => decideIntervalMs(alert, storedMs));
    await this.#pacer.run(() => write.query(SAVE_EXCURSIONS, [ids, excursions, intervalsMs]));
  }
}

/** The time until the excursion is measured again; null if it is final. */
function decideIntervalMs(alert: StoredAlert, storedMs: number): number | null {
  if (!isMeasurable(outlineExcursion(alert))) return null;
  if (alert.state !== 'active') return storedMs >= alert.updated_ms + SETTLE_MS ? null : SETTLE_MS;
  return Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, (storedMs - alert.raised_ms) / 100));
}
