import type { Pool } from 'pg';
import type { StationEvidence } from '../../../contracts/api/alerts.ts';
import type { Position } from '../../../core/geo/position.ts';
import type { OfflineStationDelay } from '../../../core/detection/quorum/offline-delay.ts';
import type { StoredWaveform } from './build-waveform.ts';

export interface StationEvidenceRow {
  readonly device: string;
  readonly position: Position | null;
  readonly distanceM: number | null;
  readonly noVote: StationEvidence['no_vote'];
  readonly waveform: StoredWaveform | undefined;
}

/**
 * Stores an alert's evidence one station at a time, to keep statements short. Idempotent; `alerts.evidence` records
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
        ...[alertId, device, position?.lon ?? null, position?.lat ?? null, distanceM],
        ...[noVote && JSON.stringify(noVote), waveform && JSON.stringify(waveform)],
      ],
    );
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
