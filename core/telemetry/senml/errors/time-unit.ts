/** Each threshold is thousands of years ahead if read as seconds, and in 1973 in its own unit. */
const FINER_UNITS = [
  ['nanoseconds', 1e17, 1e9],
  ['microseconds', 1e14, 1e6],
  ['milliseconds', 1e11, 1e3],
] as const;

/**
 * Explains how to convert a Unix time in milliseconds or finer to seconds. Returns undefined if it could be seconds.
 */
export function explainTimeUnitError(time: number): string | undefined {
  const [unit, , perSecond] = FINER_UNITS.find(([, from]) => time >= from) ?? [];
  if (unit === undefined || time >= 1e20) return undefined;
  const seconds = Number((time / perSecond).toFixed(6));
  return `${time} is a time in ${unit}; write it in seconds: ${seconds}`;
}
