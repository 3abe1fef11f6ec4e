import type { Pool } from 'pg';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceVisibleSql } from '../../actor.ts';
import { ReadBatcher } from '../../read-batcher.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { DEVICE_SUMMARY_COLUMNS, type DeviceSummaryRow } from './device-summary.ts';
import type { DeviceStores } from './presence.ts';

export interface SnapshotDevice extends DeviceSummaryRow {
  /** The name or else the id, in lower case. */
  readonly sorted: string;
  /** The position in the order of ids, which depends on the database's collation. */
  readonly place: number;
  readonly retired: boolean;
  /** The id and tags in lower case, for the text search. */
  readonly terms: readonly string[];
}

/** `byId` has no retired devices. */
export type FleetSnapshot = Readonly<Record<'byName' | 'byId', readonly SnapshotDevice[]>>;

export interface SnapshotStores extends DeviceStores {
  readonly snapshots: FleetSnapshots;
}

const SELECT_DEVICES = `
  SELECT ${DEVICE_SUMMARY_COLUMNS}, lower(coalesce(d.name, d.id)) COLLATE "C" AS sorted, (row_number() OVER (ORDER BY d.id))::int AS place,
    d.retired_at IS NOT NULL AS retired, ARRAY(SELECT lower(term) FROM unnest(d.id || d.tags) term) AS terms
  FROM devices d LEFT JOIN device_clocks c ON c.device_id = d.id WHERE ${deviceVisibleSql('$1')} ORDER BY sorted, d.id COLLATE "C"`;

/**
 * Changes with the registry, when clock offsets are stored, and when a maintenance period ends. `xmin` differs if a
 * restore makes a version recur.
 */
const SELECT_REVISION = `
  SELECT concat_ws(' ', version, xmin, (SELECT sum(envelopes) FROM device_clocks),
    (SELECT min(ends_at) FROM device_maintenance WHERE ends_at > now())) AS revision FROM registry_state`;

/** Matters only for rows that were edited by hand, without a new registry version. */
const MAX_AGE_MS = 60_000;
const MAX_SCOPES = 64;

/**
 * The devices of each zone scope. Every read first asks PostgreSQL whether they have changed, so that it
 * reflects all changes that any process has committed before.
 */
export class FleetSnapshots {
  readonly #database: Pool;
  readonly #revisions = new ReadBatcher<string | undefined>();
  #current: { readonly revision: string | undefined; readonly scopes: TtlCache<FleetSnapshot> } | undefined;

  constructor(database: Pool) {
    this.#database = database;
  }

  async read(zones: ZoneScope): Promise<FleetSnapshot> {
    const revision = await this.#revisions.read('', async () => {
      const { rows } = await queryPrepared<{ revision: string }>(this.#database, SELECT_REVISION);
      return rows[0]?.revision;
    });
    if (this.#current === undefined || this.#current.revision !== revision) {
      this.#current = { revision, scopes: new TtlCache(MAX_AGE_MS, MAX_SCOPES) };
    }
    return await this.#current.scopes.get(JSON.stringify(zones), async () => {
      const { rows } = await this.#database.query<SnapshotDevice>(SELECT_DEVICES, [zones]);
      return { byName: rows, byId: rows.filter(({ retired }) => !retired).sort((a, b) => a.place - b.place) };
    });
  }
}
