/** The defaults of a template's form. They enable no rule that cannot fire, because health would report it as a problem. */
import type { RuleSetCheck } from '../../../contracts/api/rule-sets.ts';

type Check = Pick<RuleSetCheck['items'][number], 'watched' | 'quorum'>;

/** A rule that could not be checked gets the benefit of the doubt. */
export function canFire({ watched, quorum }: Check): boolean {
  if (quorum?.reachable === false) return false;
  return watched === undefined || watched.total > (watched.incomplete ?? 0);
}

/** The indexes of the optional parts that start unticked. If none matches a device, the first stays, to be edited. */
export function findUnmatchedParts(checks: readonly Check[]): readonly number[] {
  const unmatched = checks.flatMap((check, index) => (canFire(check) ? [] : index));
  return unmatched.length === checks.length ? unmatched.slice(1) : unmatched;
}

/** Whether each rule of a template can be left out. A quorum needs its trigger rules. */
export const hasOptionalParts = (rules: readonly Readonly<Record<string, unknown>>[]): boolean =>
  rules.length > 1 && rules.every(({ kind }) => kind !== 'quorum');
