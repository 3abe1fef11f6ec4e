import type { ComponentChildren } from 'preact';
import { useId, useLayoutEffect, useState } from 'preact/hooks';
import { limitsApi } from '../../../contracts/api/endpoints/rules.ts';
import type { LimitInput } from '../../../contracts/api/limits.ts';
import type { LimitPreview, MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { levelOf } from '../../../core/detection/rules/plan-limits.ts';
import { callApi } from '../../api/api.ts';
import { showToast } from '../../app/toast.tsx';
import { isAmbiguousNumber } from '../../format/duration-text.ts';
import { language, texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Select } from '../form.tsx';
import { useAction } from '../use-action.ts';
import { BacktestNote, useWeekBacktest } from './backtest-note.tsx';
import { ConditionFields } from './condition-fields.tsx';
import { conditionOf, draftUnitOf, initialDraft, inUnit, type LimitDraft } from './limit-draft.ts';
import { describeEffect, describeFailure, LimitNotes } from './limit-notes.tsx';
import { LimitRepairs } from './limit-repairs.tsx';
import { MarginField } from './margin-field.tsx';
import { MessageFields, messageOf, type MessageDraft } from './message-fields.tsx';
import { NotifiedList } from './notified-list.tsx';
import { OtherRules } from './other-rules.tsx';
import type { Probe } from './probe.ts';
import type { ShownValue } from './shown-value.ts';
import { UnitWarning } from './unit-warning.tsx';
import { useLimitCheck } from './use-limit-check.ts';
import { ValueHistory } from './value-history.tsx';

export type LimitTarget = Pick<LimitInput, 'site' | 'device' | 'override_rules'>;

interface LimitEditorProps {
  readonly probe: Probe;
  /** Undefined without a device that has sent the value. The editor then has no chart and no preview. */
  readonly shown: ShownValue | undefined;
  readonly alerting: MetricAlerting;
  readonly target: LimitTarget;
  /** Renders the fields for the target and for its exemption. */
  readonly reach: (isExempt: boolean, setExempt: (isExempt: boolean) => void) => ComponentChildren;
  /** Rendered below the form. */
  readonly children: (preview: LimitPreview | undefined) => ComponentChildren;
  readonly onChanged: () => void;
  readonly close: () => void;
}

/** Writes a bound as the chart beside it does, unless its comma could then be taken to separate thousands. */
function withDecimalMark(bound: string): string {
  const withComma = bound.replace('.', ',');
  const usesComma = (0.5).toLocaleString(userLocale.value.locale).includes(',');
  return usesComma && !isAmbiguousNumber(withComma) ? withComma : bound;
}

const withDecimalMarks = (draft: LimitDraft): LimitDraft => ({
  ...draft,
  above: withDecimalMark(draft.above),
  below: withDecimalMark(draft.below),
});

/** The panel's content for somebody who may set the limit. It shows what a draft would do before it is saved. */
export function LimitEditor({ probe, shown, alerting, target, reach, children, onChanged, close }: LimitEditorProps) {
  const t = valueTexts.value;
  const formId = useId();
  const level = levelOf(target);
  const [draft, setDraft] = useState(() => withDecimalMarks(initialDraft(probe, alerting, level)));
  const unit = draftUnitOf(probe);
  useLayoutEffect(() => setDraft((before) => withDecimalMarks(inUnit(before, unit))), [unit]);
  const [message, setMessage] = useState<MessageDraft>({});
  const [saved, setSaved] = useState<{ readonly body: string; readonly warnings: readonly string[] }>();
  const change = (fields: Partial<LimitDraft>): void => setDraft((before) => ({ ...before, ...fields }));

  const condition = conditionOf(draft);
  const subject = draft.isOffline ? { offline: true as const } : { metric: probe.metric };
  const limit: LimitInput | undefined = condition && { ...subject, ...target, ...condition };
  // The message does not affect the preview, so typing it starts no backtest.
  const check = useLimitCheck(limit, shown?.device.id);
  const body = limit && { ...limit, ...(!draft.isExempt && messageOf(message)) };
  const preview = draft.isExempt ? undefined : body && check.latest?.preview;
  const backtest = useWeekBacktest(preview);
  const savedWarnings = saved !== undefined && saved.body === JSON.stringify(body) ? saved.warnings : undefined;

  const kind = draft.isExempt ? 'exemption' : 'limit';
  const action = useAction(describeFailure);
  // A wider limit is saved only after the user could read how many devices it would alert on.
  const isPreviewed = level === 'device' || check.current !== undefined || check.error !== undefined;
  const save = async (): Promise<void> => {
    if (body === undefined) return;
    const { warnings } = await callApi(limitsApi.set, { query: { language: language.value }, body });
    onChanged();
    // An exemption's form is short, so its warnings were in view. A limit's can be below the fold.
    const read = draft.isExempt ? (check.current?.warnings ?? []) : [];
    if (warnings.some((warning) => !read.includes(warning))) {
      setSaved({ body: JSON.stringify(body), warnings });
      return;
    }
    showToast(t.saved[kind]);
    close();
  };
  const finish = (): void => {
    onChanged();
    close();
  };
  return (
    <>
      <div class="value-body">
        {shown && <UnitWarning limit={alerting.limit} probe={probe} />}
        <LimitRepairs limit={alerting.limit} onRepaired={finish} />
        {shown && (
          <ValueHistory
            {...{ shown, draft }}
            limit={alerting.limit}
            alerts={backtest.result?.told}
            onMove={(side, bound) => change({ [side]: withDecimalMark(String(bound)) })}
          />
        )}
        <form
          id={formId}
          onSubmit={(event) => {
            event.preventDefault();
            // The panel can be opened from within another form.
            event.stopPropagation();
            void action.run(save);
          }}
        >
          {!draft.isExempt && <ConditionFields {...{ probe, draft }} onChange={change} />}
          <MarginField {...{ probe, draft }} checked={body && check.latest?.limit} onChange={change} />
          {!draft.isExempt && (shown !== undefined || condition === undefined) && (
            <BacktestNote {...{ draft, backtest }} hasFailed={check.error !== undefined} />
          )}
          {reach(draft.isExempt, (isExempt) => change({ isExempt }))}
          <LimitNotes {...{ level, savedWarnings }} check={body && check.latest} error={check.error} />
          <OtherRules rules={alerting.other_rules} probe={probe} />
          {!draft.isExempt && (
            <MessageFields message={message} limit={check.latest?.limit ?? alerting.limit} onChange={setMessage} />
          )}
          {!draft.isExempt && body && check.latest && (
            <NotifiedList notified={preview?.notified ?? null} device={shown?.device}>
              <label class="soft">
                {t.severity}
                <Select
                  value={draft.severity ?? check.latest.limit.severity}
                  options={severitySchema.options
                    .filter((severity) => severity !== 'Unknown' || severity === check.latest?.limit.severity)
                    .map((severity) => [severity, texts.value.severity[severity]])}
                  onValueChange={(severity) => change({ severity: severitySchema.parse(severity) })}
                />
              </label>
            </NotifiedList>
          )}
        </form>
        {children(preview)}
      </div>
      <div class="value-foot">
        {action.error !== undefined && <p role="alert">{action.error}</p>}
        <p role="status">
          {savedWarnings
            ? `${t.saved[kind]}. ${t.readWarnings}`
            : check.current &&
              describeEffect(check.current, { probe, draft, alerting, hasReading: shown !== undefined })}
        </p>
        <button type="button" class="btn bare" onClick={close}>
          {savedWarnings ? t.close : texts.value.frame.cancel}
        </button>
        <button
          class="btn main"
          form={formId}
          disabled={body === undefined || !isPreviewed || savedWarnings !== undefined}
        >
          {t.save[kind]}
        </button>
      </div>
    </>
  );
}
