import { setTimeout as delay } from 'node:timers/promises';
import type { Pool } from 'pg';
import { RhythmLearner, type DeviceRhythm } from '../../../core/sensor-health/rhythm-learner.ts';
import { SENDS_CHANGES } from '../../../platform/postgres/readings/stale-sql.ts';
import type { OwnedShard } from '../detect/owned-shards.ts';
import { TimeSlicer } from '../time-slicer.ts';

type UnsavedRhythm = readonly [RhythmLearner, DeviceRhythm];

const DEVICES_PER_STATEMENT = 250;

/**
 * Does not wait for a device that somebody is editing, which could deadlock, and returns its id instead. Nothing here is
 * projected, so the registry's version stays.
 */
const STORE_RHYTHMS = `
  WITH learned AS (
    SELECT * FROM jsonb_to_recordset($1::jsonb) AS l (device text, "staleAfterS" float8, series jsonb)),
  locked AS MATERIALIZED (SELECT id FROM devices WHERE id = ANY($2) FOR NO KEY UPDATE SKIP LOCKED),
  of_devices AS (
    UPDATE devices d SET stale_after_s = l."staleAfterS" FROM learned l JOIN locked ON locked.id = l.device
    WHERE d.id = l.device AND d.id = ANY($2) AND d.stale_after_s IS DISTINCT FROM l."staleAfterS"),
  merged AS (
    SELECT m.device_id, m.metric_id,
      CASE WHEN s."isSettled" THEN s."staleAfterS" ELSE greatest(s."staleAfterS", m.stale_after_s) END AS stale_after_s,
      s."sendsChanges" OR (NOT s."isSettled" AND m.sends_changes IS TRUE) AS sends_changes
    FROM learned l JOIN locked ON locked.id = l.device
    CROSS JOIN jsonb_to_recordset(l.series)
      AS s (metric text, "staleAfterS" float8, "sendsChanges" boolean, "isSettled" boolean)
    JOIN metrics m ON m.device_id = l.device AND m.name = s.metric AND m.device_id = ANY($2)),
  of_series AS (
    UPDATE metrics m SET stale_after_s = merged.stale_after_s, sends_changes = merged.sends_changes FROM merged
    WHERE (m.device_id, m.metric_id) = (merged.device_id, merged.metric_id) AND m.device_id = ANY($2)
      AND (m.stale_after_s, ${SENDS_CHANGES}) IS DISTINCT FROM (merged.stale_after_s, merged.sends_changes))
  SELECT id FROM devices WHERE id = ANY($2) EXCEPT SELECT id FROM locked`;

/** Stores after how long the values of this worker's devices are stale, whenever that changes noticeably. */
export class RhythmLoop {
  readonly #database: Pool;
  readonly #learners = new WeakMap<OwnedShard, RhythmLearner>();

  constructor(database: Pool) {
    this.#database = database;
  }

  async pass(shards: readonly OwnedShard[], stop?: AbortSignal): Promise<void> {
    const unsaved: UnsavedRhythm[] = [];
    const turns = new TimeSlicer();
    for (const shard of shards) {
      const learner = await this.#sample(shard, turns);
      for (const rhythm of learner.unsaved.values()) unsaved.push([learner, rhythm]);
    }
    for (let first = 0; first < unsaved.length && stop?.aborted !== true; first += DEVICES_PER_STATEMENT) {
      const startedMs = performance.now();
      await this.#store(unsaved.slice(first, first + DEVICES_PER_STATEMENT));
      // The embedded database has one session, and storing readings has priority.
      await delay(performance.now() - startedMs);
    }
  }

  async #store(batch: readonly UnsavedRhythm[]): Promise<void> {
    const rhythms = batch.map(([, rhythm]) => rhythm);
    const values = [JSON.stringify(rhythms), rhythms.map(({ device }) => device)];
    const { rows } = await this.#database.query<{ id: string }>(STORE_RHYTHMS, values);
    const busy = new Set(rows.map(({ id }) => id));
    for (const [learner, { device }] of batch) if (!busy.has(device)) learner.unsaved.delete(device);
  }

  async #sample(shard: OwnedShard, turns: TimeSlicer): Promise<RhythmLearner> {
    const learner = this.#learners.get(shard) ?? new RhythmLearner();
    this.#learners.set(shard, learner);
    const { sensors, states } = shard.detector;
    for (const [device, monitor] of sensors.all) {
      if (!learner.isDue(monitor)) continue;
      const turn = turns.next();
      if (turn !== undefined) await turn;
      learner.sample(device, monitor, states.series.valuesOf(device));
    }
    return learner;
  }
}
