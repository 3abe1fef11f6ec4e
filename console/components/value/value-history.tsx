import { useMemo, useState } from 'preact/hooks';
import { serverNowMs } from '../../api/clock.ts';
import { useResource } from '../../api/use-resource.ts';
import { TIME_RANGES, type TimeRange as Period } from '../../format/days.ts';
import { NBSP } from '../../format/measures.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { meterTexts } from '../../i18n/meters.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Age } from '../age.tsx';
import { AsyncContent } from '../async-content.tsx';
import { RANGES, rangeUntilNow } from '../chart/chart-controls.tsx';
import { extentOf, toChartLane } from '../chart/chart-model.ts';
import { ConsumptionChart } from '../chart/consumption-chart.tsx';
import { loadReadings } from '../chart/load-chart-data.ts';
import { StateStrip } from '../chart/state-strip.tsx';
import { formatLaneValue } from '../chart/time-chart.tsx';
import { Icon } from '../icon.tsx';
import { SegmentedControl } from '../segmented-control.tsx';
import { LimitChart, thresholdsOfBars, type LimitChartProps } from './limit-chart.tsx';
import { formatProbeValue } from './limit-text.ts';
import { displayUnitOfProbe } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import { Today } from './today.tsx';
import { UnitMenu } from './unit-menu.tsx';
import { useConsumption } from './use-consumption.ts';

/** A week, to match the backtest, or a day for a device that is less than two days old. */
function initialPeriodOf({ device, probe }: ShownValue): Period {
  const isNew = serverNowMs() - Date.parse(device.created_at) < 2 * RANGES.day.lengthMs;
  return isNew || typeof probe.value !== 'number' ? 'day' : 'week';
}

/** The current value, and its chart or strip of states. */
export function ValueHistory(props: Omit<LimitChartProps, 'lane' | 'range'>) {
  const t = valueTexts.value;
  const { shown, draft } = props;
  const { device, probe, at, revision } = shown;
  const [period, setPeriod] = useState(() => initialPeriodOf(shown));
  const isText = typeof probe.value === 'string';
  const { refreshMs } = RANGES[period];
  const history = useResource(
    isText || probe.counter ? undefined : `${period} ${revision}`,
    async (signal) => {
      const range = rangeUntilNow(period);
      return { range, readings: await loadReadings(device.id, range, probe.metric, signal) };
    },
    refreshMs,
  );
  const consumption = useConsumption(shown, period);
  const today = probe.counter && consumption.data.value?.today;
  const readings = history.data.value?.readings;
  const { locale } = userLocale.value;
  const shownUnit = draft?.unit ?? displayUnitOfProbe(probe).unit;
  const lane = useMemo(() => {
    const series = readings?.series[0];
    return readings && series && toChartLane([{ readings, series }], [], shownUnit);
  }, [readings, shownUnit, locale]);
  const describeExtent = (): string | undefined => {
    if (probe.counter) return meterTexts.value.reading(formatProbeValue(probe));
    if (lane === undefined || lane.isBoolean || history.current() === undefined) return undefined;
    const [low, high] = extentOf(lane.lines);
    if (!(low < high)) return undefined;
    return t.extent[period](
      limitTexts.value.range(
        formatLaneValue(lane, low, locale).split(NBSP)[0] ?? '',
        formatLaneValue(lane, high, locale),
      ),
    );
  };
  const extent = describeExtent();
  const isOutdated = shown.isStale || shown.isUnreachable;
  return (
    <>
      <div class="value-reading" data-stale={isOutdated || undefined}>
        {today && <Today {...today} />}
        {!probe.counter && <b class={isText ? 'text' : undefined}>{formatProbeValue(probe)}</b>}{' '}
        <UnitMenu shown={shown} />
        <SegmentedControl
          label={texts.value.device.timeRange}
          value={period}
          choices={TIME_RANGES.map((value) => ({ value, text: texts.value.device.timeRanges[value] }))}
          onChange={setPeriod}
        />
        <span class="soft">
          {isOutdated && <Icon name="clock" />} {isOutdated && `${shown.isUnreachable ? t.notUpdating : t.stale} · `}
          {at !== null && <Age at={at} />}
          {extent !== undefined && ` · ${extent}`}
        </span>
      </div>
      {isText ? (
        <StateStrip
          device={device.id}
          metric={probe.metric}
          period={{ key: `${period} ${revision}`, refreshMs, resolve: () => rangeUntilNow(period) }}
        />
      ) : (
        <div class="value-chart" data-boolean={typeof probe.value === 'boolean' || undefined}>
          {probe.counter ? (
            <AsyncContent from={consumption} keepsPrevious>
              {({ bars }) => (
                <ConsumptionChart
                  key={`${bars.per} ${bars.items.length}`}
                  consumption={bars}
                  thresholds={thresholdsOfBars(bars, props.limit, draft)}
                />
              )}
            </AsyncContent>
          ) : (
            <AsyncContent from={history} keepsPrevious>
              {({ range }) => lane && <LimitChart {...props} {...{ lane, range }} />}
            </AsyncContent>
          )}
        </div>
      )}
    </>
  );
}
