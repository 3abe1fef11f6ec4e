import { SELECT_ALERT_SQL, type StoredAlert } from '../../../control/alerting/alerts/stored-alert.ts';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { StorageWatermark } from '../persist/storage-watermark.ts';
import { groupAlerts, saveGroups, type AlertGroup } from './alert-groups.ts';
import { DEVICE_EVIDENCE_AFTER_MS, DeviceEvidenceCollector } from './device-evidence.ts';
import type { EvidenceStores } from './evidence-stores.ts';
import { quorumEventOf } from './quorum-event.ts';
import { QuorumEvidenceCollector } from './quorum-evidence.ts';

/** Allowance for readings that devices have buffered but not sent yet. */
const DEVICE_BUFFER_MS = 5000;
/** Delay after the last trigger before preliminary evidence is saved. */
const PRELIMINARY_DELAY_MS = 12_000;
/** Evidence is finalised after this time even if the quorum alert is still active. */
const MAX_ACTIVE_MS = 600_000;
const BATCH_SIZE = 200;

/** Leaves out single-device alerts whose last readings cannot have arrived yet. Earlier releases stored no kind. */
const SELECT_DUE = `${SELECT_ALERT_SQL}
  WHERE a.evidence IN ('due', 'begun') AND (coalesce(a.rule_kind, 'quorum') = 'quorum'
    OR a.raised_at <= now() - interval '${DEVICE_EVIDENCE_AFTER_MS + DEVICE_BUFFER_MS} ms')
  ORDER BY a.raised_at LIMIT ${BATCH_SIZE}`;

/**
 * Copies the readings around each alert before retention deletes them: a preliminary copy shortly after the alert, and
 * a final one once all readings are stored.
 */
export class EvidenceLoop {
  readonly #stores: EvidenceStores;
  readonly #watermark: StorageWatermark;
  readonly #quorums: QuorumEvidenceCollector;
  readonly #devices: DeviceEvidenceCollector;

  constructor(stores: EvidenceStores, shards: readonly number[]) {
    this.#stores = stores;
    this.#watermark = new StorageWatermark(stores.redis, shards);
    this.#quorums = new QuorumEvidenceCollector(stores);
    this.#devices = new DeviceEvidenceCollector(stores);
  }

  /** Returns whether any alert was due. */
  async pass(stop?: AbortSignal): Promise<boolean> {
    const { rows } = await queryPrepared<StoredAlert>(this.#stores.read, SELECT_DUE, [null]);
    if (rows.length === 0) return false;
    const storedMs = (await this.#watermark.readMs()) - DEVICE_BUFFER_MS;
    const quorums = rows.filter(({ rule_kind: kind }) => kind === 'quorum').map((alert) => [alert]);
    const others = groupAlerts(rows.filter(({ rule_kind: kind }) => kind !== 'quorum'));
    const errors = [
      ...(await saveGroups(quorums, (group) => this.#saveQuorums(group, storedMs), stop)),
      ...(await saveGroups(others, (group) => this.#devices.collect(group, storedMs, stop), stop)),
    ];
    if (errors.length > 0) throw new Error('failed to save the evidence of an alert', { cause: errors[0] });
    return true;
  }

  async #saveQuorums(alerts: AlertGroup, storedMs: number): Promise<void> {
    for (const alert of alerts) await this.#saveQuorum(alert, storedMs);
  }

  async #saveQuorum(alert: StoredAlert, storedMs: number): Promise<void> {
    const event = quorumEventOf(alert, storedMs);
    if (event === undefined) return await this.#devices.collect([alert], storedMs);
    const isOver = alert.state !== 'active' || storedMs >= alert.raised_ms + MAX_ACTIVE_MS;
    if (isOver && storedMs >= event.span.toMs) await this.#quorums.collect(alert, event, true);
    else if (alert.copied === 'due' && storedMs >= (event.votes.at(-1)?.ms ?? 0) + PRELIMINARY_DELAY_MS) {
      await this.#quorums.collect(alert, event, false);
    }
  }
}
