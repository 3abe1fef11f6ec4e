import type { DeviceState } from '../../../contracts/api/devices.ts';
import type { SensorTile, SensorTiles, SensorTilesQuery, TileMetric } from '../../../contracts/api/overview.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { POSITION_METRIC } from '../../../core/detection/state/reading-evaluation.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { inferFirstContactMs } from '../../../core/telemetry/first-contact.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import type { Actor } from '../../actor.ts';
import { alertVisibleSql, IS_ACKNOWLEDGED_SQL } from '../../alerting/alerts/stored-alert.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { describeMetricWatch, loadRuleTargets } from '../devices/metric-watch.ts';
import { toApiSensorProblems } from '../devices/sensor-health.ts';
import { mergedParts, withoutUnlisted } from '../metrics/charted-metrics.ts';
import { displayFieldsOf, listConfiguredSeries, type ConfiguredSeries } from '../metrics/metric-settings.ts';
import { findStale } from '../readings/find-stale.ts';
import { matchesText, type RosterDevice } from './fleet-roster.ts';
import type { OverviewStores } from './load-overview.ts';
import { withMergedHistories } from './merged-histories.ts';
import { loadDayHistories, type SeriesHistory } from './series-history.ts';
import { withOffsets } from '../calibrations/list-calibrations.ts';
import { withVoids } from '../voids/list-voids.ts';

type TileAlert = NonNullable<SensorTile['alert']>;
type KeyedMetric = Omit<TileMetric, 'stale' | 'label' | 'hidden'> & ConfiguredSeries;

const MAX_METRICS = 4;
/** Metrics per device whose latest reading is looked up, to find those outside their band. */
const MAX_CANDIDATES = 8;
const MAX_HISTORIES = 2;
const HISTORY_TTL_MS = 30_000;
const POSITION_UNITS: ReadonlySet<string | null> = new Set(['lat', 'lon']);
/** Metrics about the hardware rather than about what it measures. */
export const DIAGNOSTIC = /^(?:batt|rssi$|snr$|linkquality$|uptime$|device_temperature$)/i;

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

/** Builds the overview's tiles. The number of statements per page is constant. */
export class SensorTileService {
  readonly #stores: OverviewStores;
  readonly #histories = new TtlCache<readonly SeriesHistory[]>(HISTORY_TTL_MS, 100);

  constructor(stores: OverviewStores) {
    this.#stores = stores;
  }

