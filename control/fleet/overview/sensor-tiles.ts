import type { DeviceState } from '../../../contracts/api/devices.ts';
import type { SensorTile, SensorTiles, SensorTilesQuery, TileMetric } from '../../../contracts/api/overview.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { allowedBand, selectBandRules, sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { listSeries, readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { SeriesKey } from '../../../platform/postgres/readings/series-query.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql, IS_ACKNOWLEDGED_SQL } from '../../alerting/alerts/stored-alert.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { toApiSensorProblems } from '../devices/sensor-health.ts';
import { matchesText, type RosterDevice } from './fleet-roster.ts';
import type { OverviewStores } from './load-overview.ts';
import { loadDayHistories, type SeriesHistory } from './series-history.ts';

type TileAlert = NonNullable<SensorTile['alert']>;
type KeyedMetric = TileMetric & SeriesKey;

const MAX_METRICS = 4;
/** Metrics per device whose latest reading is looked up, to find those outside their band. */
const MAX_CANDIDATES = 8;
const MAX_HISTORIES = 2;
const HISTORY_TTL_MS = 30_000;
const POSITION_UNITS: ReadonlySet<string | null> = new Set(['lat', 'lon']);

const ACTIVE_ALERTS = `
  SELECT DISTINCT ON (a.subject) a.subject AS device, a.id, a.headline, a.severity, a.status,
    ${IS_ACKNOWLEDGED_SQL} AS acknowledged
  FROM alerts a WHERE a.state = 'active' AND ${alertVisibleSql('$1')}
  ORDER BY a.subject, a.status <> 'Actual', array_position($2::text[], a.severity), a.raised_at DESC`;

/** Builds the overview's tiles. The number of statements per page is constant. */
export class SensorTileService {
  readonly #stores: OverviewStores;
  readonly #histories = new TtlCache<readonly SeriesHistory[]>(HISTORY_TTL_MS, 100);

  constructor(stores: OverviewStores) {
    this.#stores = stores;
  }

  async list({ zones }: Actor, { limit, offset, text, group_by: groupBy }: SensorTilesQuery): Promise<SensorTiles> {
    const { database, contacts, roster } = this.#stores;
    const [devices, fleet, problems] = await Promise.all([roster.read(zones), contacts.read(), roster.problems()]);
    const active = await database.query<TileAlert & { device: string }>(ACTIVE_ALERTS, [zones, severitySchema.options]);
    const alerts = new Map(active.rows.map(({ device, ...alert }) => [device, alert]));
    const ranked = devices
      .filter((device) => device.kind !== 'station' && matchesText(device, text))
      .map((device) => {
        const [state, alert] = [fleet.stateOf(device), alerts.get(device.id) ?? null];
        const faults = device.disabled ? [] : (problems.get(device.id) ?? []);
        const group = (groupBy === 'site' ? device.site : device.tags[0]) ?? '\uffff';
        return { device, state, alert, faults, group, rank: rankOf(device, alert, state, faults.length > 0) };
      })
      .sort((a, b) => a.rank - b.rank || Number(a.group > b.group) - Number(a.group < b.group));
    const page = ranked.slice(offset, offset + limit);
    const metrics = await this.#loadMetrics(page.map(({ device }) => device));
    const items = page.map(({ device: { id, name, site, tags, maintenance }, state, alert, faults }): SensorTile => ({
      ...{ id, name, site, tags: [...tags], state, alert, maintenance },
      problems: toApiSensorProblems(faults),
      metrics: metrics.shown.filter(({ device }) => device === id),
      metric_count: metrics.counts.get(id) ?? 0,
    }));
    return { items, total: ranked.length };
  }

  async #loadMetrics(devices: readonly RosterDevice[]) {
    const { database } = this.#stores;
    const { candidates, counts } = await this.#listCandidates(devices);
    const latest = await readLatestReadings(database, candidates);
    const read = candidates.map((metric, index): KeyedMetric => {
      const reading = latest[index];
      if (reading === undefined) return metric;
      return { ...metric, value: reading.value ?? reading.sum, at: new Date(reading.timeUs / 1000).toISOString() };
    });
    const isOutside = ({ value, band }: TileMetric): number => Number(sideOfBand(value, band) !== undefined);
    const byDevice = devices.map(({ id }) =>
      read
        .filter(({ device }) => device === id)
        .sort((a, b) => isOutside(b) - isOutside(a))
        .slice(0, MAX_METRICS),
    );
    const plotted = byDevice.flatMap((metrics) =>
      metrics
        .filter(({ value }) => typeof value === 'number')
        .filter(({ band }, index) => index === 0 || band !== null)
        .slice(0, MAX_HISTORIES),
    );
    const key = plotted.map(({ device, metricId }) => `${device} ${metricId}`).join();
    const histories = await this.#histories.get(key, async () => await loadDayHistories(database, plotted));
    const shown = byDevice.flat().map((metric) => ({ ...metric, history: histories[plotted.indexOf(metric)] ?? null }));
    return { shown, counts };
  }

  /** Lists each device's metrics without readings, those with a band first. */
  async #listCandidates(devices: readonly RosterDevice[]) {
    const { database, rules } = this.#stores;
    const ids = devices.map(({ id }) => id);
    const series = (await listSeries(database, ids)).filter(({ unit }) => !POSITION_UNITS.has(unit));
    const { rows: memberships } = await database.query<{ device: string; zone: string }>(
      `SELECT d.id AS device, z.id AS zone FROM devices d JOIN zones z ON ST_Covers(z.area, d.position::geometry)
       WHERE d.id = ANY($1)`,
      [ids],
    );
    const candidates: KeyedMetric[] = [];
    const counts = new Map<string, number>();
    for (const { id, tags } of devices) {
      const target = {
        device: id,
        tags,
        zones: memberships.flatMap(({ device, zone }) => (device === id ? zone : [])),
      };
      const own: KeyedMetric[] = [];
      for (const metric of series.filter(({ device }) => device === id)) {
        const watching = selectBandRules((await rules.applicableTo(target, [metric.name])).rules);
        const band = allowedBand(watching, metric.unit);
        const ruleUnit = band === null ? null : (watching.find(({ unit }) => unit !== undefined)?.unit ?? null);
        own.push({ ...metric, band, rule_unit: ruleUnit, value: null, at: null, history: null });
      }
      counts.set(id, own.length);
      candidates.push(
        ...own.sort((a, b) => Number(a.band === null) - Number(b.band === null)).slice(0, MAX_CANDIDATES),
      );
    }
    return { candidates, counts };
  }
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
