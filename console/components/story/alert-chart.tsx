import { useMemo, useState } from 'preact/hooks';
import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { AlertDetails } from '../../../contracts/api/alerts.ts';
import type { ReadingsResponse } from '../../../contracts/api/devices.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { useResource, type AsyncResource } from '../../api/use-resource.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { AsyncContent, EmptyState } from '../async-content.tsx';
import { hasChartData, type TimeRange } from '../chart/chart-model.ts';
import { loadReadings, spanOfAlert } from '../chart/load-chart-data.ts';
import { TimeChart } from '../chart/time-chart.tsx';
import { titleOf } from '../metric/metric-actions.ts';
import { lanesOfAlert, plottedMetricsOf, plottedRangeOf } from './alert-plot.ts';
import { DeletedReadingsNote } from './deleted-readings-note.tsx';
import { FormulaResults } from './formula-results.tsx';

const REFRESH_INTERVAL_MS = 5000;
const LANE_HEIGHT_PX = 150;
const SMALL_LANE_HEIGHT_PX = 64;

interface AlertReadings {
  readonly range: TimeRange;
  readonly readings: readonly ReadingsResponse[];
}

/** The readings around an alert, or in the period to which the user has zoomed. Undefined if it has nothing to plot. */
function useAlertReadings(alert: AlertDetails, zoom?: TimeRange): AsyncResource<AlertReadings> | undefined {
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

/** The readings around a single-device alert, and a formula's inputs. Dragging zooms in. */
export function AlertChart({ alert }: { readonly alert: AlertDetails }) {
  const [zoom, setZoom] = useState<TimeRange>();
  const loaded = useAlertReadings(alert, zoom);
  const plotted = loaded?.data.value?.readings.flatMap(({ series }) => series) ?? [];
  const labelOf = (metric: string): string => plotted.find((series) => series.metric === metric)?.label ?? metric;
  return (
    <>
      {loaded !== undefined && (
        <AsyncContent from={loaded} keepsPrevious>
          {(found) => (
            <>
              <ReadingLanes {...found} alert={alert} onZoom={setZoom} />
              <DeletedReadingsNote
                device={alert.device?.id ?? ''}
                metrics={plottedMetricsOf(alert)}
                range={found.range}
              />
            </>
          )}
        </AsyncContent>
      )}
      {zoom !== undefined && (
        <button class="btn" onClick={() => setZoom(undefined)}>
          {texts.value.device.resetZoom}
        </button>
      )}
      <FormulaResults alert={alert} labelOf={labelOf} />
    </>
  );
}

const withTitles = (readings: ReadingsResponse): ReadingsResponse => ({
  ...readings,
  series: readings.series.map((series) => ({ ...series, label: titleOf(series.metric, series.label) })),
});

interface ReadingLanesProps extends AlertReadings {
  readonly alert: AlertDetails;
  readonly onZoom: (range: TimeRange) => void;
}

function ReadingLanes({ alert, readings, range, onZoom }: ReadingLanesProps) {
  const drawn = JSON.stringify([periodOf(alert), alert.version]);
  const spans = useMemo(() => [{ ...spanOfAlert(alert), metric: undefined }], [drawn]);
  const lanes = useMemo(
    () => readings.flatMap((each) => lanesOfAlert(alert, withTitles(each))).filter(hasChartData),
    [readings, drawn, userLocale.value],
  );
  if (lanes.length === 0) return <EmptyState title={texts.value.excursion.noReadings} />;
  const isSmall = lanes.length > 1 || lanes[0]?.isBoolean === true;
  return (
    <TimeChart {...{ lanes, spans, range, onZoom }} laneHeightPx={isSmall ? SMALL_LANE_HEIGHT_PX : LANE_HEIGHT_PX} />
  );
}
