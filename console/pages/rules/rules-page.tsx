import { limitsApi, rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { AsyncContent } from '../../components/async-content.tsx';
import { useDeviceScope } from '../../components/fleet-pickers.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout, Panel } from '../../components/layout.tsx';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { useZones } from '../../components/use-zones.ts';
import { texts } from '../../i18n/texts.ts';
import { describeCondition } from '../rule/describe-rule.ts';
import { isLimitDraft } from '../rule/fields.ts';
import { scopeOf } from '../rule/scope-fields.tsx';
import { TEMPLATE_HASH } from './addresses.ts';
import { ALL_RULES } from './enable-detection.ts';
import { LimitList } from './limit-list.tsx';
import { titleOfMetric, type Names } from './listed-limits.ts';
import { RuleRow } from './rule-row.tsx';
import { TemplatePage } from './template-page.tsx';
import { TemplatePicker } from './template-picker.tsx';
import { LIMIT_TEMPLATES, usableTemplates } from './templates.ts';
import './rules.css';

const REFRESH_INTERVAL_MS = 30_000;

export function RulesPage() {
  const { hash } = currentUrl.value;
  const isTemplate = hash.startsWith(TEMPLATE_HASH) && mayCall(rulesApi.addSet);
  return isTemplate ? <TemplatePage key={hash} id={hash.slice(TEMPLATE_HASH.length)} /> : <RuleList />;
}

async function loadRules(signal: AbortSignal) {
  const [rules, limits] = await Promise.all([
    callApi(rulesApi.list, { query: { ...ALL_RULES.query, devices: 'true' }, signal }),
    callApi(limitsApi.list, { ...ALL_RULES, signal }),
  ]);
  return { rules: rules.items, limits: limits.items };
}

function RuleList() {
  const t = texts.value.rules;
  const mayChange = mayCall(rulesApi.addSet);
  const loaded = useResource('rules', loadRules, REFRESH_INTERVAL_MS);
  const templates = useApi(rulesApi.listTemplates, { enabled: mayChange });
  const { sites, areas } = useZones();
  const names: Names = { sites, areas, metrics: useDeviceScope().summary?.metrics ?? [] };
  const found = loaded.data.value?.rules;
  const isAdding = mayChange && (currentUrl.value.hash === '#add' || found?.length === 0);
  return (
    <PageLayout
      class="rules"
      title={t.title}
      header={
        <>
          {found !== undefined && <span class="soft">{t.summary(found.filter(({ enabled }) => enabled).length)}</span>}
          {mayChange && !isAdding && (
            <a class="btn main end" href="/rules#add">
              <Icon name="plus" /> {t.add}
            </a>
          )}
        </>
      }
    >
      {isAdding && (
        <AsyncContent from={templates}>
          {({ items }) => (
            <TemplatePicker
              templates={usableTemplates(items).filter(({ id }) => !LIMIT_TEMPLATES.has(id))}
              existingRules={found ?? []}
            />
          )}
        </AsyncContent>
      )}
      <AsyncContent from={loaded}>
        {({ rules, limits }) => (
          <>
            <LimitList {...{ rules, limits, names }} reload={loaded.reload} />
            <OtherRules {...{ rules, names }} reload={loaded.reload} />
          </>
        )}
      </AsyncContent>
    </PageLayout>
  );
}

interface OtherRulesProps {
  readonly rules: readonly RuleResource[];
  readonly names: Names;
  readonly reload: () => void;
}

function OtherRules({ rules, names, reload }: OtherRulesProps) {
  const others = rules.filter(({ definition }) => !isLimitDraft(definition));
  if (others.length === 0) return null;
  const describe = ({ kind, definition }: RuleResource): string => {
    const metrics = kind === 'formula' ? [] : (scopeOf(definition).metrics ?? []);
    const values = metrics.map((metric) => titleOfMetric(metric, names)).join(', ');
    return [values, describeCondition(definition, names.areas)].filter(Boolean).join(' · ');
  };
  return (
    <Panel title={texts.value.rules.otherRules}>
      <ul>
        {others.map((rule) => (
          <RuleRow
            key={rule.id}
            {...{ rule, reload }}
            title={ruleTitleOf(rule.headline)}
            path={`/rules/${encodeURIComponent(rule.id)}`}
            condition={describe(rule)}
          />
        ))}
      </ul>
    </Panel>
  );
}
