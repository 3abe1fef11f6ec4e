import type { TileMetric } from '../../../contracts/api/overview.ts';
import { sideOfBand } from '../../../core/detection/rules/allowed-band.ts';

const WIDTH = 240;
const HEIGHT = 44;
const PADDING = 4;

interface Props {
  readonly metric: TileMetric;
  readonly history: NonNullable<TileMetric['history']>;
  /** Describes the plot for screen readers. */
  readonly describe: (min: number, max: number) => string;
}

/** 24 hours of a metric as the range of each bucket, above its allowed band. */
export function BandSparkline({ metric: { band, value, at }, history, describe }: Props) {
  const [min, max] = [[...history.min], [...history.max]];
  // The history is cached, so it may lack the latest reading.
  const latest = Math.floor((Date.parse(at ?? '') - Date.parse(history.from)) / 1000 / history.step_s);
  if (typeof value === 'number' && latest >= 0) {
    const index = Math.min(latest, min.length - 1);
    [min[index], max[index]] = [Math.min(min[index] ?? value, value), Math.max(max[index] ?? value, value)];
  }
  const values = [...min, ...max].filter((each) => each !== null);
  if (values.length === 0) return null;
  const extent = [...values, band?.min, band?.max].filter((each) => typeof each === 'number');
  const [low, high] = [Math.min(...extent), Math.max(...extent)];
  const x = (index: number): number => PADDING + (index / (min.length - 1)) * (WIDTH - 2 * PADDING);
  const y = (each: number): number =>
    PADDING + (high === low ? 0.5 : (high - each) / (high - low)) * (HEIGHT - 2 * PADDING);
  const point = (index: number, each: number): string => `${x(index).toFixed(1)} ${y(each).toFixed(1)}`;
  let [range, outside] = ['', ''];
  for (const [index, bottom] of min.entries()) {
    const top = max[index] ?? null;
    if (bottom === null || top === null) continue;
    const [nextBottom, nextTop] = [min[index + 1] ?? null, max[index + 1] ?? null];
    const toNext =
      nextBottom === null || nextTop === null ? '' : `L${point(index + 1, nextTop)}L${point(index + 1, nextBottom)}`;
    range += `M${point(index, top)}${toNext}L${point(index, bottom)}Z`;
    for (const each of [bottom, top]) if (sideOfBand(each, band) !== undefined) outside += `M${point(index, each)}h0`;
  }
  const [bandTop, bandBottom] = [y(band?.max ?? Infinity), y(band?.min ?? -Infinity)];
  const [top, bottom] = [band?.max === null ? 0 : bandTop, band?.min === null ? HEIGHT : bandBottom];
  return (
    <svg
      class="band-sparkline"
      viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
      preserveAspectRatio="none"
      role="img"
      aria-label={describe(Math.min(...values), Math.max(...values))}
    >
      {band !== null && <rect class="allowed" y={top} width={WIDTH} height={Math.max(0, bottom - top)} />}
      <path class="range" d={range} />
      {typeof value === 'number' && latest >= 0 && (
        <path class="latest" d={`M${point(Math.min(latest, min.length - 1), value)}h0`} />
      )}
      <path class="outside" d={outside} />
    </svg>
  );
}
