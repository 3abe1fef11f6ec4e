import { useState } from 'preact/hooks';
import type { BacktestPeriod, BacktestResult, BacktestAlert } from '../../../contracts/api/jobs.ts';
import { devicePathSegment } from '../../../core/identity/derive-device-id.ts';
import { now } from '../../api/clock.ts';
import { currentUrl } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { Table } from '../../components/layout.tsx';
import { formatEstimate } from '../../components/earthquake.ts';
import { formatQuantity } from '../../format/measures.ts';
import { formatDateTime, roundDuration } from '../../format/times.ts';
import { SegmentedControl } from '../../components/segmented-control.tsx';
import { useBacktest, type BacktestRange } from '../../components/use-backtest.ts';
import { useDevices } from '../../components/use-devices.ts';
import { ruleFormTexts } from '../../i18n/rule-form/texts.ts';
import { userLocale, texts } from '../../i18n/texts.ts';
import { BacktestChart } from './backtest-chart.tsx';
import type { RuleDraft } from './definition.ts';
import { isOfflineDraft } from './fields.ts';
import { formatResult } from './formula/format-result.ts';
import type { RuleCheck } from './rule-checks.tsx';
import { describeStaleBacktest } from './stale-note.ts';

export interface BacktestPanelProps {
  readonly draft: RuleDraft;
  readonly stored: RuleDraft;
  /** Undefined while the draft is being checked. */
  readonly check: RuleCheck | undefined;
  readonly change?: (draft: RuleDraft) => void;
}

const PERIODS = ['day', 'week', 'month'] as const satisfies readonly BacktestPeriod[];
const MAX_ROWS = 20;

/** The track record links to the minutes around one event. */
function initialPeriod(): BacktestRange {
  const from = currentUrl.value.searchParams.get('from');
  const to = currentUrl.value.searchParams.get('to');
  return from && to ? { from, to } : 'day';
}

export function BacktestPanel({ draft, stored, check, change }: BacktestPanelProps) {
  const t = texts.value.rule;
  const [period, setPeriod] = useState(initialPeriod);
  const isInvalid = check !== undefined && check.errors.length > 0;
  const canRun = check !== undefined && !isInvalid && !isOfflineDraft(draft);
  const { result, progress, error } = useBacktest(canRun ? draft : undefined, period);
  if (isOfflineDraft(draft)) return <p class="notice">{ruleFormTexts.value.offlineNoBacktest}</p>;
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
                rule === draft['id'],
                ruleFormTexts.value.skipReasons[reason],
              )}
            </p>
          ))}
          <BacktestChart {...{ result, draft, stored, change }} />
          <ChangedAlerts result={result} definition={draft} />
        </>
      )}
    </section>
  );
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
  const listed = [result.no_longer_told, result.told].flatMap((alerts) => alerts.slice(0, MAX_ROWS));
  const { nameOf } = useDevices([...listed, ...added.slice(0, MAX_ROWS)].flatMap(({ device }) => device ?? []));
  return (
    <>
      {definition['kind'] === 'absence' && <p class="verdict">{describeStaleBacktest(result.told, t, nameOf)}</p>}
      <BacktestAlertTable title={t.removedAlerts} alerts={result.no_longer_told} {...{ format, nameOf }} />
      <BacktestAlertTable
        title={result.version_in_force === null ? t.alerts : t.addedAlerts}
        alerts={added}
        {...{ format, nameOf }}
      />
    </>
  );
}

type FormatPeak = (value: number, unit: string | null) => string;

interface AlertTableProps {
  readonly title: string;
  readonly alerts: readonly BacktestAlert[];
  readonly format: FormatPeak;
  readonly nameOf: (device: string) => string;
}

function BacktestAlertTable({ title, alerts, format, nameOf }: AlertTableProps) {
  const t = texts.value.rule;
  const localeSettings = userLocale.value;
  if (alerts.length === 0) return null;
  return (
    <Table class="cards diff" columns={[title, [t.measured, 'num'], t.cause]}>
      {alerts.slice(0, MAX_ROWS).map(({ at, device, severity, strongest, unit, cause, ...estimate }) => (
        <tr key={`${at}${device ?? ''}`}>
          <td>
            {formatDateTime(Date.parse(at), localeSettings, now.value)},{' '}
            {device === null ? (
              t.multipleDevices
            ) : (
              <a href={`/devices/${devicePathSegment(device)}`}>{nameOf(device)}</a>
            )}{' '}
            <span class="quiet">{texts.value.severity[severity]}</span>
          </td>
          <td class="num">
            {formatEstimate(estimate, texts.value, localeSettings.locale) ??
              (strongest !== null && format(strongest, unit))}
          </td>
          <td>{cause ?? <span class="quiet">{t.noCause}</span>}</td>
        </tr>
      ))}
    </Table>
  );
}
