import { severitySchema } from '../../../core/alerts/alert.ts';
import type { RecipientAlert } from './recipient-alert.ts';
import { TEXTS, type Language } from './texts.ts';

interface Titled {
  readonly alert: RecipientAlert;
  readonly title: string;
}

/** Real alerts before exercises, active before ended, then by severity, then the newest. */
export const worstFirst = <T extends Titled>(news: readonly T[]): readonly T[] =>
  news.toSorted(
    ({ alert: a }, { alert: b }) =>
      Number(a.status !== 'Actual') - Number(b.status !== 'Actual') ||
      Number(a.state !== 'active') - Number(b.state !== 'active') ||
      severitySchema.options.indexOf(a.severity) - severitySchema.options.indexOf(b.severity) ||
      b.began_at.localeCompare(a.began_at),
  );

/** `Too warm: Freezer 2, and 3 more alerts`. It starts with "Exercise" or "Test" if no alert is real. */
export function summaryTitle(news: readonly Titled[], language: Language): string {
  const [worst] = worstFirst(news);
  if (worst === undefined) return TEXTS[language].summary(0);
  return news.length === 1 ? worst.title : TEXTS[language].andMore(worst.title, news.length - 1);
}
