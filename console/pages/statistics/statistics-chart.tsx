import { useMemo } from 'preact/hooks';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { DAY_MS, HOUR_MS } from '../../../core/time/units.ts';
import { DateTime, SeverityBadge } from '../../components/badges.tsx';
import { toBarLane, type Buckets } from '../../components/chart/bar-lane.ts';
import type { ChartLane, TimeRange } from '../../components/chart/chart-model.ts';
import { TimeChart } from '../../components/chart/time-chart.tsx';
import { texts, type Texts } from '../../i18n/texts.ts';

const LANE_HEIGHT_PX = 72;
const STEP_MS = { hour: HOUR_MS, day: DAY_MS };
const MIN_RATE_AXIS = 0.001;
const MIN_DELAY_AXIS_S = 1;

/** Online devices, readings, alerts, notification delay and rejected messages over time. */
export function StatisticsChart({ statistics }: { readonly statistics: StatisticsResponse }) {
  const t = texts.value;
  const { totals, notes } = statistics;
  const chart = useMemo(() => {
    const startsMs = statistics.steps.map(({ from }) => Date.parse(from));
    const bucketMs = STEP_MS[statistics.step];
    const range: TimeRange = [startsMs[0] ?? 0, (startsMs.at(-1) ?? 0) + bucketMs];
    return { range, spans: [], lanes: lanesOf(statistics, { startsMs, bucketMs }, t) };
  }, [statistics, t]);
  return (
    <div class="chart-frame">
      <TimeChart {...chart} laneHeightPx={LANE_HEIGHT_PX} />
      <ul class="chart-legend">
        {severitiesOf(statistics).map((severity) => (
          <li key={severity}>
            <SeverityBadge severity={severity} /> {totals.alerts[severity]}
          </li>
        ))}
      </ul>
      {notes.silent !== null && (
        <p class="small soft">
          <DateTime at={notes.silent.from} /> ·{' '}
          {t.statistics.offlineAnnotation(notes.silent.devices, notes.silent.zone?.name)}
        </p>
      )}
      {notes.refused !== null && (
        <p class="small soft">
          <DateTime at={notes.refused.from} /> ·{' '}
          {t.statistics.rejectionAnnotation(
            t.rejections[notes.refused.code]?.[0] ?? notes.refused.code,
            notes.refused.devices,
          )}
        </p>
      )}
    </div>
  );
}

const severitiesOf = ({ totals }: StatisticsResponse) =>
  severitySchema.options.filter((severity) => (totals.alerts[severity] ?? 0) > 0);

function lanesOf(statistics: StatisticsResponse, buckets: Buckets, t: Texts): ChartLane[] {
  const words = t.statistics;
  const { steps, to, told } = statistics;
  const online = steps.map(({ devices }) => devices);
  const rejected = steps.map(({ refused }) => refused);
  const rates = steps.map(({ from, readings }, index) => {
    const lengthS = (Date.parse(steps[index + 1]?.from ?? to) - Date.parse(from)) / 1000;
    return readings / Math.max(1, lengthS);
  });
  const alerts = severitiesOf(statistics).map((severity) => ({
    label: t.severity[severity],
    colour: severity.toLowerCase(),
    values: steps.map((step) => step.alerts[severity] ?? 0),
  }));
  const notified = told.alerts.toSorted((a, b) => Date.parse(a.at) - Date.parse(b.at));
  const delays = toBarLane(
    words.delay,
    { startsMs: notified.map(({ at }) => Date.parse(at)), bucketMs: 0 },
    [{ label: words.delay, values: notified.map(({ half_s: medianS }) => medianS) }],
    { unit: 's', minTop: MIN_DELAY_AXIS_S },
  );
  return [
    toBarLane(words.devices, buckets, [{ label: words.devices, values: online }]),
    toBarLane(words.readings, buckets, [{ label: words.readings, values: rates }], { minTop: MIN_RATE_AXIS }),
    toBarLane(words.alertsLane, buckets, alerts),
    ...(notified.length === 0 ? [] : [delays]),
    toBarLane(words.rejected, buckets, [{ label: words.rejected, values: rejected }]),
  ];
}
