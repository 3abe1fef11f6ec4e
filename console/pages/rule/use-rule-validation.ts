import { useEffect, useState } from 'preact/hooks';
import { ruleCheckSchema, type RuleCheck } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import type { RuleDraft } from './definition.ts';

const DEBOUNCE_MS = 250;

/** Validates a draft rule on the server, debounced. Undefined until the result for the current draft has arrived. */
export function useRuleValidation(rule: RuleDraft): RuleCheck | undefined {
  const [checked, setChecked] = useState<{ readonly key: string; readonly check: RuleCheck } | undefined>(undefined);
  const key = JSON.stringify(rule);
  useEffect(() => {
    const abort = new AbortController();
    const check = async (): Promise<void> => {
      const options = { method: 'POST', body: rule, signal: abort.signal } as const;
      const result = await callApi(ruleCheckSchema, '/v1/rules/checks', options);
      setChecked({ key, check: result });
    };
    const timer = setTimeout(() => void check().catch(() => undefined), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [key]);
  return checked?.key === key ? checked.check : undefined;
}
