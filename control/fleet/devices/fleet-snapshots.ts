import type { Pool } from 'pg';
import { queryPrepared } from '../../../platform/postgres/prepared-query.ts';
import { deviceVisibleSql } from '../../actor.ts';
import { ReadBatcher } from '../../read-batcher.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { DEVICE_CLOCK_COLUMNS, DEVICE_SUMMARY_COLUMNS, type DeviceSummaryRow } from './device-summary.ts';
import type { DeviceStores } from './presence.ts';

type Clock = Pick<DeviceSummaryRow, 'heard_ms' | 'offset_ms'>;
type Revisions = Readonly<Record<'devices' | 'clocks', string>>;

export interface SnapshotDevice extends Omit<DeviceSummaryRow, keyof Clock> {
  /** The name or else the id, in lower case. */
  readonly sorted: string;
  /** The position in the order of ids, which depends on the database's collation. */
  readonly place: number;
  readonly retired: boolean;
  /** The id, tags and site in lower case, for the text search. */
  readonly terms: readonly string[];
}

export interface FleetSnapshot {
  readonly byName: readonly SnapshotDevice[];
  /** Without retired devices. */
  readonly byId: readonly SnapshotDevice[];
  readonly withClocks: (devices: readonly SnapshotDevice[]) => Promise<DeviceSummaryRow[]>;
}

export interface SnapshotStores extends DeviceStores {
  readonly snapshots: FleetSnapshots;
}

const SELECT_DEVICES = `
  SELECT ${DEVICE_SUMMARY_COLUMNS}, lower(coalesce(d.name, d.id)) COLLATE "C" AS sorted, (row_number() OVER (ORDER BY d.id))::int AS place,
    d.retired_at IS NOT NULL AS retired, ARRAY(SELECT lower(term) FROM unnest(d.id || d.tags || d.site) term WHERE term IS NOT NULL) AS terms
  FROM devices d WHERE ${deviceVisibleSql('$1')} ORDER BY sorted, d.id COLLATE "C"`;

const SELECT_CLOCKS = `SELECT device_id AS id, ${DEVICE_CLOCK_COLUMNS} FROM device_clocks c`;

/** Devices change with the registry, and when a maintenance period ends. `xmin` differs if a restore makes a version recur. */
const SELECT_REVISIONS = `
  SELECT concat_ws(' ', version, xmin, (SELECT min(ends_at) FROM device_maintenance WHERE ends_at > now())) AS devices,
    concat_ws(' ', version, xmin, (SELECT sum(envelopes) FROM device_clocks)) AS clocks FROM registry_state`;

/** Matters only for rows that were edited by hand, without a new registry version. */
const MAX_AGE_MS = 60_000;
const MAX_SCOPES = 64;

/**
 * The devices of each zone scope. Every read first asks PostgreSQL whether they have changed, so that it
 * reflects all changes that any process has committed before.
 */
export class FleetSnapshots {
  readonly #database: Pool;
  readonly #revisions = new ReadBatcher<Revisions | undefined>();
  /** Workers store clocks every few seconds, which must not reload the devices. */
  readonly #clocks = new TtlCache<ReadonlyMap<string, Clock>>(MAX_AGE_MS, 1);
  #current: { readonly revision: string; readonly scopes: TtlCache<Omit<FleetSnapshot, 'withClocks'>> } | undefined;

  constructor(database: Pool) {
    this.#database = database;
  }

  async read(zones: ZoneScope): Promise<FleetSnapshot> {
    const revisions = await this.#revisions.read(
      '',
      async () => (await queryPrepared<Revisions>(this.#database, SELECT_REVISIONS)).rows[0],
    );
    const { devices: revision = '', clocks = '' } = revisions ?? {};
    if (this.#current?.revision !== revision)
      this.#current = { revision, scopes: new TtlCache(MAX_AGE_MS, MAX_SCOPES) };
    const { byName, byId } = await this.#current.scopes.get(JSON.stringify(zones), async () => {
      const { rows } = await this.#database.query<SnapshotDevice>(SELECT_DEVICES, [zones]);
      return { byName: rows, byId: rows.filter(({ retired }) => !retired).sort((a, b) => a.place - b.place) };
    });
    return { byName, byId, withClocks: (devices) => this.#withClocks(clocks, devices) };
  }

  async #withClocks(revision: string, devices: readonly SnapshotDevice[]): Promise<DeviceSummaryRow[]> {
    const clocks = await this.#clocks.get(revision, async () => {
      const { rows } = await this.#database.query<Clock & { id: string }>(SELECT_CLOCKS);
      return new Map(rows.map((row) => [row.id, row]));
    });
    return devices.map((device) => {
      const clock = clocks.get(device.id);
      return { heard_ms: clock?.heard_ms ?? null, offset_ms: clock?.offset_ms ?? null, ...device };
    });
  }
}
