import { currentUrl } from '../../app/router.ts';

/** A shorter list has no search field. */
const MIN_ROWS_TO_FILTER = 16;

/** The text of `SearchFilter`. */
export const filterText = (): string => currentUrl.value.searchParams.get('text') ?? '';

export const needsFilter = (rows: number): boolean => rows >= MIN_ROWS_TO_FILTER || filterText() !== '';

export const matchesFilter = (...words: readonly (string | null | undefined)[]): boolean =>
  words.some((word) => word?.toLowerCase().includes(filterText().toLowerCase()));
