import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Limit, LimitInput } from '../../../contracts/api/limits.ts';
import { callApi, changeWarnings } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { language } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { capitalise, health, refreshHealth } from '../../live/health.ts';
import { Icon } from '../icon.tsx';
import { useAction } from '../use-action.ts';
import { describeFailure } from './limit-notes.tsx';

/** What health has found about the limit in force, with a button for each repair. */
export function LimitRepairs({ limit, onRepaired }: { readonly limit: Limit | null; readonly onRepaired: () => void }) {
  const t = valueTexts.value;
  const action = useAction(describeFailure);
  const save = async (body: LimitInput): Promise<void> => {
    changeWarnings.value = (await callApi(limitsApi.set, { query: { language: language.value }, body })).warnings;
    showToast(t.saved.limit);
    refreshHealth();
    onRepaired();
  };
  const findings = health.value?.findings.filter(({ subject, repairs }) => repairs && subject?.id === limit?.rule);
  return findings?.map(({ code, title, cause, fix, repairs = [] }) => (
    <div key={code} class="value-notes" role="status">
      <p class="flagged">
        <Icon name="moderate" /> {capitalise(title)}: {cause}. {repairs.length === 0 && `${capitalise(fix)}.`}
      </p>
      <div class="value-presets">
        {repairs.map((repair) => (
          <button
            key={repair.action}
            type="button"
            class="btn"
            onClick={() => void action.run(() => save(repair.input))}
          >
            {t.repairs[repair.action](repair.limit)}
          </button>
        ))}
      </div>
      {action.error !== undefined && <p role="alert">{action.error}</p>}
    </div>
  ));
}
