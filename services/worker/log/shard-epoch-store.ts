import type { Pool } from 'pg';

/** Identifies one epoch of a shard's log by its creation time. */
export interface StoredShardEpoch {
  readonly shard: number;
  readonly createdMs: string;
}

/** Records log epochs in PostgreSQL, so that a loss of Redis data can be told apart from a first start. */
export class ShardEpochStore {
  readonly #database: Pool;

  constructor(database: Pool) {
    this.#database = database;
  }

  /** Records the epochs and returns the shards that had none before. */
  async add(epochs: readonly StoredShardEpoch[]): Promise<ReadonlySet<number>> {
    const { rows } = await this.#database.query<{ shard: number }>(
      `WITH wanted AS (SELECT shard, epoch FROM unnest($1::smallint[], $2::text[]) AS w (shard, epoch)),
            added AS (INSERT INTO log_epochs (shard, epoch) SELECT shard, epoch FROM wanted ON CONFLICT DO NOTHING)
       SELECT shard FROM wanted WHERE NOT EXISTS (SELECT 1 FROM log_epochs e WHERE e.shard = wanted.shard)`,
      [epochs.map(({ shard }) => shard), epochs.map(({ createdMs }) => createdMs)],
    );
    return new Set(rows.map(({ shard }) => shard));
  }
}
