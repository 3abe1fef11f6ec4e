import type { ComponentChildren } from 'preact';
import type { NamedRef } from '../../../contracts/api/common.ts';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource, RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { currentUser } from '../../api/session.ts';
import { useApi } from '../../api/use-api.ts';
import { useResource } from '../../api/use-resource.ts';
import { currentUrl } from '../../app/router.ts';
import { AsyncList, AsyncContent, LoadingPage } from '../../components/async-content.tsx';
import { SeverityBadge } from '../../components/badges.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout, Table } from '../../components/layout.tsx';
import { useZones } from '../../components/use-zones.ts';
import { pickerTexts } from '../../i18n/pickers.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { describeCondition } from '../rule/describe-rule.ts';
import { isExemptionDraft, isLimitDraft } from '../rule/fields.ts';
import { describeLimitTarget } from '../rule/limit-target.tsx';
import { MuteButtons, MuteStatus } from '../rule/mute-control.tsx';
import { initialDrafts, NewRulePage } from './new-rule-page.tsx';
import { findUnmatchedParts, hasOptionalParts } from './template-defaults.ts';
import { NEW_RULE_HASH, TemplatePicker } from './template-picker.tsx';
import { withZoneSuffix } from './unique-ids.ts';
import './rules.css';

/**
 * Restricts rule templates to an account's zones. Quorum templates are dropped: a quorum has no scope, so it needs all
 * zones.
 */
function restrictTemplatesToZones(
  templates: readonly RuleTemplate[],
  zones: readonly string[] | undefined,
): readonly RuleTemplate[] {
  if (zones === undefined) return templates;
  const limit = ({ limit_for: _forAllDevices, ...rule }: RuleTemplate['rules'][number]) => ({
    ...rule,
    id: withZoneSuffix(String(rule['id']), zones[0]),
    scope: Object.assign({}, rule['scope'], { zones }),
  });
  return templates
    .filter(({ rules }) => zones.length > 0 && rules.every(({ kind }) => kind !== 'quorum'))
    .map((template) => ({ ...template, rules: template.rules.map(limit) }));
}

const REFRESH_INTERVAL_MS = 30_000;

/** `/rules#new=<template>` opens a template's form. It has no path of its own, because any path could be a rule's id. */
export function RulesPage() {
  const { hash } = currentUrl.value;
  const mayChange = mayCall(rulesApi.addSet);
  const loaded = useApi(rulesApi.listTemplates, { enabled: mayChange });
  const offered = (items: readonly RuleTemplate[]) =>
    restrictTemplatesToZones(
      items.filter(({ superseded_by: successor }) => successor === undefined),
      currentUser.value?.zones?.map(({ id }) => id),
    );
  const template = offered(loaded.data.value?.items ?? []).find(({ id }) => hash === NEW_RULE_HASH + id);
  if (template !== undefined) return <TemplateForm key={template.id} template={template} />;
  const picker = (existingRules: readonly RuleResource[]) => (
    <AsyncContent from={loaded}>
      {({ items }) => <TemplatePicker templates={offered(items)} existingRules={existingRules} />}
    </AsyncContent>
  );
  return <RuleList mayChange={mayChange} picker={picker} />;
}

function TemplateForm({ template }: { readonly template: RuleTemplate }) {
  const loaded = useResource(template.id, async (signal) => {
    const { items: existingRules } = await callApi(rulesApi.list, { query: { limit: 1000 }, signal });
    if (!hasOptionalParts(template.rules)) return { existingRules, unmatched: [] };
    const body = { rules: initialDrafts({ template, existingRules }) };
    const { items: checks } = await callApi(rulesApi.checkSet, { query: { devices: 'true' }, body, signal });
    return { existingRules, unmatched: findUnmatchedParts(checks) };
  });
  const found = loaded.data.value;
  if (found === undefined) return <LoadingPage error={loaded.error.value} reload={loaded.reload} />;
  return <NewRulePage template={template} {...found} />;
}

interface RuleListProps {
  readonly mayChange: boolean;
  readonly picker: (existingRules: readonly RuleResource[]) => ComponentChildren;
}

function RuleList({ mayChange, picker }: RuleListProps) {
  const t = texts.value.rules;
  const rules = useApi(rulesApi.list, { query: { limit: 1000, devices: 'true' }, intervalMs: REFRESH_INTERVAL_MS });
  const found = rules.data.value?.items;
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
      {isAdding && picker(found ?? [])}
      <AsyncList from={rules} empty={null}>
        {(all) => <RuleTable rules={all} mayChange={mayChange} reload={rules.reload} />}
      </AsyncList>
    </PageLayout>
  );
}

interface RuleTableProps {
  readonly rules: readonly RuleResource[];
  readonly mayChange: boolean;
  readonly reload: () => void;
}

function RuleTable({ rules, mayChange, reload }: RuleTableProps) {
  const t = texts.value.rules;
  const { sites } = useZones();
  return (
    <section class="panel" aria-label={t.title}>
      <Table class="cards" columns={[t.rule, texts.value.rule.condition, t.severity, null]}>
        {rules.map((rule) => (
          <tr key={rule.id}>
            <td>
              <a class="name" href={`/rules/${encodeURIComponent(rule.id)}`}>
                {rule.headline}
              </a>{' '}
              <MuteStatus rule={rule} />
            </td>
            <td>{summariseRule(rule, sites)}</td>
            <td>
              <RuleSeverity rule={rule} />
            </td>
            <td class="row-actions">
              {mayChange && rule.enabled && !rule.read_only && !isExemptionDraft(rule.definition) && (
                <MuteButtons rule={rule} onChanged={reload} />
              )}
            </td>
          </tr>
        ))}
      </Table>
    </section>
  );
}

function summariseRule(
  { definition, devices, skipped_devices: skipped }: RuleResource,
  sites: readonly NamedRef[],
): string {
  const parts = [
    describeCondition(definition),
    isLimitDraft(definition) && describeLimitTarget(definition, sites),
    devices !== undefined && !isExemptionDraft(definition) && pickerTexts.value.devices(devices),
    skipped !== undefined && ruleFormTexts.value.skips(skipped),
  ];
  return parts.filter(Boolean).join(' · ');
}

function RuleSeverity({ rule }: { readonly rule: RuleResource }) {
  const t = texts.value.rules;
  if (!rule.enabled) return <span class="quiet">{t.disabled}</span>;
  if (isExemptionDraft(rule.definition)) return null;
  if (rule.definition['emits'] === 'trigger') return <span class="soft">{t.trigger}</span>;
  return <SeverityBadge severity={rule.severity} status={rule.status} />;
}
