import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { isEarthquakeRule } from '../../../core/alerts/is-earthquake.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { callApi } from '../../api/api.ts';
import { initialDrafts } from './new-rule-page.tsx';

export const ALL_RULES = { query: { limit: 2000 } };

/** The API returns only definitions that it has validated. */
const parseStoredRule = ({ definition }: RuleResource): Rule => definition as unknown as Rule;

/** Whether an earthquake rule for real alerts is enabled, together with a rule that triggers it. */
export function isDetectionOn(rules: readonly RuleResource[]): boolean {
  const enabled = rules.filter((rule) => rule.enabled).map(parseStoredRule);
  const isTriggered = (rule: Rule): boolean =>
    rule.kind === 'quorum' && enabled.some(({ id }) => rule.triggers.includes(id));
  return enabled.some((rule) => rule.status === 'Actual' && isEarthquakeRule(rule) && isTriggered(rule));
}

/** Adds the shipped earthquake rules, unless detection is already on. */
export async function enableDetection(): Promise<void> {
  const { items } = await callApi(rulesApi.list, ALL_RULES);
  if (isDetectionOn(items)) return;
  const templates = await callApi(rulesApi.listTemplates);
  const drafts = templates.items.flatMap((each) =>
    each.id === 'earthquake' ? initialDrafts({ template: each, existingRules: items }) : [],
  );
  await callApi(rulesApi.addSet, { body: { rules: drafts.map((rule) => ({ ...rule, enabled: true })) } });
}
