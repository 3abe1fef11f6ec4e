/** Restates the API's validation errors for a form field, without JSON names. This module must not use the DOM. */
import { ruleSchema } from '../../../core/detection/rules/rule.ts';
import { formatDurationText } from '../../format/duration-text.ts';
import type { RuleFormTexts } from '../../i18n/rule-form/en.ts';
import { getAtPath, type RuleDraft } from './definition.ts';

export interface RuleValidationError {
  readonly pointer: string;
  readonly detail: string;
}

export const isErrorAt = ({ pointer }: RuleValidationError, path: string): boolean =>
  `${pointer}/`.startsWith(`/${path}/`);

export function explainFieldError(
  draft: RuleDraft,
  { pointer, detail }: RuleValidationError,
  t: RuleFormTexts['errors'],
): string {
  const path = pointer.slice(1);
  const value = getAtPath(draft, path);
  const issue = ruleSchema
    .safeParse({ ...draft, version: 1 })
    .error?.issues.find((each) => each.path.join('/') === path);
  const isDuration = path.endsWith('_s');
  const show = (bound: number | bigint): string => (isDuration ? formatDurationText(Number(bound)) : String(bound));
  if (value === undefined) return t.required;
  if (issue?.code === 'invalid_type' && issue.expected === 'int') return t.wholeNumber;
  if (issue?.code === 'invalid_type' && issue.expected === 'number') return isDuration ? t.duration : t.number;
  if (issue?.code === 'too_small') {
    return issue.origin === 'number'
      ? (issue.inclusive === true ? t.atLeast : t.moreThan)(show(issue.minimum))
      : t.required;
  }
  if (issue?.code === 'too_big') return (issue.origin === 'string' ? t.tooLong : t.atMost)(show(issue.maximum));
  const isBelow = draft['when'] === 'below';
  if (path === 'or_below/limit') return t.lowerLimit;
  if (path === 'or_below/clear_limit') return t.lowerRecovery;
  if (path.endsWith('clear_limit')) return isBelow ? t.recoveryAtLeast : t.recoveryAtMost;
  if (/^levels\/\d+\/limit$/.test(path)) return isBelow ? t.levelAtMost : t.levelAtLeast;
  if (path === 'unit') return t.unit;
  if (path === 'long_s') return t.longWindow;
  return detail;
}
