import type { ComponentChildren } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { hasChartData, type ChartLane, type TimeRange } from '../../components/chart/chart-model.ts';
import { loadReadings, spanOfAlert } from '../../components/chart/load-chart-data.ts';
import { TimeChart } from '../../components/chart/time-chart.tsx';
import { Panel } from '../../components/layout.tsx';
import { texts, userLocale } from '../../i18n/texts.ts';
import { DeletedReadingsNote } from './deleted-readings-note.tsx';

interface AlertChartPanelProps {
  readonly alert: AlertDetails;
  readonly title: string;
  readonly metrics: readonly string[];
  /** The chart shows half of the excursion's length before and after it, and at least this much. */
  readonly minMarginMs?: number | undefined;
  /** The lanes for the readings of one metric. */
  readonly lanesOf: (readings: ReadingsResponse) => ChartLane[];
  /** The facts. They get the labels of the plotted metrics with the readings. */
  readonly children: (labelOf: (metric: string) => string) => ComponentChildren;
}

const REFRESH_INTERVAL_MS = 5000;
export const DEFAULT_MARGIN_MS = 300_000;

/** The period to plot. It has no end while the alert is active. */
function plottedRangeOf(alert: AlertDetails, minMarginMs: number, nowMs: number): TimeRange {
  const { fromMs, toMs } = spanOfAlert(alert);
  const marginMs = Math.max(minMarginMs, (Math.min(toMs, nowMs) - fromMs) / 2);
  return [Math.floor(fromMs - marginMs), Math.ceil(Math.max(toMs + marginMs, Date.parse(alert.ended_at ?? '') || 0))];
}

/** The facts of a single-device alert, above a chart of the readings around it. */
export function AlertChartPanel(props: AlertChartPanelProps) {
  const { alert, title, metrics, minMarginMs = DEFAULT_MARGIN_MS, lanesOf, children } = props;
  const [zoom, setZoom] = useState<TimeRange>();
  const { device } = alert;
  const hasChart = device !== null && metrics.length > 0;
  const isLive = zoom === undefined && plottedRangeOf(alert, minMarginMs, now.value)[1] > now.value;
  const loaded = useResource(
    hasChart ? JSON.stringify([alert.id, metrics, spanOfAlert(alert).fromMs, alert.ended_at, zoom]) : undefined,
    async (signal) => {
      const nowMs = Math.ceil(serverNowMs());
      const [fromMs, toMs] = plottedRangeOf(alert, minMarginMs, nowMs);
      // A device's clock may be ahead of the server's.
      const newestMs = Math.max(nowMs, ...alert.transitions.map(({ at }) => Date.parse(at) + 1));
      const range: TimeRange = zoom ?? [fromMs, Math.min(toMs, newestMs)];
      const loads = metrics.map((metric) => loadReadings(device?.id ?? '', range, metric, signal));
      return { range, readings: await Promise.all(loads) };
    },
    isLive ? REFRESH_INTERVAL_MS : undefined,
  );
  const plotted = loaded.data.value?.readings.flatMap(({ series }) => series) ?? [];
  return (
    <Panel
      id="excursion"
      class="excursion has-chart"
      title={title}
      aside={
        zoom !== undefined && (
          <button class="btn" onClick={() => setZoom(undefined)}>
            {texts.value.device.resetZoom}
          </button>
        )
      }
    >
      {children((metric) => plotted.find((series) => series.metric === metric)?.label ?? metric)}
      {hasChart && (
        <AsyncContent from={loaded} keepsPrevious>
          {(found) => (
            <>
              <AlertChart {...found} {...{ alert, lanesOf }} onZoom={setZoom} />
              <DeletedReadingsNote device={device.id} metrics={metrics} range={found.range} />
            </>
          )}
        </AsyncContent>
      )}
    </Panel>
  );
}

interface AlertChartProps extends Pick<AlertChartPanelProps, 'alert' | 'lanesOf'> {
  readonly range: TimeRange;
  readonly readings: readonly ReadingsResponse[];
  readonly onZoom: (range: TimeRange) => void;
}

function AlertChart({ alert, lanesOf, range, readings, onZoom }: AlertChartProps) {
  const spans = useMemo(() => [{ ...spanOfAlert(alert), metric: undefined }], [alert]);
  const lanes = useMemo(() => readings.flatMap(lanesOf).filter(hasChartData), [readings, userLocale.value]);
  if (lanes.length === 0) return <EmptyState title={texts.value.excursion.noReadings} />;
  return (
    <div class="chart-frame">
      <TimeChart {...{ lanes, spans, range, onZoom }} />
    </div>
  );
}
