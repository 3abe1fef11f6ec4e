import type { DeviceState } from '../../../contracts/api/devices.ts';
import {
  STATUS_HOURS,
  type HourStatus,
  type SensorTile,
  type SensorTiles,
  type SensorTilesQuery,
} from '../../../contracts/api/overview.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { inferFirstContactMs } from '../../../core/telemetry/first-contact.ts';
import { groupNamesOf } from '../../../core/telemetry/sensor-groups.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql, IS_ACKNOWLEDGED_SQL } from '../../alerting/alerts/stored-alert.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { toApiSensorProblems } from '../devices/sensor-health.ts';
import { displayFieldsOf } from '../metrics/metric-settings.ts';
import { findStale } from '../readings/find-stale.ts';
import type { RosterDevice } from './fleet-roster.ts';
import type { OverviewStores } from './load-overview.ts';
import { selectSensors } from './select-sensors.ts';
import { barStartMs, hourOf, toHours, type StatusSpan } from './status-hours.ts';
import { ALL_METRICS, MAIN_METRICS, TileMetricLoader } from './tile-metrics.ts';

type TileAlert = NonNullable<SensorTile['alert']>;

const ACTIVE_ALERTS = `
  SELECT DISTINCT ON (a.subject) a.subject AS device, a.id, a.headline, a.severity, a.status,
    ${IS_ACKNOWLEDGED_SQL} AS acknowledged
  FROM alerts a WHERE a.state = 'active' AND ${alertVisibleSql('$1')}
  ORDER BY a.subject, a.status <> 'Actual', array_position($2::text[], a.severity), a.raised_at DESC`;

/** Devices whose last alert an operator cancelled: its rule stays silent for as long as the condition holds. */
const CANCELLED_ALERTS = `
  SELECT a.subject AS device, a.id FROM alerts a
  JOIN alert_transitions t ON t.alert_id = a.id AND t.version = a.version AND t.actor LIKE 'operator:%'
  WHERE a.state = 'cancelled' AND a.ended_at > now() - interval '30 days' AND ${alertVisibleSql('$1')}
    AND NOT EXISTS (SELECT FROM alerts later WHERE later.rule_id = a.rule_id AND later.subject = a.subject AND later.raised_at > a.raised_at)
  ORDER BY a.ended_at DESC LIMIT 100`;
const CANCELLED_RANK = 19;
/** Shorter than the console's polling interval, so that a single console never gets the same reply twice. */
const RECENT_MS = 4000;
const MAX_RECENT_REPLIES = 100;

/** Lists sensors with their values. The number of statements per page is constant. */
export class SensorTileService {
  readonly #stores: OverviewStores;
  readonly #metrics: TileMetricLoader;
  readonly #recent = new TtlCache<SensorTiles>(RECENT_MS, MAX_RECENT_REPLIES);

  constructor(stores: OverviewStores) {
    this.#stores = stores;
    this.#metrics = new TileMetricLoader(stores);
  }

  async list({ zones }: Actor, { recent = false, ...query }: SensorTilesQuery): Promise<SensorTiles> {
    const key = JSON.stringify([zones, query]);
    if (!recent) this.#recent.invalidate(key);
    return await this.#recent.get(key, async () => await this.#load(zones, query));
  }

