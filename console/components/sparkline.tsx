import type { DeviceActivity } from '../../contracts/api/devices.ts';
import { linePath } from './trace.ts';

const WIDTH = 144;
const HEIGHT = 24;
/** Ground motion uses one logarithmic scale (m/s²) for all rows, so that devices can be compared. */
const SCALE_MIN = 0.003;
const SCALE_MAX = 2;

export function Sparkline({ activity: { peaks, unit } }: { readonly activity: DeviceActivity }) {
  const values = peaks.filter((peak) => peak !== null);
  const [min, max] = [Math.min(...values), Math.max(...values)];
  const share =
    unit === 'm/s2'
      ? (value: number) => Math.log(Math.max(SCALE_MIN, value) / SCALE_MIN) / Math.log(SCALE_MAX / SCALE_MIN)
      : (value: number) => (max === min ? 0.5 : (value - min) / (max - min));
  const x = (index: number): number => (index / Math.max(1, peaks.length - 1)) * WIDTH;
  const y = (value: number): number => HEIGHT - 2 - Math.min(1, share(value)) * (HEIGHT - 4);
  return (
    <svg class="plot spark" viewBox={`0 0 ${WIDTH} ${HEIGHT}`} width={WIDTH} height={HEIGHT} aria-hidden="true">
      <path class="trace" d={linePath(peaks, x, y)} />
    </svg>
  );
}
