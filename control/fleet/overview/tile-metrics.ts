import type { TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';
import { POSITION_METRIC } from '../../../core/detection/state/reading-evaluation.ts';
import { readLatestReadings } from '../../../platform/postgres/readings/read-series.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { loadSeriesAs } from '../readings/series-views.ts';
import type { DeviceDetailStores } from '../devices/load-device-details.ts';
import { describeMetricWatch, loadRuleTargets } from '../devices/metric-watch.ts';
import { mergedParts, withoutUnlisted } from '../metrics/charted-metrics.ts';
import { listConfiguredSeries, type ConfiguredSeries } from '../metrics/metric-settings.ts';
import { withMergedHistories } from './merged-histories.ts';
import { loadDayHistories, type SeriesHistory } from './series-history.ts';
import { TodayLoader } from './today.ts';

type KeyedMetric = Omit<TileMetric, 'stale' | 'label' | 'hidden' | 'counter'> & ConfiguredSeries;

const MAX_METRICS = 4;
/** Metrics per device whose latest reading is looked up, to find those outside their band. */
const MAX_CANDIDATES = 8;
const MAX_HISTORIES = 2;
const MAX_HISTORIES_OF_ALL = 8;
/** These come first, the last of them at the very front, so that they line up in the rows of most devices. */
const LEADING: readonly string[] = ['humidity', 'temperature'];
const HISTORY_TTL_MS = 30_000;
const POSITION_UNITS: ReadonlySet<string | null> = new Set(['lat', 'lon']);
/** Metrics about the hardware rather than about what it measures. */
export const DIAGNOSTIC = /^(?:batt|rssi$|snr$|linkquality$|uptime$|device_temperature$)/i;

/** Which of a device's metrics are read, shown and plotted. */
interface MetricChoice {
  readonly toRead: (all: readonly KeyedMetric[]) => readonly KeyedMetric[];
  readonly toShow: (read: readonly KeyedMetric[]) => readonly KeyedMetric[];
  readonly toPlot: (numbers: readonly KeyedMetric[]) => readonly KeyedMetric[];
}

const isOutside = ({ value, band }: KeyedMetric): boolean => sideOfBand(value, band) !== undefined;
const hiddenLast = (a: KeyedMetric, b: KeyedMetric): number => Number(a.isHidden) - Number(b.isHidden);
const diagnosticsLast = (a: KeyedMetric, b: KeyedMetric): number =>
  Number(DIAGNOSTIC.test(a.name)) - Number(DIAGNOSTIC.test(b.name));
const leadingFirst = (a: KeyedMetric, b: KeyedMetric): number => LEADING.indexOf(b.name) - LEADING.indexOf(a.name);

export const MAIN_METRICS: MetricChoice = {
  // Select watched metrics first, so that one outside its band is found even if it is a diagnostic.
  toRead: (all) =>
    all
      .toSorted((a, b) => Number(b.watched) - Number(a.watched) || hiddenLast(a, b))
      .slice(0, MAX_CANDIDATES)
      .sort(diagnosticsLast),
  toShow: (read) =>
    read.toSorted((a, b) => Number(isOutside(b)) - Number(isOutside(a)) || hiddenLast(a, b)).slice(0, MAX_METRICS),
  toPlot: (numbers) => numbers.filter(({ band }, index) => index === 0 || band !== null).slice(0, MAX_HISTORIES),
};

/** The order depends on neither values nor rules, so a value keeps its place. */
export const ALL_METRICS: MetricChoice = {
  toRead: (all) => all.toSorted((a, b) => diagnosticsLast(a, b) || leadingFirst(a, b)),
  toShow: (read) => read,
  toPlot: (numbers) => numbers.filter(({ isHidden }) => !isHidden).slice(0, MAX_HISTORIES_OF_ALL),
};

/** Loads the values, bands and histories of a page of devices, with a constant number of statements. */
export class TileMetricLoader {
  readonly #stores: DeviceDetailStores;
  readonly #histories = new TtlCache<readonly SeriesHistory[]>(HISTORY_TTL_MS, 100);
  readonly #today = new TodayLoader();

  constructor(stores: DeviceDetailStores) {
    this.#stores = stores;
  }

  async load(ids: readonly string[], choice: MetricChoice, corrected: boolean) {
    const { database } = this.#stores;
    const { candidates: raw, counts, fenced, series } = await this.#listCandidates(ids, choice);
    const view = corrected ? 'corrected' : 'kept';
    const candidates = await loadSeriesAs(database, raw, view);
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
    const byDevice = [...Map.groupBy(read, ({ device }) => device).values()].map(choice.toShow);
    const plotted = byDevice.flatMap((metrics) =>
      choice.toPlot(metrics.filter(({ value }) => typeof value === 'number')),
    );
    const sources = corrected ? mergedParts(series, plotted) : [];
    const charted = await loadSeriesAs(database, [...plotted, ...sources], view);
    const key = JSON.stringify([
      charted.map(({ device, metricId, offsets, voids }) => [device, metricId, offsets?.length, voids]),
      sources.map(({ chartId, untilMs }) => [chartId, untilMs]),
    ]);
    const [histories, today] = await Promise.all([
      this.#histories.get(key, async () =>
        withMergedHistories(await loadDayHistories(database, charted), plotted, sources),
      ),
      this.#today.load(database, byDevice.flat(), series),
    ]);
    const historyOf = new Map(plotted.map((metric, index) => [metric, histories[index]]));
    const shown = byDevice
      .flat()
      .map((metric) => ({ ...metric, history: historyOf.get(metric) ?? null, today: today.get(metric) }));
    return { shown, counts, watched };
  }

  /** Lists each device's metrics without readings, in the order in which they are shown, and the devices whose position is watched. */
  async #listCandidates(ids: readonly string[], choice: MetricChoice) {
    const { database, rules } = this.#stores;
    const series = await listConfiguredSeries(database, ids);
    const listed = Map.groupBy(await withoutUnlisted(database, series), ({ device }) => device);
    const candidates: KeyedMetric[] = [];
    const counts = new Map<string, number>();
    const fenced = new Set<string>();
    // The key of the cached histories depends on this order.
    const targets = (await loadRuleTargets(database, ids)).toSorted(
      (a, b) => Number(a.device > b.device) - Number(a.device < b.device),
    );
    for (const target of targets) {
      const own: KeyedMetric[] = [];
      for (const metric of listed.get(target.device) ?? []) {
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
      candidates.push(...choice.toRead(own));
    }
    return { candidates, counts, fenced, series };
  }
}
