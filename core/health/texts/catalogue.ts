import type { Facts, FindingCode, Subject } from '../finding.ts';

/** Clauses without a capital letter or full stop, as `doctor` prints them. */
export type Explanation = readonly [title: string, cause: string, fix: string];

export interface TextContext {
  readonly subject: Subject['id'];
  /** The rule cannot fire at all, as opposed to being impaired. */
  readonly isTotal: boolean;
}

export type Catalogue = { readonly [Code in FindingCode]: (facts: Facts[Code], context: TextContext) => Explanation };

const MAX_LISTED = 5;

/** @param total if `items` are only some of them */
export function listOf(
  items: readonly (string | number)[],
  more: (count: number) => string,
  total = items.length,
): string {
  const listed = items.slice(0, MAX_LISTED);
  return total > listed.length ? `${listed.join(', ')} ${more(total - listed.length)}` : listed.join(', ');
}
