import { useMemo } from 'preact/hooks';
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { EmptyState } from '../async-content.tsx';
import { hasChartData, type TimeRange } from '../chart/chart-model.ts';
import { loadReadings, spanOfAlert } from '../chart/load-chart-data.ts';
import { TimeChart } from '../chart/time-chart.tsx';
import { lanesOfAlert, plottedMetricsOf, plottedRangeOf } from './alert-plot.ts';

const REFRESH_INTERVAL_MS = 5000;

interface AlertReadings {
  readonly range: TimeRange;
  readonly readings: readonly ReadingsResponse[];
}

/** The readings around an alert, or in the period to which the user has zoomed. Undefined if it has nothing to plot. */
export function useAlertReadings(alert: AlertDetails, zoom?: TimeRange): AsyncResource<AlertReadings> | undefined {
  const { device } = alert;
  const metrics = plottedMetricsOf(alert);
  const hasChart = device !== null && metrics.length > 0;
  const isLive = zoom === undefined && plottedRangeOf(alert, now.value)[1] > now.value;
  const loaded = useResource(
    hasChart ? JSON.stringify([alert.id, metrics, spanOfAlert(alert).fromMs, alert.ended_at, zoom]) : undefined,
    async (signal): Promise<AlertReadings> => {
      const nowMs = Math.ceil(serverNowMs());
      const [fromMs, toMs] = plottedRangeOf(alert, nowMs);
      // A device's clock may be ahead of the server's.
      const newestMs = Math.max(nowMs, ...alert.transitions.map(({ at }) => Date.parse(at) + 1));
      const range: TimeRange = zoom ?? [fromMs, Math.min(toMs, newestMs)];
      const loads = metrics.map((metric) => loadReadings(device?.id ?? '', range, metric, signal));
      return { range, readings: await Promise.all(loads) };
    },
    isLive ? REFRESH_INTERVAL_MS : undefined,
  );
  return hasChart ? loaded : undefined;
}

interface AlertChartProps extends AlertReadings {
  readonly alert: AlertDetails;
  readonly onZoom?: (range: TimeRange) => void;
  readonly laneHeightPx?: number;
}

export function AlertChart({ alert, readings, ...chart }: AlertChartProps) {
  const drawn = JSON.stringify([periodOf(alert), alert.version]);
  const spans = useMemo(() => [{ ...spanOfAlert(alert), metric: undefined }], [drawn]);
  const lanes = useMemo(
    () => readings.flatMap((each) => lanesOfAlert(alert, each)).filter(hasChartData),
    [readings, drawn, userLocale.value],
  );
  if (lanes.length === 0) return <EmptyState title={texts.value.excursion.noReadings} />;
  return (
    <div class="chart-frame">
      <TimeChart {...chart} lanes={lanes} spans={spans} />
    </div>
  );
}
