import { useMemo } from 'preact/hooks';
import type { BacktestAlert, BacktestResult } from '../../../contracts/api/jobs.ts';
import type { LimitPreview } from '../../../contracts/api/metric-alerting.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { serverNowMs } from '../../api/clock.ts';
import { describeError } from '../../app/toast.tsx';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { texts, userLocale } from '../../i18n/texts.ts';
import { valueTexts } from '../../i18n/value.ts';
import { Icon } from '../icon.tsx';
import { useBacktest } from '../use-backtest.ts';
import { problemOf, type LimitDraft } from './limit-draft.ts';

const MAX_LISTED_ALERTS = 3;
/** Readings that begin this soon after the start of the week count as covering it. */
const START_TOLERANCE_MS = 2 * HOUR_MS;

interface WeekBacktest {
  /** Undefined until the previewed limit has been tested. */
  readonly result: BacktestResult | undefined;
  readonly error: unknown;
  /** Null if the week has no readings, and undefined without a preview. */
  readonly firstReadingAt: string | null | undefined;
}

export function useWeekBacktest(preview: LimitPreview | undefined): WeekBacktest {
  const rule = preview?.first_reading_at ? preview.backtest_rule : undefined;
  const { result, error } = useBacktest(rule, 'week');
  // `useBacktest` goes on returning the outcome for the previous rule.
  const outdated = useMemo(() => ({ result, error }), [JSON.stringify(rule)]);
  return {
    result: result === outdated.result ? undefined : result,
    error: error === outdated.error ? undefined : error,
    firstReadingAt: preview?.first_reading_at,
  };
}

interface BacktestNoteProps {
  readonly draft: LimitDraft;
  readonly backtest: WeekBacktest;
  /** The server has refused the draft, or has not answered. */
  readonly hasFailed: boolean;
}

/** How often the draft would have alerted on this device last week, or why that is not known. */
export function BacktestNote(props: BacktestNoteProps) {
  const { headline, detail } = describeBacktest(props);
  const problem = problemOf(props.draft);
  const isInvalid = problem !== undefined && problem !== 'empty';
  return (
    <div class="value-backtest" data-invalid={isInvalid || undefined} role="status">
      <Icon name={isInvalid ? 'moderate' : 'clock'} />
      <p>
        {headline !== undefined && <b>{headline}</b>} <span class="soft">{detail}</span>
      </p>
    </div>
  );
}

function describeBacktest({ draft, backtest, hasFailed }: BacktestNoteProps): { headline?: string; detail: string } {
  const t = valueTexts.value.backtest;
  const { result, error, firstReadingAt } = backtest;
  const problem = problemOf(draft);
  if (problem !== undefined) return { detail: valueTexts.value.problems[problem] };
  if (hasFailed) return { detail: t.failed };
  if (error !== undefined) return { detail: `${t.failed} ${describeError(error)}` };
  if (firstReadingAt === null || result?.readings === 0) return { detail: t.noReadings };
  if (result === undefined || firstReadingAt === undefined) return { detail: t.running };

  const fromMs = Date.parse(result.from);
  const startMs = Math.max(fromMs, Date.parse(firstReadingAt));
  const startsLate = startMs - fromMs > START_TOLERANCE_MS;
  const period = startsLate || result.shortened ? t.since(formatTime(startMs)) : t.lastWeek;
  const skipped = (result.skipped ?? []).reduce((sum, { count }) => sum + count, 0);
  const details = [
    ...result.told.slice(0, MAX_LISTED_ALERTS).map(describeAlert),
    result.count > MAX_LISTED_ALERTS && t.earlier(result.count - MAX_LISTED_ALERTS),
    startsLate && t.startsLate,
    result.shortened && t.shortened,
    skipped > 0 && t.skipped(skipped),
  ];
  return { headline: t.alerted(period, result.count), detail: details.filter(Boolean).join(' ') };
}

const formatTime = (ms: number): string => formatDateTime(ms, userLocale.value, serverNowMs());

function describeAlert({ at, ended_at: endedAt }: BacktestAlert): string {
  const t = valueTexts.value.backtest;
  const start = formatTime(Date.parse(at));
  if (endedAt === null) return t.untilNow(start);
  return t.lasted(start, texts.value.span(roundDuration((Date.parse(endedAt) - Date.parse(at)) / 1000)));
}
