import { offlineHeadlineOf } from './limit-headline.ts';

interface TitledRule {
  readonly id: string;
  readonly headline: string;
}

/**
 * What people call each rule, by id: its title, followed by its id if another rule has the same title.
 * @param format is applied to the title only
 */
export function distinctRuleTitles(
  rules: readonly TitledRule[],
  format = (title: string): string => title,
): ReadonlyMap<string, string> {
  const uses = new Map<string, number>();
  for (const { headline } of rules) uses.set(headline, (uses.get(headline) ?? 0) + 1);
  return new Map(
    rules.map(({ id, headline }) => {
      const title = format(offlineHeadlineOf(headline, '') ?? headline);
      return [id, uses.get(headline) === 1 ? title : `${title} (${id})`];
    }),
  );
}
