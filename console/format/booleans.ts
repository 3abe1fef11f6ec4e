import { booleanSubjectOf, isSwitched, wordForBoolean } from '../../core/text/boolean-words.ts';
import type { Texts } from '../i18n/en.ts';

export function formatBoolean(value: boolean, metric: string, t: Texts): string {
  return isSwitched(metric) ? t.switched[value ? 'on' : 'off'] : wordForBoolean(value, metric, t.booleans);
}

/** `Leak detected`, or `Door open (back_door)`. Undefined for a metric whose name does not say what it means. */
export function describeBooleanState(value: boolean, metric: string, t: Texts): string | undefined {
  const subject = booleanSubjectOf(metric);
  if (subject === undefined) return undefined;
  const [on, off] = t.excursion.states[subject];
  const state = value ? on : off;
  const saysNoMore = metric === subject || metric === 'water_leak';
  return saysNoMore ? state : `${state} (${metric})`;
}
