import { useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import { callApi } from '../../api/api.ts';
import { mayCall } from '../../api/permissions.ts';
import { useApi } from '../../api/use-api.ts';
import { currentUrl, navigate } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton } from '../../components/dialog.tsx';
import { Field } from '../../components/form.tsx';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { useBacktest, type BacktestRange } from '../../components/use-backtest.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { texts } from '../../i18n/texts.ts';
import { BacktestPanel } from './backtest-panel.tsx';
import type { RuleDraft, FieldDifference } from './definition.ts';
import { isExemptionDraft, isOfflineDraft, namesOf } from './fields.ts';
import { ExemptionPanel } from './limit-target.tsx';
import { MuteButtons, MuteStatus } from './mute-control.tsx';
import { QuorumStatus, RuleWarnings, useRuleChecks } from './rule-checks.tsx';
import { RuleForm } from './rule-form.tsx';
import { useRuleDraft, type RuleResponse } from './use-rule-draft.ts';
import { WatchedDevices } from './watched-devices.tsx';

/** Shows each changed field with its old value struck out, followed by the new value. */
function FieldDifferences({ differences }: { readonly differences: readonly FieldDifference[] }) {
  const t = texts.value.rule;
  return (
    <dl class="facts differences">
      {differences.map(({ path, before, after }) => (
        <div key={path}>
          <dt class="mono">{path.replaceAll('/', '.')}</dt>
          <dd>
            {before !== undefined && before !== null && <del>{formatValue(before)}</del>}{' '}
            {after === undefined || after === null ? (
              <span class="quiet">{t.notSet}</span>
            ) : (
              <ins>{formatValue(after)}</ins>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

const formatValue = (value: unknown): string => (typeof value === 'string' ? value : JSON.stringify(value));

export function RuleEditor({ current: loaded }: { readonly current: RuleResponse }) {
  const t = texts.value.rule;
  const draft = useRuleDraft(loaded);
  const { current, definition, isChanged, isSaving, conflict } = draft;
  const [period, setPeriod] = useState<BacktestRange>(() => {
    const [from, to] = ['from', 'to'].map((name) => currentUrl.value.searchParams.get(name));
    return from && to ? { from, to } : 'day';
  });
  const mayChange = mayCall(rulesApi.update);
  const isExemption = isExemptionDraft(current.definition);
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
  const isValid = errors.length === 0;
  useUnsavedWarning(mayChange && (isChanged || isSaving));
  const canBacktest = check !== undefined && isValid && mayChange && !isExemption;
  const backtest = useBacktest(canBacktest && !isOfflineDraft(definition) ? definition : undefined, period);
  const remove = async (): Promise<void> => {
    await callApi(rulesApi.delete, { params: { id: current.id } });
    navigate('/rules');
    showToast(t.deleted(current.headline));
  };
  return (
    <main id="main" class="page rule" tabIndex={-1}>
      <header class="page-head">
        <h1>{current.headline}</h1>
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
            {current.enabled && !isExemption && <MuteButtons rule={current} onChanged={draft.reload} />}
            {current.enabled && (
              <button class="btn" disabled={isSaving} onClick={() => void draft.save(false)}>
                {t.disable}
              </button>
            )}
            {current.enabled && !isExemption && (
              <button
                class="btn main"
                disabled={!isValid || !isChanged || isSaving}
                onClick={() => void draft.save(true)}
              >
                {t.saveChanges}
              </button>
            )}
            {!current.enabled && (
              <>
                {isChanged && (
                  <button class="btn" disabled={!isValid || isSaving} onClick={() => void draft.save(false)}>
                    {t.saveDisabled}
                  </button>
                )}
                <button class="btn main" disabled={!isValid || isSaving} onClick={() => void enable()}>
                  {t.enable}
                </button>
              </>
            )}
          </div>
        )}
      </header>
      {conflict !== undefined && (
        <section class="panel conflict" role="alert">
          <header>
            <h2>{t.conflict(conflict.version)}</h2>
          </header>
          <FieldDifferences differences={conflict.differences} />
        </section>
      )}
      {isExemption ? (
        <ExemptionPanel rule={current.definition} />
      ) : (
        <div class="cols">
          <div class="stack">
            <RuleForm
              draft={definition}
              stored={current.definition}
              errors={errors}
              watched={check?.watched}
              change={draft.change}
            />
            <JsonEditor definition={definition} change={draft.change} />
          </div>
          {mayChange && (
            <div class="stack">
              {current.kind === 'quorum' && !current.read_only && (
                <div class="panel summary">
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
              <RuleWarnings checks={check && [check]} />
              <WatchedDevices check={check} draft={definition} />
              <BacktestPanel
                {...{ backtest, period, setPeriod, definition }}
                stored={current.definition}
                change={draft.change}
                isInvalid={errors.length > 0}
              />
            </div>
          )}
        </div>
      )}
    </main>
  );
}

interface JsonEditorProps {
  readonly definition: RuleDraft;
  readonly change: (definition: RuleDraft) => void;
}

/** Edits the rule as JSON, including settings that the form lacks, such as schedules and CAP texts. */
function JsonEditor({ definition, change }: JsonEditorProps) {
  const t = texts.value.rule;
  const [isInvalid, setInvalid] = useState(false);
  const set = (text: string): void => {
    try {
      const parsed: unknown = JSON.parse(text);
      const isRule = typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed);
      setInvalid(!isRule);
      if (isRule) change(parsed as RuleDraft);
    } catch {
      setInvalid(true);
    }
  };
  return (
    <details class="panel as-text">
      <summary>{t.editAsJson}</summary>
      <Field label={isInvalid ? t.invalidJson : t.editAsJsonHint}>
        <textarea
          class="input mono"
          rows={16}
          spellcheck={false}
          aria-invalid={isInvalid}
          ref={(area) => {
            if (area !== null && !isInvalid && document.activeElement !== area)
              area.value = JSON.stringify(definition, null, 2);
          }}
          onInput={(event) => set(event.currentTarget.value)}
        />
      </Field>
    </details>
  );
}
