import { useEffect, useRef } from 'preact/hooks';
import type { CheckedLimit, MetricAlerting } from '../../../contracts/api/metric-alerting.ts';
import { isNearer, type LimitLevel } from '../../../core/detection/rules/exceptions.ts';
import { ApiError } from '../../api/api-error.ts';
import { describeError } from '../../app/toast.tsx';
import { limitTexts } from '../../i18n/limits.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Icon } from '../icon.tsx';
import { isBeyondDraft, type LimitDraft } from './limit-draft.ts';
import { describeLimit } from './limit-text.ts';
import type { Probe } from './probe.ts';

const SENTENCE_END = /[.?!]$/;

export const describeFailure = (error: unknown): string =>
  error instanceof ApiError && error.status === 403 ? valueTexts.value.otherZones : describeError(error);

interface EffectContext {
  readonly probe: Probe;
  readonly hasReading: boolean;
  readonly draft: LimitDraft;
  readonly alerting: MetricAlerting;
}

/** What saving would do right away. */
export function describeEffect(
  { limit, preview, change }: CheckedLimit,
  { probe, hasReading, draft, alerting }: EffectContext,
): string {
  const t = valueTexts.value;
  const inForce = alerting.limit;
  const keepsNearer = isNearer(inForce?.limit_for ?? 'all', limit.limit_for);
  const watched = preview?.watched;
  if (watched !== undefined) {
    const { outside, total, outside_names: names } = watched;
    const listed = outside > names.length ? [...names, '…'] : names;
    const others = (alerting.levels.find(({ limit_for: level }) => level === limit.limit_for)?.devices ?? 0) - total;
    return [
      limit.per ? t.appliesTo(total) : t.wouldAlertNow(outside, total, listed.join(', ')),
      watched.unchecked > 0 && limitTexts.value.unchecked(watched.unchecked),
      others > 0 && t.doesNotApply(others),
      keepsNearer && t.keepsNearer,
    ]
      .filter(Boolean)
      .join(' ');
  }
  if (keepsNearer) return t.keepsNearer;
  if (change === 'none') return '';
  if (hasReading && isBeyondDraft(probe, draft)) return t.beyondNow;
  const after = describeLimit(limit, probe);
  const before = inForce && describeLimit(inForce, probe);
  return before === null || before === after ? '' : t.replacesCondition(before);
}

/** The server's warnings have no full stop. */
const asSentence = (text: string): string => (SENTENCE_END.test(text) ? text : `${text}.`);

interface LimitNotesProps {
  readonly level: LimitLevel;
  readonly check: CheckedLimit | undefined;
  readonly error: unknown;
  /** Undefined unless the draft has just been saved. */
  readonly savedWarnings: readonly string[] | undefined;
}

/** The warnings about a limit, and the rules that it replaces. */
export function LimitNotes({ level, check, error, savedWarnings }: LimitNotesProps) {
  const t = valueTexts.value;
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (savedWarnings !== undefined) element.current?.scrollIntoView({ block: 'nearest' });
  }, [savedWarnings]);
  const warnings = error === undefined ? (savedWarnings ?? check?.warnings ?? []) : [describeFailure(error)];
  const isOfflineUnnoticed = check?.detects_silence === false && !check.limit.exempt && !check.limit.offline;
  const replaced = check?.replaces.filter(({ rule }) => level === 'device' && check.limit.overrides.includes(rule));
  return (
    <div ref={element} class="value-notes" role="status">
      {warnings.map((warning) => (
        <p key={warning} class="flagged">
          <Icon name="moderate" /> {asSentence(warning)}
        </p>
      ))}
      {replaced?.map(({ rule, headline }) => (
        <p key={rule} class="small quiet">
          {t.replacesRule(headline)}
        </p>
      ))}
      {isOfflineUnnoticed && <p class="small quiet">{limitTexts.value.noSilenceRule}</p>}
    </div>
  );
}
