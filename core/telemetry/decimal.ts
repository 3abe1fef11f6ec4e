/** 10^22 is the largest power of ten that a double holds exactly. */
export const MAX_DECIMALS = 22;

const POWERS_OF_TEN = Float64Array.from({ length: MAX_DECIMALS + 1 }, (_, exponent) => Number(`1e${exponent}`));

/**
 * Exact for exponents from 0 to `MAX_DECIMALS`. An integer divided by it equals the parsed decimal text bit for bit;
 * multiplying by a negative power does not.
 */
export const powerOfTen = (exponent: number): number => POWERS_OF_TEN[exponent] ?? NaN;
