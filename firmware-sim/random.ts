/** A source of numbers in [0, 1). */
export type Random = () => number;

/** Deterministic 32-bit unsigned hash of the keys. */
export function hash32(...keys: readonly number[]): number {
  let state = 0x9e3779b9;
  for (const key of keys) state = extendHash(state, key);
  return state >>> 0;
}

const extendHash = (state: number, key: number): number => mix(mix(state ^ mix(key >>> 0)) ^ Math.floor(key / 2 ** 32));

/** Uniform pseudo-random value in [0, 1), determined by the keys. */
export function uniformAt(...keys: readonly number[]): number {
  return hash32(...keys) / 2 ** 32;
}

/** Uniform pseudo-random value in [low, high), determined by the keys. */
export function uniformBetweenAt(low: number, high: number, ...keys: readonly number[]): number {
  return low + (high - low) * uniformAt(...keys);
}

/** Standard normal pseudo-random value (Box-Muller), determined by the keys. */
export function gaussianAt(...keys: readonly number[]): number {
  const state = hash32(...keys);
  const uniform = (key: number): number => (extendHash(state, key) >>> 0) / 2 ** 32;
  return Math.sqrt(-2 * Math.log(1 - uniform(1))) * Math.cos(2 * Math.PI * uniform(2));
}

/** The finaliser of MurmurHash3. */
function mix(value: number): number {
  let h = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
