export interface ThresholdScale {
  readonly isLogarithmic: boolean;
  readonly ticks: readonly number[];
  readonly yOf: (value: number) => number;
  /** The value at a y coordinate, rounded to the precision of a drag. */
  readonly valueAt: (y: number) => number;
}

/** Use a logarithmic scale if the largest value is at least this many times the smallest, as with ground motion. */
const LOGARITHMIC_FROM = 100;
const PADDING = 0.08;

export function createThresholdScale(values: readonly number[], height: number): ThresholdScale {
  const low = Math.min(...values);
  const high = Math.max(...values);
  return low > 0 && high / low >= LOGARITHMIC_FROM ? logarithmic(low, high, height) : linear(low, high, height);
}

function linear(min: number, max: number, height: number): ThresholdScale {
  const span = max - min || Math.abs(max) || 1;
  const low = min - span * PADDING;
  const high = max + span * PADDING;
  const step = niceStep((high - low) / 5);
  const first = Math.ceil(low / step);
  const count = Math.floor(high / step) - first + 1;
  return {
    isLogarithmic: false,
    ticks: Array.from({ length: count }, (_, index) => clean((first + index) * step)),
    yOf: (value) => height - ((value - low) / (high - low)) * height,
    valueAt: (y) => roundTo(low + ((height - y) / height) * (high - low), step / 50),
  };
}

function logarithmic(min: number, max: number, height: number): ThresholdScale {
  const low = Math.log(min) - 0.2;
  const high = Math.log(max) + 0.4;
  const ticks: number[] = [];
  for (let power = Math.floor(Math.log10(min)); 10 ** power <= max * 1.5; power += 1) {
    for (const digit of [1, 2, 5]) {
      const value = clean(digit * 10 ** power);
      if (Math.log(value) >= low && Math.log(value) <= high) ticks.push(value);
    }
  }
  return {
    isLogarithmic: true,
    ticks,
    yOf: (value) => height - ((Math.log(Math.max(value, min / 2)) - low) / (high - low)) * height,
    valueAt: (y) => {
      const value = Math.exp(low + ((height - y) / height) * (high - low));
      return roundTo(value, 10 ** (Math.floor(Math.log10(value)) - 2));
    },
  };
}

/** Rounds up to 1, 2 or 5 times a power of ten. */
function niceStep(wanted: number): number {
  const power = 10 ** Math.floor(Math.log10(wanted));
  return power * ([1, 2, 5].find((digit) => digit * power >= wanted) ?? 10);
}

const roundTo = (value: number, step: number): number => clean(Math.round(value / step) * step);
/** Removes floating-point noise. */
const clean = (value: number): number => Number(value.toPrecision(12));
