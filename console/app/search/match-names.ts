/** Matching for the search, without regard to accents, case or punctuation. This module must not use the DOM. */
import { normalisePlaceName } from '../../../core/places/place.ts';

export interface Searchable {
  readonly name: string;
  /** Other words for it. Only their beginnings match. */
  readonly synonyms?: string | undefined;
}

/** The items that match every word of the text: first those whose name starts with it, last those found by a synonym. */
export function matchNames<Item extends Searchable>(items: readonly Item[], text: string): readonly Item[] {
  const wanted = normalisePlaceName(text).trim();
  if (wanted === '') return [];
  const words = wanted.split(' ');
  const nameOf = (item: Item): string => normalisePlaceName(item.name);
  const hasSynonym = (item: Item, word: string): boolean =>
    normalisePlaceName(item.synonyms ?? '').includes(` ${word}`);
  const byStart = items.filter((item) => nameOf(item).startsWith(` ${wanted}`));
  const byName = items.filter((item) => words.every((word) => nameOf(item).includes(word)));
  const bySynonym = items.filter((item) =>
    words.every((word) => nameOf(item).includes(word) || hasSynonym(item, word)),
  );
  return [...new Set([...byStart, ...byName, ...bySynonym])];
}
