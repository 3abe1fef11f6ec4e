import { useMemo } from 'preact/hooks';
import type { Alert } from '../../../contracts/api/alerts.ts';
import type { Device, ReadingsResponse } from '../../../contracts/api/devices.ts';
import { devicesApi } from '../../../contracts/api/endpoints/devices.ts';
import { ApiError } from '../../api/api-error.ts';
import { callApi } from '../../api/api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { AsyncContent, EmptyState } from '../../components/async-content.tsx';
import { ChartAlertLinks, useChartRange } from '../../components/chart/chart-controls.tsx';
import {
  extentOf,
  groupByAxis,
  hasChartData,
  toChartLane,
  type ChartLane,
  type TimeRange,
} from '../../components/chart/chart-model.ts';
import { lineColour } from '../../components/chart/lane-plot.tsx';
import { loadAlerts, loadReadings, spanOfAlert, useThresholds } from '../../components/chart/load-chart-data.ts';
import { formatLaneValue, TimeChart } from '../../components/chart/time-chart.tsx';
import { DevicePicker, MetricPicker } from '../../components/fleet-pickers.tsx';
import { PageLayout, Panel, Table } from '../../components/layout.tsx';
import { titleOf } from '../../components/metric/metric-actions.ts';
import { chartTexts } from '../../i18n/charts.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import './compare.css';

/** The size of the palette. */
const MAX_DEVICES = 8;

interface ComparedDevice {
  readonly device: Device;
  readonly readings: ReadingsResponse;
  readonly alerts: readonly Alert[];
}

interface Comparison {
  readonly range: TimeRange;
  readonly metric: string | undefined;
  readonly compared: readonly ComparedDevice[];
  /** Ids that do not exist, or are outside the user's zones. */
  readonly unknown: readonly string[];
}

/** One metric of several devices in one chart. The selection is in the URL: `?devices=a,b&metric=temperature`. */
export function ComparePage() {
  const t = chartTexts.value;
  const query = currentUrl.value.searchParams;
  const requested = [...new Set((query.get('devices') ?? '').split(',').filter(Boolean))];
  const ids = requested.slice(0, MAX_DEVICES);
  const chosenMetric = query.get('metric') ?? undefined;
  const period = useChartRange('day');
  const loaded = useResource(
    JSON.stringify([ids, chosenMetric, period.key]),
    (signal) => loadComparison(ids, chosenMetric, period.resolve(), signal),
    period.refreshMs,
  );
  const metric = chosenMetric ?? loaded.data.value?.metric;
  return (
    <PageLayout class="compare" title={t.compare}>
      <div class="columns">
        <DevicePicker
          label={texts.value.frame.devices}
          hint={
            requested.length > MAX_DEVICES ? t.firstDevices(MAX_DEVICES, requested.length) : t.maxDevices(MAX_DEVICES)
          }
          values={ids}
          max={MAX_DEVICES}
          onChange={(values) => updateQueryParams({ devices: values.join(',') })}
        />
        <MetricPicker
          label={t.metric}
          scope={ids.length === 0 ? {} : { devices: ids }}
          values={metric === undefined ? [] : [metric]}
          max={1}
          onChange={([value]) => updateQueryParams({ metric: value })}
        />
      </div>
      <Panel id="comparison" class="has-chart" title={texts.value.device.readings} aside={period.controls}>
        {ids.length === 0 ? (
          <EmptyState title={t.chooseDevices} hint={t.chooseDevicesHint} />
        ) : (
          <AsyncContent from={loaded} keepsPrevious>
            {(comparison) => <ComparisonChart comparison={comparison} onZoom={period.setZoom} />}
          </AsyncContent>
        )}
      </Panel>
    </PageLayout>
  );
}

