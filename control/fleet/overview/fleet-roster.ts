import type { Maintenance } from '../../../contracts/api/maintenance.ts';
import type { SensorProblem } from '../../../core/sensor-health/sensor-problems.ts';
import { foldText } from '../../../core/text/fold-text.ts';
import { evictOldest } from '../../../core/memory/evict-oldest.ts';
import type { LastSeen } from '../../../core/telemetry/last-seen.ts';
import { deviceVisibleSql } from '../../actor.ts';
import { TtlCache } from '../../ttl-cache.ts';
import type { ZoneScope } from '../../zone-scope.ts';
import { CURRENT_MAINTENANCE_SQL } from '../devices/maintenance-periods.ts';
import type { DeviceStores } from '../devices/presence.ts';
import { readSensorProblems } from '../devices/sensor-health.ts';

interface RosterRow {
  readonly id: string;
  readonly name: string | null;
  readonly site: string | null;
  readonly tags: readonly string[];
  readonly disabled: boolean;
  readonly created_ms: number;
  readonly maintenance: Maintenance | null;
  readonly is_mobile: boolean;
  /** Name and unit of the metric to draw as a trace; null without a ground-motion metric. */
  readonly motion: readonly [metric: string, unit: string | null] | null;
  readonly has_other_metrics: boolean;
}

export interface RosterDevice extends RosterRow {
  readonly kind: 'station' | 'sensor' | 'unreported';
}

const IS_MOTION = `m.name ~ '^(acc|vel)_[xyz]$'`;
const SELECT_ROSTER = `
  SELECT d.id, d.name, d.site, d.tags, d.disabled, d.class = 'mobile' AS is_mobile, ${CURRENT_MAINTENANCE_SQL} AS maintenance,
    date_part('epoch', d.created_at) * 1000 AS created_ms,
    (array_agg(json_build_array(m.name, m.unit) ORDER BY right(m.name, 1) DESC, m.name) FILTER (WHERE ${IS_MOTION}))[1] AS motion,
    coalesce(bool_or(NOT ${IS_MOTION}), false) AS has_other_metrics
  FROM devices d LEFT JOIN metrics m ON m.device_id = d.id
  WHERE d.retired_at IS NULL AND ${deviceVisibleSql('$1')} GROUP BY d.id`;

/** Cache lifetime: two milliseconds per device within these bounds, so that a large fleet is read less often. */
const TTL_MS = { min: 1000, max: 20_000 };
/** How long after its expiry `readRecent` still returns a roster. */
const MAX_STALE_MS = 10_000;
const MAX_SCOPES = 100;
const PROBLEMS_TTL_MS = 1000;
/** A device with other metrics is a station from this rate on; below it, motion is incidental, as on a door sensor. */
const MIN_STATION_READINGS_PER_S = 5;

export const byName = new Intl.Collator('en', { numeric: true });

interface CachedRoster {
  devices?: readonly RosterDevice[];
  loading?: Promise<readonly RosterDevice[]> | undefined;
  expiresMs: number;
}

/** The devices of each zone scope, sorted by name. All viewers of a scope share one query. */
export class FleetRoster {
  readonly #stores: DeviceStores;
  readonly #scopes = new Map<string, CachedRoster>();
  readonly #problems = new TtlCache<ReadonlyMap<string, readonly SensorProblem[]>>(PROBLEMS_TTL_MS);

  constructor(stores: DeviceStores) {
    this.#stores = stores;
  }

  async read(zones: ZoneScope): Promise<readonly RosterDevice[]> {
    const cached = this.#cached(zones);
    if (cached.devices !== undefined && performance.now() < cached.expiresMs) return cached.devices;
    return await (cached.loading ??= this.#load(zones, cached).finally(() => (cached.loading = undefined)));
  }

  /** Like `read`, but reloads a recently expired roster in the background, so that a busy database delays no trace. */
  async readRecent(zones: ZoneScope): Promise<readonly RosterDevice[]> {
    const { devices, expiresMs } = this.#cached(zones);
    const fresh = this.read(zones);
    if (devices === undefined || performance.now() > expiresMs + MAX_STALE_MS) return await fresh;
    // A lasting failure is thrown above once the roster is too old.
    fresh.catch(() => undefined);
    return devices;
  }

  /** Sensor problems of the whole fleet, by device. */
  async problems(): Promise<ReadonlyMap<string, readonly SensorProblem[]>> {
    return await this.#problems.get('', async () => await readSensorProblems(this.#stores.redis));
  }

  #cached(zones: ZoneScope): CachedRoster {
    const key = JSON.stringify(zones);
    let cached = this.#scopes.get(key);
    if (cached === undefined) {
      evictOldest(this.#scopes, MAX_SCOPES);
      this.#scopes.set(key, (cached = { expiresMs: 0 }));
    }
    return cached;
  }

  async #load(zones: ZoneScope, cached: CachedRoster): Promise<readonly RosterDevice[]> {
    const { rows } = await this.#stores.database.query<RosterRow>(SELECT_ROSTER, [zones]);
    const fleet = await this.#stores.contacts.read();
    cached.devices = rows
      .map((row) => ({ ...row, kind: kindOf(row, fleet.find(row.id)) }))
      .sort((a, b) => byName.compare(a.name ?? a.id, b.name ?? b.id) || byName.compare(a.id, b.id));
    cached.expiresMs = performance.now() + Math.min(TTL_MS.max, Math.max(TTL_MS.min, 2 * rows.length));
    return cached.devices;
  }
}

function kindOf({ motion, has_other_metrics: hasOthers }: RosterRow, seen: LastSeen | undefined): RosterDevice['kind'] {
  if (motion === null) return hasOthers ? 'sensor' : 'unreported';
  if (!hasOthers) return 'station';
  const { readings = 0, packs = 1, periodUs = Infinity } = seen ?? {};
  return readings / packs / (periodUs / 1e6) >= MIN_STATION_READINGS_PER_S ? 'station' : 'sensor';
}

export function matchesText({ id, name, site, tags }: RosterDevice, text: string | undefined): boolean {
  if (text === undefined) return true;
  const wanted = foldText(text);
  return [id, name, site, ...tags].some((field) => foldText(field ?? '').includes(wanted));
}
