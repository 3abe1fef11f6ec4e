import type { CapStatus } from '../../../core/alerts/alert.ts';
import { NOTIFICATION_TEXTS, type Language } from './texts.ts';

/** A message that is not about an alert: a test, a drill, a health notice or an account link. */
export interface SystemNotice {
  /** Label that prefixes the subject; undefined for a real message. */
  readonly status?: 'Exercise' | 'Test';
  readonly title: string;
  readonly text: string;
  readonly hasPlaceNames?: boolean;
  readonly action?: { readonly text: string; readonly url: string };
}

const LABELS = { Exercise: 'exercise', Test: 'test' } as const;

export const exerciseOrTestLabel = (status: keyof typeof LABELS, language: Language): string =>
  NOTIFICATION_TEXTS[language][LABELS[status]];

/** `Exercise. This is not a real alert.`; undefined for a real one. */
export function exerciseDisclaimer(status: CapStatus | undefined, language: Language): string | undefined {
  if (status === undefined || status === 'Actual') return undefined;
  return `${exerciseOrTestLabel(status, language)}. ${NOTIFICATION_TEXTS[language].notRealAlert}`;
}

export const noticeSubject = ({ status, title }: SystemNotice, language: Language): string =>
  status === undefined ? title : `${exerciseOrTestLabel(status, language)}: ${title}`;
