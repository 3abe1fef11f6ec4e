import { useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { Limit } from '../../../contracts/api/limits.ts';
import type { LimitPreview } from '../../../contracts/api/metric-alerting.ts';
import type { RuleResource } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { ConfirmButton, Dialog } from '../../components/dialog.tsx';
import { describeSource } from '../../components/value/limit-text.ts';
import { limitTexts } from '../../i18n/limits.ts';
import { texts } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { JsonEditor } from '../rule/json-editor.tsx';
import { MuteButtons } from '../rule/mute-control.tsx';
import { useRuleChecks } from '../rule/rule-checks.tsx';
import { RulePreview } from '../rule/rule-preview.tsx';
import { mayMuteRule } from './rule-row.tsx';

interface LimitActionsProps {
  readonly rule: RuleResource;
  readonly limit: Limit;
  readonly siteName: string | null;
  /** Of the unsaved limit. */
  readonly preview: LimitPreview | undefined;
  readonly onChange: () => void;
  readonly close: () => void;
}

/** What can be done with a limit because it is a rule. */
export function LimitActions({ rule, limit, siteName, preview, onChange, close }: LimitActionsProps) {
  const t = texts.value.rule;
  const { removal, saved } = valueTexts.value;
  const [isEditingJson, setEditingJson] = useState(false);
  const [showsBacktest, setShowsBacktest] = useState(false);
  const params = { id: rule.id };
  const kind = limit.exempt ? 'exemption' : 'limit';
  const finish = (message: string): void => {
    showToast(message);
    onChange();
    close();
  };
  const toggle = withErrorToast(async () => {
    await callApi(rulesApi.setEnabled, { params, body: { enabled: !rule.enabled } });
    onChange();
  });
  return (
    <>
      <div class="toolbar">
        {mayMuteRule(rule) && <MuteButtons rule={rule} onChanged={onChange} />}
        <button class="btn" onClick={() => void toggle()}>
          {rule.enabled ? t.disable : t.enable}
        </button>
        <button class="btn" onClick={() => setEditingJson(true)}>
          {t.editAsJson}…
        </button>
        <ConfirmButton
          label={`${removal.button[kind]}…`}
          title={removal.title[kind](describeSource(limit, siteName))}
          hint={limitTexts.value.removalHint}
          submitLabel={removal.button[kind]}
          onSubmit={() => callApi(rulesApi.delete, { params }).then(() => finish(removal.done[kind]))}
        />
      </div>
      {isEditingJson && (
        <JsonDialog rule={rule} onSaved={() => finish(saved[kind])} onClose={() => setEditingJson(false)} />
      )}
      {!limit.exempt && (
        <details class="disclosure" onToggle={(event) => setShowsBacktest(event.currentTarget.open)}>
          <summary>{limit.offline ? limitTexts.value.watched : limitTexts.value.watchedAndBacktest}</summary>
          {showsBacktest && <LimitBacktest rule={rule} preview={preview} />}
        </details>
      )}
    </>
  );
}

/** Tests the unsaved limit on all of its devices, against the version in force. */
function LimitBacktest({ rule: { definition: stored }, preview }: Pick<LimitActionsProps, 'rule' | 'preview'>) {
  const { id, limit_for: level, scope, overrides } = stored;
  const draft = preview ? { ...preview.backtest_rule, id, limit_for: level, scope, overrides } : stored;
  const check = useRuleChecks([draft])?.[0];
  return (
    <div class="rule panel-stack">
      <RulePreview {...{ draft, stored, check }} />
    </div>
  );
}

interface JsonDialogProps {
  readonly rule: RuleResource;
  readonly onSaved: () => void;
  readonly onClose: () => void;
}

function JsonDialog({ rule, onSaved, onClose }: JsonDialogProps) {
  const t = texts.value.rule;
  // The list is polled, but the save must fail if somebody has changed the version that is being edited.
  const [{ id, version, enabled }] = useState(rule);
  const [definition, setDefinition] = useState(rule.definition);
  const save = async (): Promise<void> => {
    const headers = { 'if-match': `"${version}"` };
    await callApi(rulesApi.update, { params: { id }, body: { ...definition, enabled }, headers });
    onSaved();
  };
  return (
    <Dialog title={t.editAsJson} submitLabel={t.saveChanges} onSubmit={save} onClose={onClose}>
      <JsonEditor definition={definition} change={setDefinition} />
    </Dialog>
  );
}
