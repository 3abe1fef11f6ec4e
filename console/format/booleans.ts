import { wordForBoolean } from '../../core/text/boolean-words.ts';
import type { Texts } from '../i18n/en.ts';

export const formatBoolean = (value: boolean, metric: string, t: Texts): string =>
  wordForBoolean(value, metric, t.booleans);
