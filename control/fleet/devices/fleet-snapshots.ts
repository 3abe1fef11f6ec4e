import type { Pool } from 'pg';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceVisibleSql } from '../../actor.ts';
import { ReadBatcher } from '../../read-batcher.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { IN_MAINTENANCE_SQL } from './maintenance-periods.ts';
import type { DeviceStores } from './presence.ts';

/** What it takes to count, filter and sort a device. */
export interface SnapshotDevice {
  readonly id: string;
  /** The name or else the id, in lower case. */
  readonly sorted: string;
  readonly disabled: boolean;
  readonly retired: boolean;
  readonly in_maintenance: boolean;
  readonly tags: readonly string[];
  /** The id and tags in lower case, for the text search. */
  readonly terms: readonly string[];
}

export interface SnapshotStores extends DeviceStores {
  readonly snapshots: FleetSnapshots;
}

const SELECT_DEVICES = `
  SELECT d.id, lower(coalesce(d.name, d.id)) COLLATE "C" AS sorted, d.disabled, d.retired_at IS NOT NULL AS retired,
    ${IN_MAINTENANCE_SQL} AS in_maintenance, d.tags, ARRAY(SELECT lower(term) FROM unnest(d.id || d.tags) term) AS terms
  FROM devices d WHERE ${deviceVisibleSql('$1')} ORDER BY sorted, d.id COLLATE "C"`;

/** Changes with the registry, and when a maintenance period ends. `xmin` differs if a restore makes a version recur. */
const SELECT_REVISION = `
  SELECT concat_ws(' ', version, xmin, (SELECT min(ends_at) FROM device_maintenance WHERE ends_at > now())) AS revision
  FROM registry_state`;

/** Matters only for rows that were edited by hand, without a new registry version. */
const MAX_AGE_MS = 60_000;
const MAX_SCOPES = 64;

/**
 * The devices of each zone scope, sorted by name. Every read first asks PostgreSQL whether they have changed, so that it
 * reflects all changes that any process has committed before.
 */
export class FleetSnapshots {
  readonly #database: Pool;
  readonly #revisions = new ReadBatcher<string | undefined>();
  #current: { readonly revision: string | undefined; readonly scopes: TtlCache<readonly SnapshotDevice[]> } | undefined;

  constructor(database: Pool) {
    this.#database = database;
  }

  async read(zones: ZoneScope): Promise<readonly SnapshotDevice[]> {
    const revision = await this.#revisions.read('', async () => {
      const { rows } = await queryPrepared<{ revision: string }>(this.#database, SELECT_REVISION);
      return rows[0]?.revision;
    });
    if (this.#current === undefined || this.#current.revision !== revision) {
      this.#current = { revision, scopes: new TtlCache(MAX_AGE_MS, MAX_SCOPES) };
    }
    return await this.#current.scopes.get(
      JSON.stringify(zones),
      async () => (await this.#database.query<SnapshotDevice>(SELECT_DEVICES, [zones])).rows,
    );
  }
}
