import { useState } from 'preact/hooks';
import {
  rulesSchema,
  type RuleResource,
  ruleTemplatesSchema,
  savedRuleSchema,
  type RuleTemplate,
} from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { now } from '../../api/clock.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { showToast, showErrorToast } from '../../app/toast.tsx';
import { AsyncList, AsyncContent } from '../../components/async-content.tsx';
import { SeverityBadge } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { formatShortDate } from '../../format/times.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { withUniqueRuleIds } from './unique-ids.ts';
import './rules.css';

/** A trigger rule raises no alerts itself; quorum rules count its triggers. */
const isTriggerRule = ({ emits }: Readonly<Record<string, unknown>>): boolean => emits === 'trigger';

/** Creates rules from a template. Rules that raise alerts start disabled, so that they can be backtested first. */
function RuleTemplatePicker({ existingRules }: { readonly existingRules: readonly RuleResource[] }) {
  const t = texts.value.rules;
  const templates = useApi(ruleTemplatesSchema, '/v1/rule-templates');
  const [chosen, setChosen] = useState<string | undefined>(undefined);
  const add = async ({ id, rules }: RuleTemplate): Promise<void> => {
    setChosen(id);
    try {
      const added = withUniqueRuleIds(rules, new Set(existingRules.map((rule) => rule.id)));
      for (const rule of added) {
        await callApi(savedRuleSchema, '/v1/rules', {
          method: 'POST',
          body: { ...rule, enabled: isTriggerRule(rule) },
        });
      }
      navigate(`/rules/${String(added.at(-1)?.['id'])}`);
      const others = added.slice(0, -1).filter((rule) => !isTriggerRule(rule));
      if (others.length > 0) showToast(t.alsoAdded(texts.value.and(others.map(({ headline }) => String(headline)))));
    } catch (error) {
      setChosen(undefined);
      showErrorToast(error);
    }
  };
  return (
    <section class="panel" aria-label={t.add}>
      <header>
        <h2>{t.chooseTemplate}</h2>
      </header>
      <AsyncContent from={templates}>
        {({ items }) => (
          <ul class="templates">
            {restrictTemplatesToZones(
              items.filter(({ superseded_by: successor }) => successor === undefined),
              currentUser.value?.zones?.map(({ id }) => id),
            ).map((template) => (
              <li key={template.id}>
                <button class="template" disabled={chosen !== undefined} onClick={() => void add(template)}>
                  <b>{t.templates[template.id]?.[0] ?? template.name}</b>
                  <span>{t.templates[template.id]?.[1] ?? template.about}</span>
                </button>
              </li>
            ))}
          </ul>
        )}
      </AsyncContent>
    </section>
  );
}

/**
 * Restricts rule templates to an account's zones. Quorum templates are dropped: a quorum has no scope, so it needs all
 * zones.
 */
function restrictTemplatesToZones(
  templates: readonly RuleTemplate[],
  zones: readonly string[] | undefined,
): readonly RuleTemplate[] {
  if (zones === undefined) return templates;
  const limit = (rule: RuleTemplate['rules'][number]) => ({
    ...rule,
    // Add a zone suffix: rule ids are global, and those of other zones are hidden from this account.
    id: `${String(rule['id'])}-${zones[0]?.slice(0, 24)}`,
    scope: Object.assign({}, rule['scope'], { zones }),
    ...('zone' in rule && { zone: zones[0] }),
  });
  return templates
    .filter(({ rules }) => zones.length > 0 && rules.every(({ kind }) => kind !== 'quorum'))
    .map((template) => ({ ...template, rules: template.rules.map(limit) }));
}

const REFRESH_INTERVAL_MS = 30_000;

export function RulesPage() {
  const t = texts.value.rules;
  const rules = useApi(rulesSchema, '/v1/rules?limit=1000', REFRESH_INTERVAL_MS);
  const found = rules.data.value?.items;
  const mayChange = currentUser.value?.role !== 'viewer';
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
      {isAdding && <RuleTemplatePicker existingRules={found ?? []} />}
      <AsyncList from={rules} empty={null}>
        {(all) => <RuleTable rules={all} />}
      </AsyncList>
    </PageLayout>
  );
}

function RuleTable({ rules }: { readonly rules: readonly RuleResource[] }) {
  const t = texts.value.rules;
  return (
    <section class="panel" aria-label={t.title}>
      <Table class="cards" columns={[t.rule, t.kind, t.severity, t.changed]}>
        {rules.map(({ id, headline, kind, severity, status, enabled, version, changed_at: changedAt }) => (
          <tr key={id}>
            <td>
              <a class="name" href={`/rules/${encodeURIComponent(id)}`}>
                {headline}
              </a>{' '}
              <span class="mono quiet">{id}</span>
            </td>
            <td>{texts.value.rule.kinds[kind] ?? kind}</td>
            <td>
              {enabled ? (
                <SeverityBadge severity={severity} status={status} />
              ) : (
                <span class="quiet">{t.disabled}</span>
              )}
            </td>
            <td class="soft">
              {t.versionOf(version, formatShortDate(Date.parse(changedAt), userLocale.value, now.value))}
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}
