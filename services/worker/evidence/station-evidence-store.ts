import type { Pool } from 'pg';
import type { StationEvidence } from '../../../contracts/api/alerts.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { OfflineStationDelay } from '../../../core/detection/quorum/offline-delay.ts';
import type { StoredWaveform } from './build-waveform.ts';

export interface StationEvidenceRow {
  readonly device: string;
  readonly position: Position;
  readonly distanceM: number | null;
  readonly noVote: StationEvidence['no_vote'];
  readonly waveform: StoredWaveform | undefined;
}

/** The whole evidence of a single-device alert. */
export interface DeviceEvidenceRow {
  readonly alertId: string;
  readonly device: string;
  readonly waveform: StoredWaveform | undefined;
}

/** An alert that another transaction has locked stays due. Waiting for it could deadlock, and would hold up the others. */
const COMPLETE_DEVICE_EVIDENCE = `
  WITH completed AS (
    UPDATE alerts SET evidence = 'kept', delay = NULL
    WHERE id = ANY(ARRAY(SELECT id FROM alerts WHERE id = ANY($1) FOR NO KEY UPDATE SKIP LOCKED)) RETURNING id),
  given AS (
    SELECT * FROM unnest($1::uuid[], $2::text[], $3::json[]) AS g (id, device_id, waveform) JOIN completed USING (id)),
  others AS (
    DELETE FROM alert_witnesses w USING given g
    WHERE w.alert_id = ANY($1) AND w.alert_id = g.id AND w.device_id <> g.device_id)
  INSERT INTO alert_witnesses (alert_id, device_id, waveform) SELECT id, device_id, waveform FROM given
  ON CONFLICT (alert_id, device_id) DO UPDATE SET position = NULL, distance_m = NULL, no_vote = NULL,
    waveform = coalesce(excluded.waveform, alert_witnesses.waveform)`;

/**
 * Stores a quorum's evidence one station at a time, to keep statements short. Idempotent; `alerts.evidence` records
 * whether the set is complete.
 */
export class StationEvidenceStore {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  async save(alertId: string, { device, position, distanceM, noVote, waveform }: StationEvidenceRow): Promise<void> {
    await this.#database.query(
      `INSERT INTO alert_witnesses (alert_id, device_id, position, distance_m, no_vote, waveform)
       VALUES ($1, $2, ST_SetSRID(ST_MakePoint($3, $4), 4326)::geography, $5, $6, $7)
       ON CONFLICT (alert_id, device_id) DO UPDATE SET position = excluded.position, distance_m = excluded.distance_m,
         no_vote = excluded.no_vote, waveform = coalesce(excluded.waveform, alert_witnesses.waveform)`,
      [
        ...[alertId, device, position.lon, position.lat, distanceM],
        ...[noVote && JSON.stringify(noVote), waveform && JSON.stringify(waveform)],
      ],
    );
  }

  /** Saves the evidence of single-device alerts, and marks it as complete. */
  async saveComplete(rows: readonly DeviceEvidenceRow[]): Promise<void> {
    if (rows.length === 0) return;
    await this.#database.query(COMPLETE_DEVICE_EVIDENCE, [
      rows.map(({ alertId }) => alertId),
      rows.map(({ device }) => device),
      rows.map(({ waveform }) => waveform && JSON.stringify(waveform)),
    ]);
  }

  /** Marks the alert's evidence as preliminary. */
  async markPreliminary(alertId: string): Promise<void> {
    await this.#database.query(`UPDATE alerts SET evidence = 'begun' WHERE id = $1 AND evidence = 'due'`, [alertId]);
  }

  /**
   * Marks the alert's evidence as complete.
   * @param devices the final set of stations; any others from the preliminary copy are deleted
   */
  async markComplete(
    alertId: string,
    devices: readonly string[],
    delay: OfflineStationDelay | undefined,
  ): Promise<void> {
    await this.#database.query('DELETE FROM alert_witnesses WHERE alert_id = $1 AND NOT device_id = ANY($2)', [
      alertId,
      devices,
    ]);
    await this.#database.query(`UPDATE alerts SET evidence = 'kept', delay = $2 WHERE id = $1`, [
      alertId,
      delay && JSON.stringify(delay),
    ]);
  }
}
