import type { Pool } from 'pg';
import type { AdmittedPack } from '../../../contracts/redis/admitted-pack.ts';
import { addClockSample, estimateClockOffset, sampleClockOffset } from '../../../core/telemetry/clock-offset.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import { newestReadingTimeUs } from '../../../core/telemetry/chunk/pack-columns.ts';

/** Clock samples of one device, aggregated since the last flush. */
interface Interval {
  /** Thumbprint of the signing key. Another key may mean another clock. */
  readonly key: string;
  readonly sampleMs: number;
  readonly envelopes: number;
  readonly receivedUs: number;
}

/**
 * Estimates and stores each device's clock offset. Samples are aggregated in memory, and only the smallest of each
 * interval is used, because delays can only make a sample larger. A crash loses one interval and a redelivered envelope
 * is counted twice; neither moves the offset by more than one sample can.
 */
export class ClockOffsetTracker {
  readonly #database: Pool;
  #intervals = new Map<string, Interval>();

  constructor(database: Pool) {
    this.#database = database;
  }

  observe(packs: readonly AdmittedPack[]): void {
    for (const pack of packs) {
      const newestReadingUs = newestReadingTimeUs(pack);
      const sampleMs = sampleClockOffset({ createdUs: pack.created_us, receivedUs: pack.received_us, newestReadingUs });
      if (sampleMs !== undefined)
        this.#add(pack.device, { key: pack.key, sampleMs, envelopes: 1, receivedUs: pack.received_us });
    }
  }

  /** Writes the current interval. If the database is down, the interval continues. */
  async flush(): Promise<void> {
    if (this.#intervals.size === 0) return;
    const ended = this.#intervals;
    this.#intervals = new Map();
    try {
      await this.#store(ended);
    } catch (error) {
      for (const [device, interval] of ended) this.#add(device, interval);
      throw error;
    }
  }

  #add(device: string, { key, sampleMs, envelopes, receivedUs }: Interval): void {
    const found = this.#intervals.get(device);
    const known = found?.key === key ? found : undefined;
    this.#intervals.set(device, {
      key,
      sampleMs: Math.min(sampleMs, known?.sampleMs ?? sampleMs),
      envelopes: envelopes + (known?.envelopes ?? 0),
      receivedUs: Math.max(receivedUs, known?.receivedUs ?? receivedUs),
    });
  }

  async #store(intervals: ReadonlyMap<string, Interval>): Promise<void> {
    await inTransaction(this.#database, async (client) => {
      // Lock in a fixed order to avoid deadlocks: two workers may have seen the same devices.
      const { rows } = await client.query<{ device: string; samples: number[] }>(
        `SELECT device_id AS device, samples_ms AS samples FROM device_clocks WHERE device_id = ANY($1)
         ORDER BY device_id FOR UPDATE`,
        [[...intervals.keys()]],
      );
      const before = new Map(rows.map(({ device, samples }) => [device, samples]));
      const clocks = [...intervals].flatMap(([device, { sampleMs, envelopes, receivedUs }]) => {
        const samples = addClockSample(before.get(device) ?? [], sampleMs);
        const offset = estimateClockOffset(samples);
        return offset === undefined ? [] : [{ device, samples, envelopes, receivedUs, ...offset }];
      });
      await client.query(
        `INSERT INTO device_clocks (device_id, offset_ms, lowest_ms, highest_ms, samples_ms, envelopes, updated_at)
         SELECT device_id, offset_ms, lowest_ms, highest_ms, samples_ms::integer[], envelopes,
                timestamptz 'epoch' + received_us * interval '1 microsecond'
         FROM unnest($1::text[], $2::integer[], $3::integer[], $4::integer[], $5::text[], $6::bigint[], $7::bigint[])
           AS c (device_id, offset_ms, lowest_ms, highest_ms, samples_ms, envelopes, received_us)
         WHERE NOT EXISTS (SELECT FROM erased_devices e WHERE e.device_id = c.device_id
           AND coalesce(e.finished_at, 'infinity') > timestamptz 'epoch' + received_us * interval '1 microsecond')
         ORDER BY device_id
         ON CONFLICT (device_id) DO UPDATE
           SET offset_ms = excluded.offset_ms, lowest_ms = excluded.lowest_ms, highest_ms = excluded.highest_ms,
               samples_ms = excluded.samples_ms, envelopes = device_clocks.envelopes + excluded.envelopes,
               updated_at = greatest(device_clocks.updated_at, excluded.updated_at)`,
        [
          clocks.map(({ device }) => device),
          clocks.map(({ offsetMs }) => offsetMs),
          clocks.map(({ lowestMs }) => lowestMs),
          clocks.map(({ highestMs }) => highestMs),
          // Passed as text, because `unnest` would flatten an array of arrays.
          clocks.map(({ samples }) => `{${samples.join(',')}}`),
          clocks.map(({ envelopes }) => envelopes),
          clocks.map(({ receivedUs }) => receivedUs),
        ],
      );
    });
  }
}
