import { useState } from 'preact/hooks';
import type { Consumption } from '../../../contracts/api/consumption.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { serverNowMs } from '../../api/clock.ts';
import { publicPageSettingsApi } from '../../../contracts/api/endpoints/public-page-settings.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { reloadAllResources } from '../../api/use-resource.ts';
import { withErrorToast } from '../../app/toast.tsx';
import { formatDateTime, formatMonth, formatShortDate, formatTimeOfDay } from '../../format/times.ts';
import { formatConsumption } from '../../format/values.ts';
import { meterTexts } from '../../i18n/meters.ts';
import { userLocale } from '../../i18n/texts.ts';
import { ResponsiveSvg } from '../plot.tsx';
import { valueScaleOf, type ChartLane, type TimeRange } from './chart-model.ts';
import { formatValueTick, LanePlot } from './lane-plot.tsx';
import { axisWidthOf, TIME_AXIS_PX } from './time-chart.tsx';

const HEIGHT_PX = 180;
const VALUE_TICKS = 4;
const LABEL_PX = 64;
/** Zero has a stub, which tells it from a period without data. */
const MIN_BAR_PX = 2;
/** The share of its period's width that a bar fills. */
const BAR_SHARE = 0.75;

interface ConsumptionChartProps {
  readonly consumption: Consumption;
  /** In the display unit. */
  readonly thresholds: readonly number[];
}

/** Each period with its texts, in the installation's time zone. */
function barsOf({ items, per, time_zone: timeZone, ...source }: Consumption) {
  const settings = { ...userLocale.value, timeZone };
  const formatHour = (ms: number): string => formatTimeOfDay(ms, settings, 'minute');
  return items.map((item) => {
    const fromMs = Date.parse(item.from);
    const toMs = Date.parse(item.to);
    const tick = { hour: formatHour, day: formatShortDate, month: formatMonth }[per](fromMs, settings);
    const period = per === 'hour' ? `${formatDateTime(fromMs, settings, serverNowMs())}–${formatHour(toMs)}` : tick;
    const amount = formatConsumption({ ...source, ...item });
    const isRunning = toMs > serverNowMs() && item.consumption !== null;
    return { ...item, fromMs, toMs, tick, text: `${period}: ${isRunning ? meterTexts.value.soFar(amount) : amount}` };
  });
}

/** A counter's consumption as bars. The pointer, or a hidden slider, selects the bar whose value is shown above. */
export function ConsumptionChart({ consumption, thresholds }: ConsumptionChartProps) {
  const t = meterTexts.value;
  const { metric, per, time_zone: timeZone } = consumption;
  const bars = barsOf(consumption);
  const last = bars.length - 1;
  const [selected, setSelected] = useState(last);
  const display = displayIn(consumption.unit, consumption.display_unit);
  const amounts = bars.map((bar) => display.scale(bar.consumption ?? 0));
  const covered = [0, Math.max(...amounts) || 1];
  const lane: ChartLane = { metric, unit: display.unit, isBoolean: false, lines: [], thresholds, covered };
  const scale = valueScaleOf(lane, VALUE_TICKS);
  const left = axisWidthOf(scale.ticks.map((tick) => formatValueTick(lane, scale, tick)));
  const range: TimeRange = [bars[0]?.fromMs ?? 0, bars[last]?.toMs ?? 0];
  const draw = (right: number) => {
    const x = (ms: number): number => left + ((ms - range[0]) / (range[1] - range[0])) * (right - left);
    const y = (amount: number): number => HEIGHT_PX * (1 - amount / scale.high);
    const barsPerLabel = Math.ceil((LABEL_PX * bars.length) / (right - left));
    const drawn = bars.map((bar, index) => {
      const width = x(bar.toMs) - x(bar.fromMs);
      const middle = x(bar.fromMs) + width / 2;
      const top = Math.min(y(amounts[index] ?? 0), HEIGHT_PX - MIN_BAR_PX);
      const box = { x: middle - (width * BAR_SHARE) / 2, y: top, width: width * BAR_SHARE, height: HEIGHT_PX - top };
      return (
        <g
          key={bar.from}
          text-anchor="middle"
          data-selected={index === selected || undefined}
          onPointerEnter={() => setSelected(index)}
        >
          <rect class="slot" x={x(bar.fromMs)} width={width} height={HEIGHT_PX} />
          {bar.consumption !== null && <rect class="bar" data-estimated={bar.estimated || undefined} {...box} />}
          {bar.consumption === null && (
            <text x={middle} y={HEIGHT_PX - MIN_BAR_PX}>
              ×
            </text>
          )}
          {(last - index) % barsPerLabel === 0 && (
            <text x={middle} y={HEIGHT_PX + TIME_AXIS_PX - 4}>
              {bar.tick}
            </text>
          )}
        </g>
      );
    });
    return (
      <>
        <pattern id="estimated" width="4" height="4" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
          <rect width="1.5" height="4" />
        </pattern>
        {drawn}
        <LanePlot
          {...{ lane, scale, range }}
          spans={[]}
          geometry={{ left, right, height: HEIGHT_PX, x, y }}
          timeTicks={[]}
        />
      </>
    );
  };
  return (
    <div class="chart consumption">
      <p class="figures">
        <b>{bars[selected]?.text}</b> {t.total}: {formatConsumption(consumption)}
      </p>
      <input
        class="sr"
        type="range"
        max={last}
        value={selected}
        aria-label={t.bars[per]}
        aria-valuetext={bars[selected]?.text}
        onInput={(event) => setSelected(event.currentTarget.valueAsNumber)}
      />
      <ResponsiveSvg label={t.bars[per]} height={HEIGHT_PX + TIME_AXIS_PX}>
        {(width) => draw(width - LABEL_PX / 4)}
      </ResponsiveSvg>
      {bars.some((bar) => bar.estimated) && <p class="estimated">{t.estimated}</p>}
      {bars.some((bar) => bar.consumption === null) && <p>× {t.noData}</p>}
      {timeZone !== userLocale.value.timeZone && <TimeZoneNote timeZone={timeZone} />}
    </div>
  );
}

function TimeZoneNote({ timeZone }: { readonly timeZone: string }) {
  const t = meterTexts.value;
  const own = userLocale.value.timeZone;
  const adopt = withErrorToast(async () => {
    await callApi(publicPageSettingsApi.change, { body: { time_zone: own } });
    reloadAllResources();
  });
  return (
    <p>
      {t.timeZone(timeZone)}{' '}
      {mayCall(publicPageSettingsApi.change) && (
        <button type="button" class="btn" onClick={() => void adopt()}>
          {t.useTimeZone(own)}
        </button>
      )}
    </p>
  );
}
