import { explainRuleIssue } from '../../../core/detection/rules/explain-rule-issue.ts';
import { ruleValidationErrors } from '../../../core/detection/rules/rule-validation.ts';
import { ruleSchema, type Rule } from '../../../core/detection/rules/rule.ts';
import { accept } from '../../../core/result.ts';
import { rejectWith, type FieldError, type Outcome } from '../../outcome.ts';

/**
 * Validates one rule from the API, locating each error by JSON pointer.
 * @param at JSON pointer of the rule within the request
 */
export function parseRuleInput(input: Readonly<Record<string, unknown>>, at = ''): Outcome<Rule> {
  const given = { ...input, version: 1 };
  const parsed = ruleSchema.safeParse(given);
  const errors: readonly FieldError[] = parsed.success
    ? ruleValidationErrors(parsed.data).map(({ member, detail }) => ({ pointer: `${at}${pointerTo(member)}`, detail }))
    : parsed.error.issues.map((issue) => ({
        pointer: `${at}${issue.path.map((part) => `/${String(part)}`).join('')}`,
        detail: explainRuleIssue(issue, given),
      }));
  if (parsed.success && errors.length === 0) return accept(parsed.data);
  return rejectWith('schema-invalid', errors.map(({ detail }) => detail).join('; '), errors);
}

/** Converts a field path such as `mutes[0].devices` to a JSON pointer. */
const pointerTo = (member: string): string => `/${member.replaceAll(/\[(\d+)\]/g, '.$1').replaceAll('.', '/')}`;
