/** Paths of traces, as SVG has them. */

type Scale = (value: number) => number;
type Values = readonly (number | null)[];

/** A line through values, which breaks where one is missing. */
export function lineThrough(values: Values, x: Scale, y: Scale): string {
  let path = '';
  let isBroken = true;
  values.forEach((value, index) => {
    if (value === null) isBroken = true;
    else {
      path += `${isBroken ? 'M' : 'L'}${x(index).toFixed(1)} ${y(value).toFixed(1)}`;
      // One by itself is a point.
      if (isBroken && (values[index + 1] ?? null) === null) path += 'h2';
      isBroken = false;
    }
  });
  return path;
}

export interface Outline {
  readonly min: Values;
  readonly max: Values;
}

/** Down to the smallest and up to the largest value of each step: what a line through all values would have covered. */
export function outlineOf({ min, max }: Outline, x: Scale, y: Scale): string {
  let path = '';
  let isBroken = true;
  min.forEach((low, index) => {
    const high = max[index] ?? null;
    if (low === null || high === null) {
      isBroken = true;
      return;
    }
    path += `${isBroken ? 'M' : 'L'}${x(index).toFixed(1)} ${y(high).toFixed(1)}`;
    path += `L${x(index + 0.5).toFixed(1)} ${y(low).toFixed(1)}`;
    isBroken = false;
  });
  return path;
}

/** The largest distance from zero; 0 for nothing. */
export function strengthOf(...all: readonly Values[]): number {
  let strongest = 0;
  for (const values of all) for (const value of values) strongest = Math.max(strongest, Math.abs(value ?? 0));
  return strongest;
}
