import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { alertsSchema, type Alert } from '../../../contracts/api/alerts.ts';
import { readingsResponseSchema, type Device, type ReadingsResponse } from '../../../contracts/api/devices.ts';
import { callApi, withQuery } from '../../api/api.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { theme } from '../../app/theme.ts';
import { Panel } from '../../components/layout.tsx';
import { formatQuantity, formatRoundedNumber, unitSymbol } from '../../format/measures.ts';
import { formatTimeOfDay, formatDateTime } from '../../format/times.ts';
import { formatAlertTitle } from '../../components/alert-text.ts';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { EmptyState, AsyncContent } from '../../components/async-content.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { toReadingsPlotData } from './lanes.ts';
import { plotReadings } from './readings-plot.ts';

const RANGE_MS = { minutes: 600_000, hour: 3_600_000, day: 86_400_000, month: 30 * 86_400_000 } as const;
type RangeName = keyof typeof RANGE_MS;
type Range = readonly [from: number, to: number];

/** Refresh interval per time range while not zoomed in; longer ranges change less visibly. */
const REFRESH_INTERVAL_MS: Readonly<Record<RangeName, number>> = {
  minutes: 5000,
  hour: 30_000,
  day: 60_000,
  month: 600_000,
};
const MAX_PAGES = 30;

/** Plots the device's readings; dragging zooms in. */
export function ReadingsPanel({ device }: { readonly device: Device }) {
  const t = texts.value;
  const [length, setLength] = useState<RangeName>('minutes');
  const [zoom, setZoom] = useState<Range | undefined>(undefined);
  const [pointed, point] = useState<number | undefined>(undefined);
  const loaded = useResource(
    `${device.id} ${length} ${zoom?.join() ?? ''}`,
    async (signal) => {
      const to = serverNowMs();
      const range: Range = zoom ?? [to - RANGE_MS[length], to];
      const [readings, alerts] = await Promise.all([
        loadReadings(device.id, range, signal),
        loadAlerts(device.id, range, signal),
      ]);
      return { range, readings, alerts };
    },
    zoom === undefined ? REFRESH_INTERVAL_MS[length] : undefined,
  );
  const shown = loaded.data.value;
  return (
    <Panel
      id="readings"
      title={t.device.readings}
      header={
        <span class="soft small">
          {shown !== undefined && pointed !== undefined
            ? readOut(shown.readings, pointed)
            : shown && measuredIn(shown.readings)}
        </span>
      }
      aside={
        <>
          {zoom !== undefined && (
            <button class="btn" onClick={() => setZoom(undefined)}>
              {t.device.resetZoom}
            </button>
          )}
          <SegmentedControl
            label={t.device.timeRange}
            value={length}
            choices={(Object.keys(RANGE_MS) as RangeName[]).map((value) => ({
              value,
              text: t.device.timeRanges[value],
            }))}
            onChange={(value) => {
              setZoom(undefined);
              setLength(value);
            }}
          />
        </>
      }
    >
      <AsyncContent from={loaded}>
        {(found) =>
          found.readings.series.every(({ at_ms: at }) => at.length === 0) ? (
            <NoReadings device={device} />
          ) : (
            <ReadingsPlot {...found} zoom={(from, to) => setZoom([from, to])} point={point} />
          )
        }
      </AsyncContent>
    </Panel>
  );
}

function NoReadings({ device }: { readonly device: Device }) {
  const t = texts.value.device;
  const newest = Math.max(...device.metrics.map(({ at }) => (at === null ? -Infinity : Date.parse(at))));
  const last = Number.isFinite(newest)
    ? t.lastReading(formatDateTime(newest, userLocale.value, serverNowMs()))
    : undefined;
  return <EmptyState title={t.noReadings} hint={last} />;
}

interface ReadingsPlotProps {
  readonly range: Range;
  readonly readings: ReadingsResponse;
  readonly alerts: readonly Alert[];
  readonly zoom: (from: number, to: number) => void;
  readonly point: (atMs: number | undefined) => void;
}

