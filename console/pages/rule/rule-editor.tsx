import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { navigate } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Facts, type Fact } from '../../components/facts.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { ruleTitleOf } from '../../components/rule-title.ts';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import type { FieldDifference } from './definition.ts';
import { namesOf } from './fields.ts';
import { JsonEditor } from './json-editor.tsx';
import { MuteButtons, MuteStatus } from './mute-control.tsx';
import { QuorumStatus, useRuleChecks } from './rule-checks.tsx';
import { RuleForm } from './rule-form.tsx';
import { RulePreview } from './rule-preview.tsx';
import { useRuleDraft, type RuleResponse } from './use-rule-draft.ts';

/** A changed field with its old value struck out, followed by the new value. */
function toFact({ path, before = null, after = null }: FieldDifference): Fact {
  return [
    <code>{path.replaceAll('/', '.')}</code>,
    <>
      {before !== null && <del>{formatValue(before)}</del>}{' '}
      {after === null ? <span class="quiet">{texts.value.rule.notSet}</span> : <ins>{formatValue(after)}</ins>}
    </>,
  ];
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export function RuleEditor({ current: loaded }: { readonly current: RuleResponse }) {
  const t = texts.value.rule;
  const draft = useRuleDraft(loaded);
  const { current, definition, isChanged, isSaving, conflict } = draft;
  const mayChange = mayCall(rulesApi.update);
  const allRules = useApi(rulesApi.list, { query: { limit: 1000 }, enabled: current.kind === 'quorum' });
  const isDisabledTrigger = ({ id, enabled }: { readonly id: string; readonly enabled: boolean }): boolean =>
    !current.enabled && !enabled && namesOf(definition['triggers']).includes(id);
  // A disabled quorum is checked as it would be once it is enabled together with its trigger rules.
  const disabledTriggers = (allRules.data.value?.items ?? []).filter(isDisabledTrigger);
  const check = useRuleChecks(
    mayChange ? [definition, ...disabledTriggers.map((trigger) => trigger.definition)] : [],
  )?.[0];
  const enable = withErrorToast(async () => {
    const rules = current.kind === 'quorum' ? (await allRules.getOrLoad()).items : [];
    for (const { id } of rules.filter(isDisabledTrigger)) {
      await callApi(rulesApi.setEnabled, { params: { id }, body: { enabled: true } });
    }
    await draft.save(true);
    allRules.reload();
  });
  const errors = check?.errors ?? [];
  // Also while the check is pending, so that no click on Save is ignored.
  const canSave = errors.length === 0 && !isSaving;
  useUnsavedWarning(mayChange && (isChanged || isSaving));
  const remove = async (): Promise<void> => {
    await callApi(rulesApi.delete, { params: { id: current.id } });
    navigate('/rules');
    showToast(t.deleted(current.headline));
  };
  const header = (
    <>
      <span class={current.enabled ? 'soft' : 'is-disabled'}>
        {current.enabled ? t.activeVersion(current.version) : t.disabled}
      </span>
      <MuteStatus rule={current} />
      {current.read_only && <span class="soft">{texts.value.channels.shared}</span>}
      {mayChange && !current.read_only && (
        <div class="end">
          {isChanged ? (
            <button class="btn" onClick={draft.discard}>
              {t.discard}
            </button>
          ) : (
            <ConfirmButton
              label={t.delete}
              title={t.deleteTitle(current.headline)}
              hint={t.deleteHint}
              submitLabel={t.deleteConfirm}
              cancelLabel={t.dismissDeleteDialog}
              onSubmit={remove}
            />
          )}
          {current.enabled ? (
            <>
              <MuteButtons rule={current} onChanged={draft.reload} />
              <button class="btn" disabled={isSaving} onClick={() => void draft.save(false)}>
                {t.disable}
              </button>
              <button class="btn main" disabled={!canSave || !isChanged} onClick={() => void draft.save(true)}>
                {t.saveChanges}
              </button>
            </>
          ) : (
            <>
              {isChanged && (
                <button class="btn" disabled={!canSave} onClick={() => void draft.save(false)}>
                  {t.saveDisabled}
                </button>
              )}
              <button class="btn main" disabled={!canSave} onClick={() => void enable()}>
                {t.enable}
              </button>
            </>
          )}
        </div>
      )}
    </>
  );
  return (
    <PageLayout class="rule" title={ruleTitleOf(current.headline)} header={header}>
      {conflict !== undefined && (
        <section class="panel conflict" role="alert">
          <header>
            <h2>{t.conflict(conflict.version)}</h2>
          </header>
          <Facts class="body differences" items={conflict.differences.map(toFact)} />
        </section>
      )}
      <div class="columns">
        <div class="panel-stack">
          <RuleForm
            draft={definition}
            stored={current.definition}
            errors={errors}
            watched={check?.watched}
            change={draft.change}
          />
          <details class="disclosure">
            <summary>{t.editAsJson}</summary>
            <JsonEditor definition={definition} change={draft.change} />
          </details>
        </div>
        {mayChange && (
          <div class="panel-stack">
            {current.kind === 'quorum' && !current.read_only && (
              <div class="panel panel-stack form">
                <QuorumStatus check={check} />
                {disabledTriggers.length > 0 && (
                  <p class="notice">
                    {ruleFormTexts.value.enablesTriggers(
                      texts.value.and(disabledTriggers.map(({ headline }) => headline)),
                    )}
                  </p>
                )}
              </div>
            )}
            <RulePreview draft={definition} stored={current.definition} check={check} change={draft.change} />
          </div>
        )}
      </div>
    </PageLayout>
  );
}
