import type { NamedRef } from '../../../contracts/api/common.ts';
import { limitPeriodSchema } from '../../../core/detection/rules/limit-fields.ts';
import { isRuleKind, type RuleKind } from '../../../core/detection/rules/rule-kinds.ts';
import { withWindow } from '../../components/value/limit-text.ts';
import { formatBoolean } from '../../format/booleans.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import { formatKm, formatSignificant, formatUnrounded, NBSP, withUnit } from '../../format/measures.ts';
import { formulaTexts } from '../../i18n/formula.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { capitalise } from '../../live/health.ts';
import { isBooleanOperator, operatorOf } from './condition.ts';
import { getAtPath, type RuleDraft } from './definition.ts';
import { isOfflineDraft, namesOf } from './fields.ts';
import { formatResult } from './formula/format-result.ts';
import { alertsWhileTrue, formulaOf, resultTypeOf } from './formula/formula-draft.ts';

/** `2 to 8 °C` */
function formatRange({ min, max }: { readonly min: number; readonly max: number }, unit: string | null): string {
  const format = (value: number): string => formatUnrounded(value, unit, userLocale.value.locale);
  return limitTexts.value.range(format(min).split(NBSP)[0] ?? '', format(max));
}

/** `Outside 2 to 8 °C for 10 min`. A kind from a newer server is only named. */
export function describeCondition(rule: RuleDraft, areas: readonly NamedRef[]): string {
  const t = limitTexts.value.conditions;
  const { locale } = userLocale.value;
  const number = (path: string): number => Number(getAtPath(rule, path) ?? 0);
  const duration = (path: string): string => formatDurationText(number(path));
  const unit = typeof rule['unit'] === 'string' ? rule['unit'] : null;
  const [kind, limit, operator] = [String(rule['kind']), number('limit'), operatorOf(rule, true)];
  const [metric = ''] = namesOf(getAtPath(rule, 'scope/metrics'));
  const compare = t[rule['when'] === 'below' || rule['when'] === 'beyond' ? rule['when'] : 'above'];
  const describeResult = (): string => {
    if (resultTypeOf(rule) === 'condition') return formatResult(rule, Number(alertsWhileTrue(rule)));
    if (operator !== 'range') return compare(formatResult(rule, limit));
    const lower = formatSignificant(number('or_below/limit'), locale);
    return t.outside(limitTexts.value.range(lower, formatResult(rule, limit)));
  };
  const conditions: Readonly<Record<RuleKind, () => string>> = {
    threshold: () => {
      if (operator === 'range') return t.outside(formatRange({ min: number('or_below/limit'), max: limit }, unit));
      if (isBooleanOperator(operator))
        return valueTexts.value.quoted(formatBoolean(operator === 'isTrue', metric, texts.value));
      return compare(formatUnrounded(limit, unit, locale));
    },
    formula: () => formulaTexts.value.describe(formulaOf(rule), describeResult()),
    rate: () => {
      const change = limit * number('over_s');
      const per = limitPeriodSchema.safeParse(rule['per']).data;
      if (per) return withWindow(compare(withUnit(formatSignificant(change, locale), unit)), per);
      return t.rate(compare(withUnit(formatSignificant(change, locale, 2), unit)), duration('over_s'));
    },
    deviation: () => t.deviation(compare(formatSignificant(limit, locale))),
    absence: () => t[isOfflineDraft(rule) ? 'offline' : 'absence'](duration('absent_s')),
    geofence: () =>
      t.geofence(rule['when'] === 'inside', areas.find(({ id }) => id === rule['zone'])?.name ?? String(rule['zone'])),
    quorum: () => t.quorum(number('k'), formatKm(number('within_m'), locale)),
  };
  const condition = isRuleKind(kind) ? conditions[kind]() : kind;
  const text = number('duration_s') > 0 ? t.lasting(condition, duration('duration_s')) : condition;
  return kind === 'formula' ? text : capitalise(text);
}
