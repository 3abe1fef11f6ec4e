import type { BacktestPeriod, BacktestResult, BacktestAlert } from '../../../contracts/api/jobs.ts';
import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import { now } from '../../api/clock.ts';
import { describeError } from '../../app/toast.tsx';
import { Table } from '../../components/layout.tsx';
import { formatEstimate } from '../../components/earthquake.ts';
import { formatQuantity } from '../../format/measures.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import type { BacktestRange, BacktestState } from '../../components/use-backtest.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { withLimit } from './condition.ts';
import { getAtPath, withValueAtPath, type RuleDraft } from './definition.ts';
import { BacktestPlot, type DraggableThreshold } from './backtest-plot.tsx';
import { isOfflineDraft } from './fields.ts';
import { formatResult } from './formula/format-result.ts';
import { resultTypeOf } from './formula/formula-draft.ts';
import { describeSilenceBacktest } from './silence-note.ts';

interface BacktestPanelProps {
  readonly backtest: BacktestState;
  readonly period: BacktestRange;
  readonly setPeriod: (period: BacktestPeriod) => void;
  readonly definition: RuleDraft;
  readonly stored: RuleDraft;
  readonly change: (definition: RuleDraft) => void;
  readonly isInvalid: boolean;
}

const PERIODS = ['day', 'week', 'month'] as const satisfies readonly BacktestPeriod[];
const MAX_ROWS = 20;

export function BacktestPanel({
  backtest,
  period,
  setPeriod,
  definition,
  stored,
  change,
  isInvalid,
}: BacktestPanelProps) {
  const t = texts.value.rule;
  const { result, progress, error } = backtest;
  if (isOfflineDraft(definition)) return <p class="notice">{ruleFormTexts.value.offlineNoBacktest}</p>;
  const waitingText = isInvalid ? t.fixErrorsFirst : t.backtestRunning;
  return (
    <section class="panel" aria-busy={progress !== undefined}>
      <header>
        <h2>{t.backtest}</h2>
        <span class="end">
          {progress !== undefined && <progress aria-label={t.backtestRunning} value={progress} />}
          {typeof period !== 'string' && formatDateTime(Date.parse(period.from), userLocale.value, now.value)}
          <SegmentedControl
            label={t.backtestRange}
            value={PERIODS.find((each) => each === period)}
            choices={PERIODS.map((value) => ({ value, text: t.periods[value] }))}
            onChange={setPeriod}
          />
        </span>
      </header>
      {result === undefined ? (
        <p class="verdict" role="status">
          {error !== undefined ? describeError(error) : waitingText}
        </p>
      ) : (
        <>
          <BacktestSummary result={result} />
          {result.skipped?.map(({ rule, reason, count }) => (
            <p key={`${rule} ${reason}`} class="verdict">
              {ruleFormTexts.value.skippedReadings(
                count,
                rule === definition['id'],
                ruleFormTexts.value.skipReasons[reason],
              )}
            </p>
          ))}
          {definition['kind'] === 'absence' && <p class="verdict">{describeSilenceBacktest(result.told, t)}</p>}
          <div class="month">
            <BacktestPlot
              result={result}
              limit={limitOf(definition, stored, change)}
              lower={lowerLimitOf(definition, stored, change)}
            />
          </div>
          <ChangedAlerts result={result} definition={definition} />
        </>
      )}
    </section>
  );
}

function limitOf(
  definition: RuleDraft,
  stored: RuleDraft,
  change: BacktestPanelProps['change'],
): DraggableThreshold | undefined {
  const [value, activeValue, unit] = [getAtPath(definition, 'limit'), getAtPath(stored, 'limit'), definition['unit']];
  const kind = String(definition['kind']);
  if (!kindHas(kind, 'hasLimit') || typeof value !== 'number' || 'per' in definition) return undefined;
  // The limits of a condition are fixed, and a formula with a mistake may be one.
  if (kind === 'formula' && resultTypeOf(definition) !== 'number') return undefined;
  return {
    value,
    // Other rule kinds compare a derived value, whose unit differs from that of the readings.
    unit: kind === 'threshold' && typeof unit === 'string' ? unit : null,
    activeValue: typeof activeValue === 'number' ? activeValue : undefined,
    set: (limit) => change(withClear(withValueAtPath(definition, 'limit', limit), limit)),
  };
}