  async #load(zones: Actor['zones'], query: SensorTilesQuery): Promise<SensorTiles> {
    const { limit, offset, group_by: grouping, all_metrics: wantsAll = false, corrected = false } = query;
    const { database, contacts, roster } = this.#stores;
    const [sensors, fleet, problems] = await Promise.all([
      selectSensors(roster, zones, query),
      contacts.read(),
      roster.problems(),
    ]);
    const devices = sensors.filter((device) => isInGroup(device, query));
    const active = await database.query<TileAlert & { device: string }>(ACTIVE_ALERTS, [zones, severitySchema.options]);
    const alerts = new Map(active.rows.map(({ device, ...alert }) => [device, alert]));
    const cancelled = await this.#findCancelled(
      zones,
      devices.filter(({ id }) => !alerts.has(id)),
    );
    const ranked = devices.map((device) => {
      const [state, alert] = [fleet.stateOf(device), alerts.get(device.id) ?? null];
      const faults = device.disabled ? [] : (problems.get(device.id) ?? []);
      const group = groupNamesOf(device, grouping)[0] ?? '\uffff';
      const rank = cancelled.has(device.id) ? CANCELLED_RANK : rankOf(device, alert, state, faults.length > 0);
      return { device, state, alert, faults, group, rank };
    });
    if (query.sort === 'condition') {
      ranked.sort((a, b) => a.rank - b.rank || Number(a.group > b.group) - Number(a.group < b.group));
    }
    const page = ranked.slice(offset, offset + limit);
    const ids = page.map(({ device }) => device.id);
    const metrics = await this.#metrics.load(ids, wantsAll ? ALL_METRICS : MAIN_METRICS, corrected);
    const stale = await findStale(this.#stores, fleet, metrics.shown);
    const values = metrics.shown.map(({ label, ...metric }, index) => ({
      ...metric,
      ...displayFieldsOf({ ...metric, label }),
      stale: stale[index] ?? true,
    }));
    const valuesByDevice = Map.groupBy(values, ({ device }) => device);
    const items = page.map(({ device: { id, name, site, tags, maintenance }, state, alert, faults }): SensorTile => {
      const shown = valuesByDevice.get(id) ?? [];
      const timesMs = shown.flatMap(({ at }) => (at === null ? [] : Date.parse(at)));
      const isNew = fleet.find(id) === undefined && inferFirstContactMs(timesMs, Date.now()) !== undefined;
      return {
        id,
        name,
        site,
        tags: [...tags],
        alert,
        maintenance,
        state: state === 'silent' && isNew ? 'online' : state,
        ...toApiSensorProblems(faults),
        cancelled_alert: cancelled.get(id) ?? null,
        metrics: shown,
        metric_count: metrics.counts.get(id) ?? 0,
        watched: metrics.watched.has(id),
      };
    });
    return { ...(wantsAll ? await this.#withHours(zones, items) : { items }), total: ranked.length };
  }

  async #withHours(zones: Actor['zones'], tiles: readonly SensorTile[]): Promise<Omit<SensorTiles, 'total'>> {
    const { spans } = this.#stores;
    const fromMs = barStartMs();
    const ids = tiles.map(({ id }) => id);
    const [alerts, presence] = await Promise.all([spans.readAlerts(zones, fromMs), spans.readPresence(ids, fromMs)]);
    const items = tiles.map((tile) => {
      const recorded = [...(alerts.get(tile.id) ?? []), ...(presence.get(tile.id) ?? [])];
      const current = { status: currentStatusOf(tile), first: STATUS_HOURS - 1, last: STATUS_HOURS - 1 };
      return { ...tile, hours: toHours([...recorded, ...readingSpansOf(tile, fromMs), current]) };
    });
    return { items, hours_from: new Date(fromMs).toISOString() };
  }

  /** The cancelled alert of each device that is outside a band. */
  async #findCancelled(zones: Actor['zones'], devices: readonly RosterDevice[]): Promise<ReadonlyMap<string, string>> {
    const { rows } = await this.#stores.database.query<{ device: string; id: string }>(CANCELLED_ALERTS, [zones]);
    const alerts = new Map(rows.toReversed().map(({ device, id }) => [device, id]));
    const affected = devices.filter(
      ({ id, disabled, maintenance }) => alerts.has(id) && !disabled && maintenance === null,
    );
    if (affected.length === 0) return new Map();
    const { shown } = await this.#metrics.load(
      affected.map(({ id }) => id),
      MAIN_METRICS,
      true,
    );
    const outside = new Set(
      shown.flatMap(({ device, value, band }) => (sideOfBand(value, band) === undefined ? [] : device)),
    );
    return new Map([...alerts].filter(([device]) => outside.has(device)));
  }
}

function isInGroup(device: RosterDevice, { group, ungrouped, group_by: grouping }: SensorTilesQuery): boolean {
  const wanted = ungrouped === true ? null : group;
  return wanted === undefined || groupNamesOf(device, grouping).includes(wanted);
}

/** Presence is only sampled now and then, so the current hour also takes the live state. */
function currentStatusOf({ state, maintenance, metric_count: metricCount }: SensorTile): HourStatus {
  if (maintenance !== null) return 'maintenance';
  if (state === 'disabled' || metricCount === 0) return 'none';
  return state === 'silent' ? 'offline' : 'ok';
}

/** The hours with readings. Presence is not sampled for a backlog from before the device was heard, or while Telltale is down. */
function readingSpansOf({ metrics }: SensorTile, fromMs: number): StatusSpan[] {
  const history = metrics.find((metric) => metric.history !== null)?.history ?? null;
  if (history === null) return [];
  const startMs = Date.parse(history.from);
  return history.min.flatMap((value, bucket) => {
    const hour = hourOf(startMs + bucket * history.step_s * 1000, fromMs);
    return value === null ? [] : { status: 'ok', first: hour, last: hour };
  });
}

/** Worst first: actual alerts by severity, offline, faulty or late, exercises and tests, healthy, in maintenance, disabled. */
function rankOf({ maintenance }: RosterDevice, alert: TileAlert | null, state: DeviceState, hasFault: boolean): number {
  if (alert?.status === 'Actual')
    return 2 * severitySchema.options.indexOf(alert.severity) + Number(alert.acknowledged);
  if (maintenance !== null) return 24;
  if (state === 'silent') return 20;
  if (hasFault || state === 'late') return 21;
  if (alert !== null) return 22;
  return state === 'disabled' ? 25 : 23;
}