  async list(
    { zones }: Actor,
    { limit, offset, text, group_by: groupBy, corrected }: SensorTilesQuery,
  ): Promise<SensorTiles> {
    const { database, contacts, roster } = this.#stores;
    const [devices, fleet, problems] = await Promise.all([roster.read(zones), contacts.read(), roster.problems()]);
    const active = await database.query<TileAlert & { device: string }>(ACTIVE_ALERTS, [zones, severitySchema.options]);
    const alerts = new Map(active.rows.map(({ device, ...alert }) => [device, alert]));
    const cancelled = await this.#findCancelled(
      zones,
      devices.filter(({ id }) => !alerts.has(id)),
    );
    const ranked = devices
      .filter((device) => device.kind !== 'station' && matchesText(device, text))
      .map((device) => {
        const [state, alert] = [fleet.stateOf(device), alerts.get(device.id) ?? null];
        const faults = device.disabled ? [] : (problems.get(device.id) ?? []);
        const group = (groupBy === 'site' ? device.site : device.tags[0]) ?? '\uffff';
        const rank = cancelled.has(device.id) ? CANCELLED_RANK : rankOf(device, alert, state, faults.length > 0);
        return { device, state, alert, faults, group, rank };
      })
      .sort((a, b) => a.rank - b.rank || Number(a.group > b.group) - Number(a.group < b.group));
    const page = ranked.slice(offset, offset + limit);
    const metrics = await this.#loadMetrics(
      page.map(({ device }) => device),
      corrected === true,
    );
    const stale = await findStale(this.#stores, fleet, metrics.shown);
    const values = metrics.shown.map(({ label, isHidden, ...metric }, index) => ({
      ...metric,
      ...displayFieldsOf({ label, isHidden }),
      stale: stale[index] ?? true,
    }));
    const items = page.map(({ device: { id, name, site, tags, maintenance }, state, alert, faults }): SensorTile => {
      const shown = values.filter(({ device }) => device === id);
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
    return { items, total: ranked.length };
  }

  /** The cancelled alert of each device that is outside a band. */
  async #findCancelled(zones: Actor['zones'], devices: readonly RosterDevice[]): Promise<ReadonlyMap<string, string>> {
    const { rows } = await this.#stores.database.query<{ device: string; id: string }>(CANCELLED_ALERTS, [zones]);
    const alerts = new Map(rows.toReversed().map(({ device, id }) => [device, id]));
    const affected = devices.filter(
      ({ id, disabled, maintenance }) => alerts.has(id) && !disabled && maintenance === null,
    );
    if (affected.length === 0) return new Map();
    const { shown } = await this.#loadMetrics(affected, true);
    const outside = new Set(
      shown.flatMap(({ device, value, band }) => (sideOfBand(value, band) === undefined ? [] : device)),
    );
    return new Map([...alerts].filter(([device]) => outside.has(device)));
  }

  async #loadMetrics(devices: readonly RosterDevice[], corrected: boolean) {
    const { database } = this.#stores;
    const { candidates: raw, counts, fenced, series } = await this.#listCandidates(devices);
    const kept = await withVoids(database, raw);
    const candidates = corrected ? await withOffsets(database, kept) : kept;
    const latest = await readLatestReadings(database, candidates);
    const read = candidates.map((metric, index): KeyedMetric => {
      const reading = latest[index];
      if (reading === undefined) return metric;
      const at = new Date(reading.timeUs / 1000).toISOString();
      // Rules skip texts.
      const isWatched = metric.watched && typeof reading.value !== 'string';
      return { ...metric, watched: isWatched, value: reading.value ?? reading.sum, at };
    });
    const watched = new Set([...fenced, ...read.flatMap((metric) => (metric.watched ? metric.device : []))]);
    const isOutside = ({ value, band }: KeyedMetric): number => Number(sideOfBand(value, band) !== undefined);
    const byDevice = devices.map(({ id }) =>
      read
        .filter(({ device }) => device === id)
        .sort((a, b) => isOutside(b) - isOutside(a) || Number(a.isHidden) - Number(b.isHidden))
        .slice(0, MAX_METRICS),
    );
    const plotted = byDevice.flatMap((metrics) =>
      metrics
        .filter(({ value }) => typeof value === 'number')
        .filter(({ band }, index) => index === 0 || band !== null)
        .slice(0, MAX_HISTORIES),
    );
    const sources = await withVoids(
      database,
      corrected ? await withOffsets(database, mergedParts(series, plotted)) : [],
    );
    const charted = [...plotted, ...sources];
    const key = JSON.stringify([
      charted.map(({ device, metricId, offsets, voids }) => [device, metricId, offsets?.length, voids]),
      sources.map(({ chartId, untilMs }) => [chartId, untilMs]),
    ]);
    const histories = await this.#histories.get(key, async () =>
      withMergedHistories(await loadDayHistories(database, charted), plotted, sources),
    );
    const shown = byDevice.flat().map((metric) => ({ ...metric, history: histories[plotted.indexOf(metric)] ?? null }));
    return { shown, counts, watched };
  }

  /** Lists each device's metrics without readings, in the order in which they are shown, and the devices whose position is watched. */
  async #listCandidates(devices: readonly RosterDevice[]) {
    const { database, rules } = this.#stores;
    const ids = devices.map(({ id }) => id);
    const series = await listConfiguredSeries(database, ids);
    const listed = await withoutUnlisted(database, series);
    const candidates: KeyedMetric[] = [];
    const counts = new Map<string, number>();
    const fenced = new Set<string>();
    for (const target of await loadRuleTargets(database, ids)) {
      const own: KeyedMetric[] = [];
      for (const metric of listed.filter(({ device }) => device === target.device)) {
        const isPosition = POSITION_UNITS.has(metric.unit);
        const watch = await describeMetricWatch(
          rules,
          target,
          isPosition ? { name: POSITION_METRIC, unit: null } : metric,
        );
        if (isPosition && watch.watched) fenced.add(target.device);
        if (!isPosition) own.push({ ...metric, ...watch, value: null, at: null, history: null });
      }
      counts.set(target.device, own.length);
      // Select watched metrics first, so that one outside its band is found even if it is a diagnostic.
      const selected = own
        .sort((a, b) => Number(b.watched) - Number(a.watched) || Number(a.isHidden) - Number(b.isHidden))
        .slice(0, MAX_CANDIDATES);
      candidates.push(...selected.sort((a, b) => Number(DIAGNOSTIC.test(a.name)) - Number(DIAGNOSTIC.test(b.name))));
    }
    return { candidates, counts, fenced, series };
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