/** One device after the other, because the embedded database has a single connection. */
async function loadComparison(
  ids: readonly string[],
  chosenMetric: string | undefined,
  range: TimeRange,
  signal: AbortSignal,
): Promise<Comparison> {
  const devices: Device[] = [];
  const unknown: string[] = [];
  for (const id of ids) {
    try {
      devices.push(await callApi(devicesApi.get, { params: { id }, signal }));
    } catch (error) {
      if (!(error instanceof ApiError && (error.status === 404 || error.status === 400))) throw error;
      unknown.push(id);
    }
  }
  const metric = chosenMetric ?? commonestMetricOf(devices);
  const compared: ComparedDevice[] = [];
  for (const device of metric === undefined ? [] : devices) {
    const readings = await loadReadings(device.id, range, metric, signal);
    const alerts = await loadAlerts(device.id, range, signal);
    compared.push({
      device,
      readings,
      alerts: alerts.filter((alert) => (spanOfAlert(alert).metric ?? metric) === metric),
    });
  }
  return { range, metric, compared, unknown };
}

function commonestMetricOf(devices: readonly Device[]): string | undefined {
  const names = devices.flatMap(({ metrics }) =>
    metrics.flatMap(({ name, value }) => (typeof value === 'string' ? [] : name)),
  );
  const count = (name: string): number => names.filter((each) => each === name).length;
  return names.toSorted((a, b) => count(b) - count(a))[0];
}

interface ComparisonChartProps {
  readonly comparison: Comparison;
  readonly onZoom: (range: TimeRange) => void;
}

function ComparisonChart({ comparison, onZoom }: ComparisonChartProps) {
  const t = texts.value;
  const { range, metric, compared, unknown } = comparison;
  const thresholds = useThresholds(compared.map(({ device }) => device));
  const alerts = useMemo(
    () => [...new Map(compared.flatMap((each) => each.alerts).map((alert) => [alert.id, alert])).values()],
    [comparison],
  );
  const spans = useMemo(() => alerts.map(spanOfAlert), [alerts]);
  const lanes = useMemo(() => {
    const sources = compared.flatMap(({ device, readings }, colour) => {
      const [series] = readings.series;
      if (series === undefined) return [];
      const titled = { ...series, label: titleOf(series.metric, series.label) };
      return { label: device.name ?? device.id, colour, readings, series: titled };
    });
    const limits = thresholds?.filter((each) => each.metric === metric);
    return groupByAxis(sources)
      .map((group) => toChartLane(group, limits))
      .filter(hasChartData);
  }, [comparison, thresholds, userLocale.value]);
  return (
    <div class="chart-frame">
      {unknown.length > 0 && <p role="status">{chartTexts.value.unknownDevices(unknown.join(', '))}</p>}
      {lanes.length === 0 ? (
        <EmptyState title={t.device.noReadings} />
      ) : (
        <TimeChart {...{ lanes, spans, range, onZoom }} />
      )}
      {lanes.length > 0 && <SummaryTable devices={compared.map(({ device }) => device)} lanes={lanes} />}
      <ChartAlertLinks alerts={alerts} />
    </div>
  );
}

/** The legend, with each device's extremes in the range. */
function SummaryTable({
  devices,
  lanes,
}: {
  readonly devices: readonly Device[];
  readonly lanes: readonly ChartLane[];
}) {
  const t = chartTexts.value;
  const { locale } = userLocale.value;
  const lines = lanes.flatMap((lane) => lane.lines.map((line) => ({ lane, line })));
  return (
    <Table columns={[t.device, [t.minimum, 'num'], [t.maximum, 'num']]}>
      {devices.map(({ id, name }, colour) => {
        const found = lines.find(({ line }) => line.colour === colour && line.points.length > 0);
        const extremes = found && extentOf([found.line]).map((value) => formatLaneValue(found.lane, value, locale));
        return (
          <tr key={id}>
            <td>
              <i class="swatch" style={{ background: lineColour({ colour }) }} />
              <a href={`/devices/${encodeURIComponent(id)}`}>{name ?? id}</a>
            </td>
            <td class="num">{extremes?.[0] ?? '–'}</td>
            <td class="num">{extremes?.[1] ?? '–'}</td>
          </tr>
        );
      })}
    </Table>
  );
}
