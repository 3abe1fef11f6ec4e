import type { ComponentChildren } from 'preact';
import type { StatisticsResponse } from '../../../contracts/api/statistics.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { formatNumber, formatSignificant } from '../../format/measures.ts';
import { formatTimeOfDay, formatShortDate } from '../../format/times.ts';
import { ResponsiveSvg } from '../../components/plot.tsx';
import { userLocale, texts, type Texts } from '../../i18n/texts.ts';
import { delayTexts } from './delay-texts.ts';
import { SeverityIconStack } from './severity-icon-stack.tsx';

const LANE = 84;
const TOP = 8;
/** Offset of a lane's baseline from its top, and the height of its data above the baseline. */
const FLOOR = 76;
const HEIGHT = 62;
const NARROW = 600;
/** An annotation closer than this to the plot's edge is aligned to that edge instead of centred. */
const NOTE_WIDTH = 90;

interface LaneLayout {
  readonly x: (step: number) => number;
  readonly floor: number;
  readonly isSmall: boolean;
}

interface Lane {
  readonly name: string;
  /** The lane's main statistic, shown at its right end above the secondary one in `more`. */
  readonly value: string;
  readonly more: string;
  /** The value at the top of the lane; its baseline is zero. */
  readonly scale?: string;
  readonly draw: (place: LaneLayout) => ComponentChildren;
}

export const hasData = ({ devices, readings, refused, alerts }: StatisticsResponse['steps'][number]): boolean =>
  devices + readings + refused + Object.keys(alerts).length > 0;

/** Stacked time series: online devices, readings, alerts, notification delay and rejected messages. */
export function StatisticsTimeline({ statistics }: { readonly statistics: StatisticsResponse }) {
  const localeSettings = userLocale.value;
  const { steps, step } = statistics;
  const startsMs = steps.map(({ from }) => Date.parse(from));
  const lanes = lanesOf(statistics, texts.value, localeSettings.locale);
  const bottom = TOP + lanes.length * LANE;
  return (
    <ResponsiveSvg label={texts.value.statistics.lanesLabel} height={bottom + 24}>
      {(width) => {
        const isSmall = width < NARROW;
        const left = isSmall ? 0 : 148;
        const right = isSmall ? 0 : 112;
        const x = (index: number): number => left + (index / steps.length) * (width - left - right);
        const every = Math.max(1, Math.ceil(steps.length / (isSmall ? 3 : 6)));
        return (
          <>
            {startsMs.map(
              (ms, index) =>
                index % every === 0 && (
                  <g key={ms}>
                    <path class="grid" d={`M${x(index)} ${TOP}V${bottom + 2}`} />
                    <text x={x(index)} y={bottom + 20} text-anchor={index === 0 && isSmall ? 'start' : 'middle'}>
                      {step === 'day'
                        ? formatShortDate(ms, localeSettings)
                        : formatTimeOfDay(ms, localeSettings, 'minute')}
                    </text>
                  </g>
                ),
            )}
            {lanes.map(({ name, value, more, scale, draw }, index) => {
              const top = TOP + index * LANE;
              return (
                <g key={name}>
                  <text class="name" x={0} y={top + (isSmall ? 10 : 34)}>
                    {name}
                  </text>
                  {draw({ x, floor: top + FLOOR, isSmall })}
                  <text
                    class="note"
                    x={isSmall ? 0 : left - 6}
                    y={top + FLOOR - HEIGHT + (isSmall ? 12 : 4)}
                    text-anchor={isSmall ? 'start' : 'end'}
                  >
                    {scale}
                  </text>
                  {isSmall ? (
                    <text x={width} y={top + 10} text-anchor="end">
                      <tspan class="strong">{value}</tspan>
                      {value !== '' && more !== '' && ' · '}
                      {more}
                    </text>
                  ) : (
                    <>
                      <text class="now" x={width} y={top + 32} text-anchor="end">
                        {value}
                      </text>
                      <text x={width} y={top + 50} text-anchor="end">
                        {more}
                      </text>
                    </>
                  )}
                </g>
              );
            })}
          </>
        );
      }}
    </ResponsiveSvg>
  );
}

