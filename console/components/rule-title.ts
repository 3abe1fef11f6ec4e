import { offlineHeadlineOf } from '../../core/detection/rules/limit-headline.ts';
import { language } from '../i18n/texts.ts';

/** A rule's stored title as people read it. Only the default title of the offline switch differs. */
export const ruleTitleOf = (headline: string): string => offlineHeadlineOf(headline, '', language.value) ?? headline;
