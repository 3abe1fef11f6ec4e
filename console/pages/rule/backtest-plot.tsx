import type { BacktestResult } from '../../../contracts/api/jobs.ts';
import { formatQuantity, formatRoundedNumber } from '../../format/measures.ts';
import { formatTimeOfDay, formatShortDate } from '../../format/times.ts';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';
import { createThresholdScale, type ThresholdScale } from './threshold-scale.ts';

export interface DraggableThreshold {
  readonly value: number;
  readonly unit: string | null;
  readonly activeValue: number | undefined;
  readonly set: (value: number) => void;
}

interface BacktestPlotProps {
  readonly result: BacktestResult;
  /** Undefined for rule kinds without a threshold. */
  readonly limit: DraggableThreshold | undefined;
  /** The lower limit of a range. */
  readonly lower: DraggableThreshold | undefined;
}

const TOP = 16;
const VALUES = 220;
const LANE = 28;
const NARROW = 600;
const LEFT = 92;
const RIGHT = 84;
const TWO_DAYS_MS = 2 * 86_400_000;

/**
 * Plots measured peaks against a draggable threshold, and when the active version and the draft would have raised
 * alerts.
 */
export function BacktestPlot({ result, limit, lower }: BacktestPlotProps) {
  const t = texts.value.rule;
  const localeSettings = userLocale.value;
  const [fromMs, toMs] = [Date.parse(result.from), Date.parse(result.to)];
  const hasValues = limit !== undefined && result.peaks.length > 0;
  const values = hasValues ? VALUES : 0;
  const base = TOP + values;
  const height = base + 2 * LANE + 30;
  const formatTime = (ms: number): string =>
    toMs - fromMs > TWO_DAYS_MS ? formatShortDate(ms, localeSettings) : formatTimeOfDay(ms, localeSettings, 'minute');
  const activeAlerts = [...result.told.filter(({ told_in_force: known }) => known), ...result.no_longer_told];
  return (
    <ResponsiveSvg label={t.plotLabel(result.count, result.count_in_force)} height={height} role="group">
      {(width) => {
        const left = width < NARROW ? 44 : LEFT;
        const x = (ms: number): number => left + ((ms - fromMs) / (toMs - fromMs)) * (width - left - RIGHT);
        const scale = createThresholdScale(
          [
            ...result.peaks.map(({ value }) => value),
            ...[limit, lower].flatMap((each) =>
              each === undefined ? [] : [each.value, each.activeValue ?? each.value],
            ),
          ],
          values,
        );
        const lane = (index: number, name: string, alerts: BacktestResult['told']) => (
          <g key={name}>
            <path class="grid" d={`M${left} ${base + (index + 0.7) * LANE}H${width - RIGHT}`} />
            {width >= NARROW && (
              <text class="lane" x={0} y={base + (index + 0.7) * LANE + 4}>
                {name}
              </text>
            )}
            {alerts.map(({ at, device, cause, told_in_force: isKnown }) => (
              <circle
                key={`${at}${device ?? ''}`}
                class={isKnown ? 'both' : 'one'}
                cx={x(Date.parse(at))}
                cy={base + (index + 0.7) * LANE}
                r={4.5}
              >
                {cause !== null && <title>{cause}</title>}
              </circle>
            ))}
          </g>
        );
        return (
          <>
            {Array.from({ length: 5 }, (_, index) => fromMs + ((toMs - fromMs) / 4) * index)
              .filter((_, index) => width >= NARROW || index % 2 === 0)
              .map((ms, index, all) => (
                <text
                  key={ms}
                  x={x(ms)}
                  y={height - 4}
                  text-anchor={index === 0 ? 'start' : index === all.length - 1 ? 'end' : 'middle'}
                >
                  {formatTime(ms)}
                </text>
              ))}
            {result.version_in_force !== null && lane(0, t.versionShort(result.version_in_force), activeAlerts)}
            {lane(1, result.version_in_force === null ? t.alerts : t.yourChange, result.told)}
            {hasValues && (
              <g transform={`translate(0 ${TOP})`}>
                {scale.ticks.map((tick) => (
                  <g key={tick}>
                    <path class="grid" d={`M${left} ${scale.yOf(tick)}H${width - RIGHT}`} />
                    <text x={left - 8} y={scale.yOf(tick) + 4} text-anchor="end">
                      {formatRoundedNumber(tick, localeSettings.locale)}
                    </text>
                  </g>
                ))}
                {result.peaks.map(({ at, value }) => (
                  <path key={at} class="trace" d={`M${x(Date.parse(at))} ${values}V${scale.yOf(value).toFixed(1)}`} />
                ))}
                <LimitLine
                  label={lower ? t.fields.upperLimit : t.fields.limit}
                  limit={limit}
                  scale={scale}
                  left={left}
                  right={width - RIGHT}
                />
                {lower && (
                  <LimitLine
                    label={t.fields.lowerLimit}
                    limit={lower}
                    scale={scale}
                    left={left}
                    right={width - RIGHT}
                  />
                )}
              </g>
            )}
          </>
        );
      }}
    </ResponsiveSvg>
  );
}

interface LimitLineProps {
  readonly label: string;
  readonly limit: DraggableThreshold;
  readonly scale: ThresholdScale;
  readonly left: number;
  readonly right: number;
}

const KEYS: Readonly<Record<string, number>> = { ArrowUp: -1, ArrowDown: 1, PageUp: -10, PageDown: 10 };

function LimitLine({ label, limit, scale, left, right }: LimitLineProps) {
  const { locale } = userLocale.value;
  const y = scale.yOf(limit.value);
  const text = formatQuantity(limit.value, limit.unit, locale);
  const activeY = limit.activeValue === undefined ? undefined : scale.yOf(limit.activeValue);
  const drag = (event: PointerEvent): void => {
    const svg = (event.currentTarget as SVGGElement).ownerSVGElement;
    if (svg === null) return;
    event.preventDefault();
    const move = ({ clientY }: PointerEvent): void =>
      limit.set(scale.valueAt(clientY - svg.getBoundingClientRect().top - TOP));
    addEventListener('pointermove', move);
    addEventListener('pointerup', () => removeEventListener('pointermove', move), { once: true });
  };
  return (
    <>
      {activeY !== undefined && activeY !== y && <path class="force" d={`M${left} ${activeY}H${right}`} />}
      <path class="limit" d={`M${left} ${y}H${right}`} />
      <g
        class="knob"
        transform={`translate(${right} ${y})`}
        tabIndex={0}
        role="slider"
        aria-label={label}
        aria-orientation="vertical"
        aria-valuenow={limit.value}
        aria-valuetext={text}
        onPointerDown={drag}
        onKeyDown={(event) => {
          const steps = KEYS[event.key];
          if (steps === undefined) return;
          event.preventDefault();
          limit.set(scale.valueAt(y + steps));
        }}
      >
        <rect class="hit-area" x={-16} y={-22} width={100} height={44} />
        <rect class="focus" x={-2} y={-15} width={86} height={30} rx={6} />
        <rect x={1} y={-12} width={80} height={24} rx={4} />
        <text x={41} y={4} text-anchor="middle">
          {text}
        </text>
      </g>
    </>
  );
}
