import { useState } from 'preact/hooks';
import type { BacktestPeriod } from '../../../contracts/api/jobs.ts';
import { deletedRuleSchema } from '../../../contracts/api/zones-and-rules.ts';
import { ask } from '../../api/api.ts';
import { me } from '../../api/session.ts';
import { go } from '../../app/router.ts';
import { tell } from '../../app/toast.tsx';
import { Dialog } from '../../components/dialog.tsx';
import { texts } from '../../i18n/texts.ts';
import type { Definition } from './definition.ts';
import { Differences } from './differences.tsx';
import { RuleForm } from './rule-form.tsx';
import { ToldPanel } from './told-panel.tsx';
import { useBacktest } from './use-backtest.ts';
import { useCheck } from './use-check.ts';
import { useDraft, type KnownRule } from './use-draft.ts';

export function RuleEditor({ known: loaded }: { readonly known: KnownRule }) {
  const t = texts.value.rule;
  const draft = useDraft(loaded);
  const { known, definition, isChanged, isSaving, meanwhile } = draft;
  const [period, setPeriod] = useState<BacktestPeriod>('day');
  const mayChange = me.value?.role !== 'viewer';
  const check = useCheck(definition);
  const mistakes = check?.errors ?? [];
  const isRight = check !== undefined && mistakes.length === 0;
  const backtest = useBacktest(isRight && mayChange ? definition : undefined, period);
  const [isDeleting, setDeleting] = useState(false);
  const remove = async (): Promise<void> => {
    await ask(deletedRuleSchema, `/v1/rules/${encodeURIComponent(known.id)}`, { method: 'DELETE' });
    go('/rules');
    tell(t.deleted(known.headline));
  };
  return (
    <main id="main" class="page rule" tabIndex={-1}>
      <header class="page-head">
        <h1>
          {known.headline} <span class="mono">{known.id}</span>
        </h1>
        <span class="soft">{known.enabled ? t.inForce(known.version) : t.off}</span>
        {known.read_only && <span class="soft">{texts.value.channels.shared}</span>}
        {mayChange && !known.read_only && (
          <div class="end">
            {isChanged ? (
              <button class="btn" onClick={draft.discard}>
                {t.discard}
              </button>
            ) : (
              <button class="btn" onClick={() => setDeleting(true)}>
                {t.delete}
              </button>
            )}
            {known.enabled && (
              <button class="btn" disabled={isSaving} onClick={() => void draft.save(false)}>
                {t.switchOff}
              </button>
            )}
            {known.enabled ? (
              <button
                class="btn main"
                disabled={!isRight || !isChanged || isSaving}
                onClick={() => void draft.save(true)}
              >
                {t.saveAs(known.version + 1)}
              </button>
            ) : (
              <>
                {isChanged && (
                  <button class="btn" disabled={!isRight || isSaving} onClick={() => void draft.save(false)}>
                    {t.saveOff}
                  </button>
                )}
                <button class="btn main" disabled={!isRight || isSaving} onClick={() => void draft.save(true)}>
                  {t.enable}
                </button>
              </>
            )}
            {isDeleting && (
              <Dialog
                title={t.deleteTitle(known.headline)}
                hint={t.deleteHint}
                action={t.deleteDo}
                keep={t.keep}
                run={remove}
                closed={() => setDeleting(false)}
              />
            )}
          </div>
        )}
      </header>
      {meanwhile !== undefined && (
        <section class="panel meanwhile" role="alert">
          <header>
            <h2>{t.meanwhile(meanwhile.version)}</h2>
          </header>
          <Differences differences={meanwhile.differences} />
        </section>
      )}
      <div class="cols">
        <div class="stack">
          <RuleForm draft={definition} stored={known.definition} mistakes={mistakes} change={draft.change} />
          {check !== undefined && check.warnings.length > 0 && (
            <ul class="panel warnings" role="status">
              {check.warnings.map((warning) => (
                <li key={warning}>{warning}</li>
              ))}
            </ul>
          )}
          <AsText definition={definition} change={draft.change} />
        </div>
        {mayChange && (
          <ToldPanel
            {...{ backtest, period, setPeriod, definition }}
            stored={known.definition}
            change={draft.change}
            isWrong={mistakes.length > 0}
          />
        )}
      </div>
    </main>
  );
}

interface AsTextProps {
  readonly definition: Definition;
  readonly change: (definition: Definition) => void;
}

/** Whatever a rule can say, such as hours and texts of CAP messages. */
function AsText({ definition, change }: AsTextProps) {
  const t = texts.value.rule;
  const [isWrong, setWrong] = useState(false);
  const set = (text: string): void => {
    try {
      const parsed: unknown = JSON.parse(text);
      const isRule = typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed);
      setWrong(!isRule);
      if (isRule) change(parsed as Definition);
    } catch {
      setWrong(true);
    }
  };
  return (
    <details class="panel as-text">
      <summary>{t.asText}</summary>
      <label class="field">
        {isWrong ? t.noJson : t.asTextHint}
        <textarea
          class="input mono"
          rows={16}
          spellcheck={false}
          aria-invalid={isWrong}
          ref={(area) => {
            if (area !== null && document.activeElement !== area) area.value = JSON.stringify(definition, null, 2);
          }}
          onInput={(event) => set(event.currentTarget.value)}
        />
      </label>
    </details>
  );
}
