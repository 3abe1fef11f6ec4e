import type { DeviceActivity } from '../../contracts/api/devices.ts';
import { lineThrough } from './trace.ts';

const WIDTH = 144;
const HEIGHT = 24;
/** Of ground motion all rows have one logarithmic scale: a quiet place is a low line, and rows can be compared. */
const QUIETEST = 0.003;
const STRONGEST = 2;

export function Spark({ activity: { peaks, unit } }: { readonly activity: DeviceActivity }) {
  const values = peaks.filter((peak) => peak !== null);
  const [least, most] = [Math.min(...values), Math.max(...values)];
  const share =
    unit === 'm/s2'
      ? (value: number) => Math.log(Math.max(QUIETEST, value) / QUIETEST) / Math.log(STRONGEST / QUIETEST)
      : (value: number) => (most === least ? 0.5 : (value - least) / (most - least));
  const x = (index: number): number => (index / Math.max(1, peaks.length - 1)) * WIDTH;
  const y = (value: number): number => HEIGHT - 2 - Math.min(1, share(value)) * (HEIGHT - 4);
  return (
    <svg class="plot spark" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} width={WIDTH} height={HEIGHT} aria-hidden="true">
      <path class="trace" d={lineThrough(peaks, x, y)} />
    </svg>
  );
}
