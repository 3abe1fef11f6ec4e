import type { SecuritySummary } from '../../../contracts/api/security.ts';
import { formatNumber } from '../../format/measures.ts';
import { formatClock } from '../../format/times.ts';
import { Plot } from '../../components/plot.tsx';
import { userLocale, texts } from '../../i18n/texts.ts';

const HEIGHT = 96;
const TOP = 16;
const BASE = HEIGHT - 20;
const TICK_INTERVAL_HOURS = 6;
/** Minimum rejected requests in an hour for its bar to be labelled. */
const MIN_LABELLED_COUNT = 100;
/** Minimum distance between the centres of two labels, in pixels. */
const LABEL_SPACING = 90;

/** Requests per hour: allowed ones as light bars, rejected ones as dark bars in front. */
export function HourlyRequestsPlot({ hours }: Pick<SecuritySummary, 'hours'>) {
  const t = texts.value.security;
  const localeSettings = userLocale.value;
  const answers = hours.map(({ answered }) => answered).sort((a, b) => a - b);
  // Cap the scale, so that one flood of rejections does not flatten the other hours.
  const usual = (answers.at(-1) ?? 0) * 1.2;
  const fullScale = Math.max(10, usual, Math.min(Math.max(0, ...hours.map(({ refused }) => refused)), usual * 2));
  const height = (count: number): number => (Math.min(count, fullScale) / fullScale) * (BASE - TOP);
  return (
    <Plot label={t.hoursLabel} height={HEIGHT}>
      {(width) => {
        const x = (index: number): number => (index / hours.length) * width;
        const named = hours
          .map(({ refused }, index) => ({ refused, index }))
          .filter(({ refused }) => refused >= MIN_LABELLED_COUNT)
          .sort((a, b) => b.refused - a.refused)
          .filter(({ index }, at, all) =>
            all.slice(0, at).every((other) => Math.abs(x(other.index) - x(index)) > LABEL_SPACING),
          );
        return (
          <>
            <path class="axis" d={`M0 ${BASE}H${width}`} />
            {hours.map(({ from, answered, refused }, index) => (
              <g key={from}>
                <rect
                  class="answered"
                  x={x(index) + 1}
                  y={BASE - height(answered)}
                  width={x(1) - 2}
                  height={height(answered)}
                />
                {refused > 0 && (
                  <rect
                    class="refused"
                    x={x(index) + 1}
                    y={BASE - height(refused)}
                    width={x(1) / 2 - 1}
                    height={height(refused)}
                  />
                )}
                {index % TICK_INTERVAL_HOURS === 0 && (
                  <text x={x(index)} y={HEIGHT - 4}>
                    {formatClock(Date.parse(from), localeSettings, 'minute')}
                  </text>
                )}
              </g>
            ))}
            {named.map(({ refused, index }) => (
              <text
                key={index}
                class="halo"
                x={Math.min(Math.max(x(index), LABEL_SPACING / 2), width - LABEL_SPACING / 2)}
                y={Math.max(TOP - 4, BASE - height(refused) - 4)}
                text-anchor="middle"
              >
                {t.rejectedCount(formatNumber(refused, localeSettings.locale))}
              </text>
            ))}
            <text x={width} y={HEIGHT - 4} text-anchor="end">
              {t.now}
            </text>
          </>
        );
      }}
    </Plot>
  );
}
