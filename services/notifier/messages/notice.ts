import type { CapStatus } from '../../../core/alerts/alert.ts';
import { TEXTS, type Language } from './texts.ts';

/** A message that is about no alert: a test, a drill, a link for somebody. */
export interface Notice {
  /** Said before anything else; undefined for what is meant. */
  readonly status?: 'Exercise' | 'Test';
  readonly title: string;
  readonly text: string;
  readonly hasPlaceNames?: boolean;
  readonly action?: { readonly text: string; readonly url: string };
}

export const wordOf = (status: 'Exercise' | 'Test', language: Language): string =>
  status === 'Test' ? TEXTS[language].test : TEXTS[language].exercise;

/** `Exercise. This is not a real alert.`; undefined for a real one. */
export const warningOf = (status: CapStatus | undefined, language: Language): string | undefined =>
  status === undefined || status === 'Actual'
    ? undefined
    : `${wordOf(status, language)}. ${TEXTS[language].nothingHappened}`;

export const subjectOf = ({ status, title }: Notice, language: Language): string =>
  status === undefined ? title : `${wordOf(status, language)}: ${title}`;
