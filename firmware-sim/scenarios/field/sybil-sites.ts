import { uniformBetweenAt } from '../../random.ts';

const SYBIL_COUNT = 10;
/** Hash salt that separates this random stream from others with the same seed. */
const SYBIL_SALT = 63;

/** Indexes of the sites whose devices belong to one malicious owner. */
export function sybilSiteIndexes(seed: number, sites: number): ReadonlySet<number> {
  const count = Math.min(SYBIL_COUNT, sites);
  const first = Math.floor(uniformBetweenAt(0, sites - count, seed, SYBIL_SALT, 8));
  return new Set(Array.from({ length: count }, (_, index) => first + index));
}
