/** Builds SVG path data for waveform traces. */

type Scale = (value: number) => number;
type Values = readonly (number | null)[];

/** Path data for a line through the values, with a gap at each null. */
export function linePath(values: Values, x: Scale, y: Scale): string {
  let path = '';
  let isAfterGap = true;
  values.forEach((value, index) => {
    if (value === null) isAfterGap = true;
    else {
      path += `${isAfterGap ? 'M' : 'L'}${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
      // Draw an isolated value as a short dash.
      if (isAfterGap && (values[index + 1] ?? null) === null) path += 'h2';
      isAfterGap = false;
    }
  });
  return path;
}

export interface MinMaxSeries {
  readonly min: Values;
  readonly max: Values;
}

/** Path data that zigzags between the minimum and maximum of each step, approximating the full-resolution trace. */
export function minMaxPath({ min, max }: MinMaxSeries, x: Scale, y: Scale): string {
  let path = '';
  let isAfterGap = true;
  min.forEach((low, index) => {
    const high = max[index] ?? null;
    if (low === null || high === null) {
      isAfterGap = true;
      return;
    }
    path += `${isAfterGap ? 'M' : 'L'}${x(index).toFixed(1)} ${y(high).toFixed(1)}`;
    path += `L${x(index + 0.5).toFixed(1)} ${y(low).toFixed(1)}`;
    isAfterGap = false;
  });
  return path;
}

/** The largest absolute value; 0 if there are no values. */
export function peakAmplitude(...all: readonly Values[]): number {
  let strongest = 0;
  for (const values of all) for (const value of values) strongest = Math.max(strongest, Math.abs(value ?? 0));
  return strongest;
}