function lowerLimitOf(
  definition: RuleDraft,
  stored: RuleDraft,
  change: BacktestPanelProps['change'],
): DraggableThreshold | undefined {
  const path = 'or_below/limit';
  const [value, activeValue, unit] = [getAtPath(definition, path), getAtPath(stored, path), definition['unit']];
  if (typeof value !== 'number') return undefined;
  return {
    value,
    unit: definition['kind'] === 'threshold' && typeof unit === 'string' ? unit : null,
    activeValue: typeof activeValue === 'number' ? activeValue : undefined,
    set: (limit) => change(withLimit(definition, path, limit, stored)),
  };
}

/** Clamps the recovery threshold so that it never lies beyond the alert threshold. */
function withClear(definition: RuleDraft, limit: number): RuleDraft {
  const clear = definition['clear_limit'];
  const isBeyond = typeof clear === 'number' && (definition['when'] === 'below' ? clear < limit : clear > limit);
  return isBeyond ? withValueAtPath(definition, 'clear_limit', limit) : definition;
}

function BacktestSummary({ result }: { readonly result: BacktestResult }) {
  const t = texts.value.rule;
  const { count, count_in_force: before, version_in_force: version } = result;
  const lacking = result.untested?.[0]?.inputs.map(({ name, metric }) => `${metric} (${name})`);
  const untested = lacking && ruleFormTexts.value.formulaUntested(lacking);
  if (untested !== undefined && count === 0 && result.devices > 0)
    return (
      <p class="verdict" role="status">
        {untested}
      </p>
    );
  const length = texts.value.span(roundDuration((Date.parse(result.to) - Date.parse(result.from)) / 1000));
  return (
    <p class="verdict" role="status">
      <b>{t.alertsIn(count, length)}</b>
      {version === null ? '.' : t.comparedWith(count - before, version)}{' '}
      {result.devices === 0 ? t.noMatchingDevices : result.shortened && t.backtestTruncated}
    </p>
  );
}

/** The alerts that the draft would no longer raise (listed first, as more important) and those that it would add. */
function ChangedAlerts({ result, definition }: { readonly result: BacktestResult; readonly definition: RuleDraft }) {
  const t = texts.value.rule;
  const format: FormatPeak = (value, unit) =>
    definition['kind'] === 'formula'
      ? formatResult(definition, value)
      : formatQuantity(value, unit, userLocale.value.locale);
  const added = result.told.filter(({ told_in_force: known }) => !known);
  return (
    <>
      <BacktestAlertTable title={t.removedAlerts} alerts={result.no_longer_told} format={format} />
      <BacktestAlertTable
        title={result.version_in_force === null ? t.alerts : t.addedAlerts}
        alerts={added}
        format={format}
      />
    </>
  );
}

type FormatPeak = (value: number, unit: string | null) => string;

interface AlertTableProps {
  readonly title: string;
  readonly alerts: readonly BacktestAlert[];
  readonly format: FormatPeak;
}

function BacktestAlertTable({ title, alerts, format }: AlertTableProps) {
  const t = texts.value.rule;
  const localeSettings = userLocale.value;
  if (alerts.length === 0) return null;
  return (
    <Table class="cards diff" columns={[title, [t.measured, 'num'], t.cause, null]}>
      {alerts.slice(0, MAX_ROWS).map(({ at, device, severity, strongest, unit, cause, ...estimate }) => (
        <tr key={`${at}${device ?? ''}`}>
          <td>
            {formatDateTime(Date.parse(at), localeSettings, now.value)}, {device ?? t.multipleDevices}{' '}
            <span class="quiet">{texts.value.severity[severity]}</span>
          </td>
          <td class="num">
            {formatEstimate(estimate, texts.value, localeSettings.locale) ??
              (strongest !== null && format(strongest, unit))}
          </td>
          <td>{cause ?? <span class="quiet">{t.noCause}</span>}</td>
          <td class="num">{device !== null && <a href={`/devices/${encodeURIComponent(device)}`}>{t.readings}</a>}</td>
        </tr>
      ))}
    </Table>
  );
}