function ReadingsPlot({ range, readings, alerts, zoom, point }: ReadingsPlotProps) {
  const t = texts.value;
  const localeSettings = userLocale.value;
  const host = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const node = host.current;
    if (node === null) return undefined;
    const measure = (): void => {
      const { paddingLeft, paddingRight } = getComputedStyle(node);
      setWidth(Math.floor(node.clientWidth - parseFloat(paddingLeft) - parseFloat(paddingRight)));
    };
    // Measure synchronously, or the plot would be missing for one frame.
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(node);
    return () => observer.disconnect();
  }, []);
  const colours = theme.value;
  useLayoutEffect(() => {
    if (host.current === null || width === 0) return undefined;
    const marks = alerts.map((alert) => ({
      atMs: Date.parse(alert.raised_at),
      text: `${t.severity[alert.severity]}: ${formatAlertTitle(alert, t)}`,
      shortText: t.severity[alert.severity],
      colour: alert.status === 'Actual' ? alert.severity.toLowerCase() : 'exercise',
    }));
    const plot = plotReadings(host.current, {
      width,
      data: toReadingsPlotData(readings),
      range,
      marks,
      userLocale: localeSettings,
      zoom,
      point,
    });
    return () => plot.destroy();
  }, [width, readings, colours, t]);
  const summaries = readings.series.map(({ metric, unit, min, max }) => {
    const ends = [
      Math.min(...min.map((value) => value ?? Infinity)),
      Math.max(...max.map((value) => value ?? -Infinity)),
    ];
    const [low = '', high = ''] = ends.map((value) => formatQuantity(value, unit, localeSettings.locale));
    return t.device.chartMetricRange(metric, low, high);
  });
  const [from, to] = range.map((ms) => formatDateTime(ms, localeSettings, range[1]));
  return (
    <div
      ref={host}
      class="readings"
      role="img"
      aria-label={t.device.plotLabel(from ?? '', to ?? '', summaries.join(', '))}
    />
  );
}

/** The plot's subtitle: `acceleration, m/s²`, or just the units for other metrics. */
function measuredIn({ series }: ReadingsResponse): string {
  const units = [...new Set(series.map(({ unit }) => unitSymbol(unit)))].filter(Boolean).join(', ');
  const isMotion = series.length > 0 && series.every(({ metric }) => metric.startsWith('acc_'));
  return isMotion ? `${texts.value.device.acceleration}, ${units}` : units;
}

/** The time and values under the pointer. */
function readOut({ from, series }: ReadingsResponse, atMs: number): string {
  const { locale } = userLocale.value;
  const after = atMs - Date.parse(from);
  const values = series.map(({ metric, at_ms: at, min, max }) => {
    const next = at.findIndex((ms) => ms >= after);
    const [low, high] = [min[next], max[next]];
    if (typeof low !== 'number' || typeof high !== 'number') return `${metric} –`;
    return `${metric} ${formatRoundedNumber(Math.abs(low) > Math.abs(high) ? low : high, locale)}`;
  });
  return [formatTimeOfDay(atMs, userLocale.value), ...values].join('   ');
}

async function loadReadings(id: string, [from, to]: Range, signal: AbortSignal): Promise<ReadingsResponse> {
  const query = { from: new Date(from).toISOString(), to: new Date(to).toISOString() };
  const path = `/v1/devices/${encodeURIComponent(id)}/readings`;
  let all = await callApi(readingsResponseSchema, withQuery(path, query), { signal });
  for (let page = 1; page < MAX_PAGES && all.next !== null; page++) {
    all = mergePages(
      all,
      await callApi(readingsResponseSchema, withQuery(path, { ...query, after: all.next }), { signal }),
    );
  }
  return all;
}

/** Merges two pages of readings; a page continues the previous one in time or with further metrics. */
function mergePages(first: ReadingsResponse, second: ReadingsResponse): ReadingsResponse {
  const series = new Map(first.series.map((each) => [each.metric, each]));
  for (const more of second.series) {
    const known = series.get(more.metric);
    series.set(
      more.metric,
      known === undefined
        ? more
        : {
            ...known,
            at_ms: [...known.at_ms, ...more.at_ms],
            min: [...known.min, ...more.min],
            max: [...known.max, ...more.max],
            mean: [...known.mean, ...more.mean],
          },
    );
  }
  return { ...second, series: [...series.values()] };
}

async function loadAlerts(device: string, [from, to]: Range, signal: AbortSignal): Promise<readonly Alert[]> {
  const query = { device, from: new Date(from).toISOString(), to: new Date(to).toISOString(), limit: 20 };
  return (await callApi(alertsSchema, withQuery('/v1/alerts', query), { signal })).items;
}
