import { useEffect, useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleSetCheck } from '../../../contracts/api/rule-sets.ts';
import { callApi } from '../../api/api.ts';
import { Icon } from '../../components/icon.tsx';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { language } from '../../i18n/texts.ts';
import { capitalise } from '../../live/health.ts';
import type { RuleDraft } from './definition.ts';

export type RuleCheck = RuleSetCheck['items'][number];

const DEBOUNCE_MS = 250;

/**
 * Validates draft rules together on the server, debounced. Undefined until the result for the current drafts has
 * arrived. If the request fails, the result has only a warning, so that the user can still try to save.
 */
export function useRuleChecks(rules: readonly RuleDraft[]): readonly RuleCheck[] | undefined {
  const [checked, setChecked] = useState<{ readonly key: string; readonly items: readonly RuleCheck[] }>();
  const query = { language: language.value, devices: 'true' };
  const key = JSON.stringify([query, rules]);
  useEffect(() => {
    if (rules.length === 0) return undefined;
    const abort = new AbortController();
    const check = async (): Promise<void> => {
      const failed = { items: rules.map(() => ({ errors: [], warnings: [ruleFormTexts.value.checkFailed] })) };
      const options = { query, body: { rules }, signal: abort.signal };
      const { items } = await callApi(rulesApi.checkSet, options).catch(() => failed);
      if (!abort.signal.aborted) setChecked({ key, items });
    };
    const timer = setTimeout(() => void check(), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [key]);
  return checked?.key === key ? checked.items : undefined;
}

const asSentence = (text: string): string => capitalise(text).replace(/\.?$/, '.');

/** Warnings of the checks, except for a quorum's obstacle, which `QuorumStatus` shows. */
export function RuleWarnings({ checks = [] }: { readonly checks: readonly RuleCheck[] | undefined }) {
  const obstacles = checks.flatMap(({ quorum }) => quorum?.obstacle ?? []);
  const warnings = [...new Set(checks.flatMap((check) => check.warnings))].filter(
    (warning) => !obstacles.some((obstacle) => warning.endsWith(obstacle)),
  );
  if (warnings.length === 0) return null;
  return (
    <div class="panel warnings" role="status">
      {warnings.map((warning) => (
        <p key={warning} class="notice warning">
          <Icon name="moderate" /> {asSentence(warning)}
        </p>
      ))}
    </div>
  );
}

export function QuorumStatus({ check }: { readonly check: RuleCheck | undefined }) {
  const t = ruleFormTexts.value.quorum;
  const quorum = check?.quorum;
  if (quorum === undefined) {
    return (
      <p class="notice quorum" role="status">
        {check === undefined ? t.checking : t.unknown}
      </p>
    );
  }
  return (
    <p class={quorum.reachable ? 'notice quorum' : 'notice warning quorum'} role="status">
      <Icon name={quorum.reachable ? 'check' : 'moderate'} />
      <span>
        <b>{quorum.reachable ? t.reachable(quorum.stations, quorum.required) : t.unreachable}</b>{' '}
        {quorum.obstacle !== null && asSentence(quorum.obstacle)}
      </span>
    </p>
  );
}
