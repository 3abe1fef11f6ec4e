import { useRef, useState } from 'preact/hooks';
import { rulesApi } from '../../../contracts/api/endpoints/rules.ts';
import type { RuleResource, RuleTemplate } from '../../../contracts/api/zones-and-rules.ts';
import { callApi } from '../../api/api.ts';
import { currentUser } from '../../api/session.ts';
import { navigate } from '../../app/router.ts';
import { showToast, withErrorToast } from '../../app/toast.tsx';
import { Checkbox } from '../../components/form.tsx';
import { Icon } from '../../components/icon.tsx';
import { PageLayout } from '../../components/layout.tsx';
import { reportUnchosenText } from '../../components/picker.tsx';
import { useUnsavedWarning } from '../../components/use-unsaved-warning.ts';
import { useAction } from '../../components/use-action.ts';
import { TEMPLATE_HEADLINES_ES } from '../../i18n/rule-form/es.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { language, texts } from '../../i18n/texts.ts';
import type { RuleDraft } from '../rule/definition.ts';
import { QuorumStatus, RuleWarnings, useRuleChecks } from '../rule/rule-checks.tsx';
import { RuleForm } from '../rule/rule-form.tsx';
import { RulePreview } from '../rule/rule-preview.tsx';
import { WatchedDevices } from '../rule/watched-devices.tsx';
import { canFire, hasOptionalParts } from './template-defaults.ts';
import { ruleIdOfTitle, withUniqueRuleIds } from './unique-ids.ts';

interface Props {
  readonly template: RuleTemplate;
  readonly existingRules: readonly RuleResource[];
}

export function initialDrafts({ template, existingRules }: Props): readonly RuleDraft[] {
  const translated = template.rules.map((rule) => {
    const headline = language.value === 'es' ? TEMPLATE_HEADLINES_ES[String(rule['id'])] : undefined;
    return headline === undefined ? rule : { ...rule, headline };
  });
  return withUniqueRuleIds(translated, new Set(existingRules.map(({ id }) => id)));
}

/** A rule whose title the user has changed gets its id from that title. */
function withIdsFromTitles(
  drafts: readonly RuleDraft[],
  initial: readonly RuleDraft[],
  existing: Props['existingRules'],
) {
  const zone = currentUser.value?.zones?.[0]?.id;
  return withUniqueRuleIds(drafts, new Set(existing.map(({ id }) => id)), ({ id, headline }) => {
    const isUnchanged = initial.some((each) => each['id'] === id && each['headline'] === headline);
    return isUnchanged ? String(id) : ruleIdOfTitle(String(headline), zone);
  });
}

interface NewRulePageProps extends Props {
  /** The indexes of the parts that match no device. */
  readonly unmatched: readonly number[];
}

