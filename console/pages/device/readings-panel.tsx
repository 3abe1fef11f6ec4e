import { useMemo, useState } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Device, ReadingsResponse } from '../../../contracts/api/devices.ts';
import { withQuery } from '../../api/url.ts';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { EmptyState, AsyncContent } from '../../components/async-content.tsx';
import {
  ChartAlertLinks,
  rangeCovering,
  RANGES,
  useChartRange,
  type RangeName,
} from '../../components/chart/chart-controls.tsx';
import { hasChartData, toChartLane, withSharedAxisSpans, type TimeRange } from '../../components/chart/chart-model.ts';
import {
  loadAlerts,
  loadReadings,
  spanOfAlert,
  useThresholds,
  type MetricThreshold,
} from '../../components/chart/load-chart-data.ts';
import { StateStrip } from '../../components/chart/state-strip.tsx';
import { TimeChart } from '../../components/chart/time-chart.tsx';
import { Panel } from '../../components/layout.tsx';
import { DeleteSelection } from '../../components/metric/delete-selection.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { formatDateTime } from '../../format/times.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { correctionTexts } from '../../i18n/corrections.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { isMotion } from '../gateways/gateway-status.tsx';

/** Each strip polls by itself. */
const MAX_STRIPS = 6;

const newestReadingMs = ({ metrics }: Device): number =>
  Math.max(...metrics.map(({ at }) => (at === null ? -Infinity : Date.parse(at))));

/** A sensor starts with up to a day, a slow one with several readings, and an offline one with its last. */
function initialRangeOf(device: Device): RangeName {
  const newestMs = newestReadingMs(device);
  if (!Number.isFinite(newestMs)) return 'minutes';
  const intervalMs = (device.report_interval_s ?? device.learned_interval_s ?? 0) * 1000;
  const historyMs = serverNowMs() - Date.parse(device.created_at);
  const usualMs = device.metrics.some(({ name }) => isMotion(name)) ? 0 : RANGES.day.lengthMs / 2;
  const wantedMs = Math.max(usualMs, intervalMs * 30);
  return rangeCovering(Math.max(serverNowMs() - newestMs, Math.min(historyMs, wantedMs)));
}

interface ReadingsPanelProps {
  readonly device: Device;
  /** The readings are loaded again when this changes. */
  readonly revision: number;
  readonly onChanged: () => void;
}

/** Plots the device's readings with the thresholds of its rules and its alerts. Dragging zooms in, which also selects readings. */
export function ReadingsPanel({ device, revision, onChanged }: ReadingsPanelProps) {
  const t = texts.value;
  const period = useChartRange(useMemo(() => initialRangeOf(device), [device.id]));
  const [selectedMetric, setSelectedMetric] = useState<string>();
  const thresholds = useThresholds([device]);
  const loaded = useResource(
    `${device.id} ${period.key} ${revision}`,
    async (signal) => {
      const range = period.resolve();
      const [readings, alerts] = await Promise.all([
        loadReadings(device.id, range, undefined, signal),
        loadAlerts(device.id, range, signal),
      ]);
      return { range, readings, alerts };
    },
    period.refreshMs,
  );
  const metric = device.metrics.find(({ value, hidden }) => typeof value !== 'string' && !hidden)?.name;
  const textMetrics = device.metrics.filter(({ value, hidden }) => typeof value === 'string' && !hidden);
  const hasOnlyTexts = metric === undefined && textMetrics.length > 0;
  const zoomIn = (range: TimeRange, dragged: string | undefined): void => {
    period.setZoom(range);
    setSelectedMetric(dragged);
  };
  const showChange = (): void => {
    period.setZoom(undefined);
    onChanged();
  };
  return (
    <Panel
      id="readings"
      class="has-chart"
      title={t.device.readings}
      header={
        metric !== undefined && (
          <a class="small" href={withQuery('/compare', { devices: device.id, metric, ...period.params })}>
            {chartTexts.value.compareWith}
          </a>
        )
      }
      aside={period.controls}
    >
      <AsyncContent from={loaded} keepsPrevious>
        {(found) =>
          (!hasOnlyTexts || found.alerts.length > 0) && (
            <ReadingsChart {...found} {...{ device, thresholds }} onZoom={zoomIn} />
          )
        }
      </AsyncContent>
      {metric !== undefined && (
        <DeleteSelection device={device} metric={selectedMetric ?? metric} range={period.zoom} onChanged={showChange} />
      )}
      {textMetrics.length > 0 && (
        <div class="chart-frame text-history">
          {textMetrics.slice(0, MAX_STRIPS).map(({ name, label }) => (
            <div key={name}>
              <h3>{titleOf(name, label)}</h3>
              <StateStrip device={device.id} metric={name} period={{ ...period, key: `${period.key} ${revision}` }} />
            </div>
          ))}
          {textMetrics.length > MAX_STRIPS && <p class="small soft">{chartTexts.value.moreTexts}</p>}
        </div>
      )}
    </Panel>
  );
}

interface ReadingsChartProps {
  readonly device: Device;
  readonly range: TimeRange;
  readonly readings: ReadingsResponse;
  readonly alerts: readonly Alert[];
  readonly thresholds: readonly MetricThreshold[] | undefined;
  readonly onZoom: (range: TimeRange, metric: string | undefined) => void;
}

function ReadingsChart({ device, range, readings, alerts, thresholds, onZoom }: ReadingsChartProps) {
  const t = texts.value.device;
  const locale = userLocale.value;
  const spans = useMemo(() => alerts.map(spanOfAlert), [alerts]);
  const lanes = useMemo(() => {
    // An active alert is shown with its readings, even if they are hidden.
    const alerting = alerts.flatMap((alert) => (alert.state === 'active' ? [spanOfAlert(alert).metric] : []));
    const shown = readings.series.filter(({ hidden, metric }) => !hidden || alerting.includes(metric));
    const all = shown.map((series) => {
      const limits = thresholds?.filter(({ metric }) => metric === series.metric);
      const label = titleOf(series.metric, series.label);
      return toChartLane([{ readings, series: { ...series, label } }], limits);
    });
    return withSharedAxisSpans(all.filter(hasChartData));
  }, [readings, alerts, thresholds, locale]);
  if (lanes.length === 0 && readings.series.some(({ at_ms: times }) => times.length > 0)) {
    return (
      <div class="chart-frame">
        <EmptyState title={correctionTexts.value.allHidden} />
        <ChartAlertLinks alerts={alerts} />
      </div>
    );
  }
  if (lanes.length === 0) {
    const newestMs = newestReadingMs(device);
    const last = Number.isFinite(newestMs) ? t.lastReading(formatDateTime(newestMs, locale, serverNowMs())) : undefined;
    return <EmptyState title={t.noReadings} hint={last} />;
  }
  return (
    <div class="chart-frame readings">
      <TimeChart {...{ lanes, spans, range, onZoom }} />
      <ChartAlertLinks alerts={alerts} />
    </div>
  );
}
