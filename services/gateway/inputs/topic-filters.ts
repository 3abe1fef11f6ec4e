import { isTopicFilter } from '../sources/topic-filter.ts';

/** Brokers disconnect a client whose filter is too long or deep: Mosquitto allows 200 levels, EMQX 128. */
export const isValidFilter = (filter: string): boolean =>
  filter.length <= 1024 && filter.split('/').length <= 64 && isTopicFilter(filter);

/** Whether `wide` matches every topic that `narrow` does. */
function covers(wide: readonly string[], narrow: readonly string[]): boolean {
  for (const [index, level] of wide.entries()) {
    if (level === '#') return true;
    const other = narrow[index];
    if (other === undefined || other === '#' || (level !== '+' && level !== other)) return false;
  }
  return wide.length === narrow.length;
}

/** Leaves out filters that are invalid or covered by another: a broker may deliver a message once for each match. */
export function minimalFilters(filters: readonly string[]): string[] {
  const valid = [...new Set(filters)].filter(isValidFilter).map((filter) => filter.split('/'));
  const wildcards = valid.filter((levels) => levels.includes('+') || levels.includes('#'));
  return valid
    .filter((levels) => !wildcards.some((wide) => wide !== levels && covers(wide, levels)))
    .map((levels) => levels.join('/'));
}