function lanesOf(statistics: StatisticsResponse, all: Texts, locale: string): readonly Lane[] {
  const t = all.statistics;
  const { steps, step, now, totals, told, notes } = statistics;
  const number = (value: number): string => formatNumber(value, locale);
  const seconds = (value: number): string => `${formatNumber(value, locale, value < 10 ? 1 : 0)} s`;
  const startsMs = steps.map(({ from }) => Date.parse(from));
  const endMs = Date.parse(statistics.to);
  const endOf = (index: number): number => startsMs[index + 1] ?? endMs;
  const stepAt = (timestamp: string): number => startsMs.findLastIndex((ms) => ms <= Date.parse(timestamp));
  const rates = steps.map(({ readings }, index) => {
    return readings / Math.max(1, (endOf(index) - (startsMs[index] ?? 0)) / 1000);
  });
  const online = steps.map(({ devices }) => devices);
  const maxDevices = Math.max(now.devices, ...online, 1);
  const maxRate = Math.max(...rates) || 1;
  const first = Math.max(0, steps.findIndex(hasData));
  const alerts = severitySchema.options.reduce((sum, severity) => sum + (totals.alerts[severity] ?? 0), 0);
  const severe = (totals.alerts.Severe ?? 0) + (totals.alerts.Extreme ?? 0);
  return [
    {
      name: t.devices,
      value: t.onlineOfTotal(number(now.online), number(now.devices)),
      more: t.now,
      scale: number(maxDevices),
      draw: (place) => (
        <>
          <StepArea values={online} max={maxDevices} first={first} place={place} />
          {notes.silent !== null && (
            <Note
              at={stepAt(notes.silent.from) + 0.5}
              count={steps.length}
              y={place.isSmall ? place.floor - 5 : place.floor - HEIGHT - 5}
              place={place}
            >
              {t.offlineAnnotation(notes.silent.devices, notes.silent.zone?.name)}
            </Note>
          )}
        </>
      ),
    },
    {
      name: t.readings,
      value: number(now.readings_per_s),
      more: t.now,
      scale: formatSignificant(maxRate, locale, 2),
      draw: (place) => <StepArea values={rates} max={maxRate} first={first} place={place} />,
    },
    {
      name: t.alertsLane,
      value: number(alerts),
      more: severe > 0 ? t.severe(severe) : '',
      draw: ({ x, floor, isSmall }) => (
        <>
          <Baseline x={x} floor={floor} count={steps.length} />
          {steps.map(({ from, alerts: counts }, index) => (
            <SeverityIconStack key={from} counts={counts} x={x(index + 0.5)} floor={floor} isSmall={isSmall} />
          ))}
        </>
      ),
    },
    // Omit the delay lane if no notification was delivered.
    ...(told.slowest_s === null
      ? []
      : [
          {
            name: delayTexts.value.name,
            value: told.median_s === null ? '' : seconds(told.median_s),
            more: delayTexts.value.slowest(seconds(told.slowest_s)),
            scale: seconds(Math.max(told.slowest_s, 1)),
            draw: ({ x, floor }: LaneLayout) => (
              <>
                <Baseline x={x} floor={floor} count={steps.length} />
                {told.alerts.map(({ at, half_s: medianS }) => {
                  const index = stepAt(at);
                  const begins = startsMs[index] ?? 0;
                  const within = (Date.parse(at) - begins) / Math.max(1, endOf(index) - begins);
                  const y = floor - (medianS / Math.max(told.slowest_s ?? 1, 1)) * HEIGHT;
                  return <circle key={at} cx={x(index + within)} cy={y} r={3.5} fill="var(--trace)" />;
                })}
              </>
            ),
          },
        ]),
    {
      name: t.rejected,
      value: number(totals.refused),
      more: t.alertsInCurrentBucket(number(steps.at(-1)?.refused ?? 0), step === 'day'),
      scale: totals.refused === 0 ? '' : number(Math.max(...steps.map(({ refused }) => refused))),
      draw: (place) => (
        <>
          <Baseline x={place.x} floor={place.floor} count={steps.length} />
          <Bars values={steps.map(({ refused }) => refused)} place={place} />
          {notes.refused !== null && (
            <BarNote step={stepAt(notes.refused.from)} count={steps.length} place={place}>
              {t.rejectionAnnotation(
                all.rejections[notes.refused.code]?.[0] ?? notes.refused.code,
                notes.refused.devices,
              )}
            </BarNote>
          )}
        </>
      ),
    },
  ];
}

interface StepAreaProps {
  readonly values: readonly number[];
  readonly max: number;
  /** The first step with data. Before it, the installation may not have existed. */
  readonly first: number;
  readonly place: LaneLayout;
}

function StepArea({ values, max, first, place: { x, floor } }: StepAreaProps) {
  const y = (value: number): number => floor - (value / max) * HEIGHT;
  const line = values
    .slice(first)
    .map((value, at) => `${at === 0 ? `M${x(first)} ` : 'V'}${y(value).toFixed(1)}H${x(first + at + 1).toFixed(1)}`)
    .join('');
  return (
    <>
      <path class="area" d={`${line}V${floor}H${x(first)}z`} />
      <path class="trace strong-line" d={line} />
    </>
  );
}

function Baseline({ x, floor, count }: Pick<LaneLayout, 'x' | 'floor'> & { readonly count: number }) {
  return <path class="floor" d={`M${x(0)} ${floor}H${x(count)}`} />;
}

function Bars({ values, place: { x, floor } }: Pick<StepAreaProps, 'values' | 'place'>) {
  const max = Math.max(...values, 1);
  return (
    <>
      {values.map((value, index) => {
        const height = Math.max(2, (value / max) * HEIGHT);
        return (
          value > 0 && (
            <rect
              key={index}
              class="refused"
              x={x(index) + 1}
              y={floor - height}
              width={Math.max(1, x(1) - x(0) - 2)}
              height={height}
              opacity={height === 2 ? 0.5 : 1}
            />
          )
        );
      })}
    </>
  );
}

interface NoteProps {
  /** Horizontal position in time steps. */
  readonly at: number;
  readonly count: number;
  readonly y: number;
  readonly place: LaneLayout;
  readonly children: ComponentChildren;
}

/** An annotation next to the line, used instead of a legend. */
function Note({ at, count, y, place: { x }, children }: NoteProps) {
  const [left, right] = [x(at) - x(0), x(count) - x(at)];
  const anchorWithRoomLeft = right < NOTE_WIDTH ? 'end' : 'middle';
  const anchor = left < NOTE_WIDTH ? 'start' : anchorWithRoomLeft;
  return (
    <text class="note" x={x(at)} y={y} text-anchor={anchor}>
      {children}
    </text>
  );
}

/** An annotation on whichever side of a bar has more room. */
function BarNote({
  step,
  count,
  place: { x, floor },
  children,
}: Omit<NoteProps, 'at' | 'y'> & { readonly step: number }) {
  const isLate = step > count / 2;
  return (
    <text
      class="note"
      x={isLate ? x(step) - 6 : x(step + 1) + 6}
      y={floor - HEIGHT * 0.65}
      text-anchor={isLate ? 'end' : 'start'}
    >
      {children}
    </text>
  );
}