/** Edits the rules of a template. Nothing is stored until the user saves, and then all of them at once. */
export function NewRulePage(props: NewRulePageProps) {
  const t = ruleFormTexts.value;
  const { template, existingRules, unmatched } = props;
  const [name, about] = texts.value.rules.templates[template.id] ?? [template.name, template.about];
  const [initial] = useState(() => initialDrafts(props));
  const [drafts, setDrafts] = useState(initial);
  const [omitted, setOmitted] = useState(unmatched);
  const included = drafts.filter((_, index) => !omitted.includes(index));
  const checks = useRuleChecks(included);
  const checkOf = (draft: RuleDraft) => checks?.[included.indexOf(draft)];
  const hasErrors = checks?.some(({ errors }) => errors.length > 0) === true;
  const quorum = drafts.find(({ kind }) => kind === 'quorum');
  const only = drafts.length === 1 ? drafts[0] : undefined;
  const duplicate =
    quorum?.['wave'] === undefined
      ? undefined
      : existingRules.find(({ definition, status }) => 'wave' in definition && status === 'Actual');
  const { run, isBusy } = useAction();
  // A button that waited for the check would ignore a click without a word. Saving checks the rules again.
  const canSave = included.length > 0 && !hasErrors && !isBusy;
  // The main button stays during the next check.
  const isIdle = useRef(false);
  if (checks !== undefined) isIdle.current = !checks.every(canFire);
  useUnsavedWarning(isBusy || drafts !== initial);

  const save = withErrorToast(async (enabled: boolean) => {
    if (reportUnchosenText()) return;
    const from = location.href;
    const rules = withIdsFromTitles(included, initial, existingRules).map((rule): RuleDraft => ({ ...rule, enabled }));
    const { applied } = await callApi(rulesApi.addSet, { body: { rules } });
    const shown =
      rules.find(({ kind }) => kind === 'quorum')?.['id'] ?? (applied.length === 1 ? applied[0] : undefined);
    if (location.href === from) navigate(typeof shown === 'string' ? `/rules/${shown}` : '/rules', 'replace');
    showToast(enabled ? t.enabledRules(applied.length) : t.savedDisabled);
  });
  const changeAt = (index: number) => (draft: RuleDraft) => setDrafts((all) => all.with(index, draft));
  const forms = drafts.map((draft, index) => (
    <div key={String(draft['id'])} class="panel-stack">
      {hasOptionalParts(drafts) && (
        <Checkbox
          label={t.include(String(initial[index]?.['headline']))}
          checked={!omitted.includes(index)}
          onToggle={(isChecked) =>
            setOmitted(isChecked ? omitted.filter((each) => each !== index) : [...omitted, index])
          }
        />
      )}
      {omitted.includes(index) && unmatched.includes(index) && <p class="soft">{t.unmatchedPart}</p>}
      {!omitted.includes(index) && (
        <RuleForm
          {...(only === undefined && { title: String(initial[index]?.['headline']) })}
          draft={draft}
          stored={initial[index] ?? {}}
          errors={checkOf(draft)?.errors ?? []}
          watched={checkOf(draft)?.watched}
          change={changeAt(index)}
        />
      )}
      {hasOptionalParts(drafts) && !omitted.includes(index) && <WatchedDevices check={checkOf(draft)} draft={draft} />}
    </div>
  ));

  return (
    <PageLayout
      class="rule"
      title={name}
      header={
        <>
          <span class="soft">{t.notSaved}</span>
          <div class="end">
            <a class="btn" href="/rules">
              {texts.value.frame.cancel}
            </a>
            <button
              class={isIdle.current ? 'btn main' : 'btn'}
              disabled={!canSave}
              onClick={() => void run(() => save(false))}
            >
              {t.saveDisabled}
            </button>
            <button
              class={isIdle.current ? 'btn' : 'btn main'}
              disabled={!canSave}
              onClick={() => void run(() => save(true))}
            >
              {quorum?.['wave'] === undefined ? t.saveAndEnable : t.enableEarthquakes}
            </button>
          </div>
        </>
      }
    >
      {isIdle.current && quorum === undefined && (
        <p class="notice warning">
          <Icon name="moderate" /> {t.cannotFireYet}
        </p>
      )}
      {only?.['kind'] === 'formula' && <p class="soft">{about}</p>}
      {only !== undefined ? (
        <div class="columns">
          {forms}
          <div class="panel-stack">
            <RulePreview draft={only} stored={{}} check={checks?.[0]} change={changeAt(0)} />
          </div>
        </div>
      ) : (
        <div class="panel-stack">
          {quorum !== undefined && (
            <section class="panel panel-stack form" aria-label={name}>
              <p>
                {about} {t.createsRules(drafts.length)}
              </p>
              <QuorumStatus check={checkOf(quorum)} />
              {duplicate !== undefined && (
                <p class="notice warning">
                  <Icon name="moderate" />
                  <span>
                    {t.exists} <a href={`/rules/${duplicate.id}`}>{duplicate.headline}</a>
                  </span>
                </p>
              )}
            </section>
          )}
          <RuleWarnings checks={checks} />
          {quorum !== undefined && <WatchedDevices check={checkOf(quorum)} draft={quorum} />}
          {quorum === undefined ? (
            <div class="side-by-side">{forms}</div>
          ) : (
            <details
              class="disclosure"
              ref={(details) => {
                if (hasErrors) details?.setAttribute('open', '');
              }}
            >
              <summary>{t.advanced}</summary>
              <div class="side-by-side">{forms}</div>
            </details>
          )}
        </div>
      )}
    </PageLayout>
  );
}
