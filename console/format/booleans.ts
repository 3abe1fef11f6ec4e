import { booleanSubjectOf, isSwitched, wordForBoolean } from '../../core/text/boolean-words.ts';
import { capitaliseClause } from '../../core/text/capitalise-clause.ts';
import { wordState } from '../../core/text/state-words.ts';
import type { Texts } from '../i18n/en.ts';

export function formatBoolean(value: boolean, metric: string, t: Texts): string {
  return isSwitched(metric) ? t.switched[value ? 'on' : 'off'] : wordForBoolean(value, metric, t.booleans);
}

/** `Leak detected`, `Pump not running`, or `Door open (Back door)`. Undefined for a metric whose name does not say what it means. */
export function describeBooleanState(value: boolean, metric: string, t: Texts): string | undefined {
  const worded = wordState(value, metric, t.stateWords);
  if (worded?.thing === '') return capitaliseClause(worded.state);
  if (worded !== undefined) return t.excursion.thingInState(t.excursion.metricTitle(worded.thing), worded.state);
  const subject = booleanSubjectOf(metric);
  if (subject === undefined) return undefined;
  const [on, off] = t.excursion.states[subject];
  const state = value ? on : off;
  const saysNoMore = metric === subject || metric === 'water_leak';
  return saysNoMore ? state : `${state} (${t.excursion.metricTitle(metric)})`;
}
