import { alertStartedAt, periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert } from '../../../contracts/api/alerts.ts';
import { listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { offlineHeadlineOf } from '../../../core/detection/rules/limit-headline.ts';
import { END_REASON_WORDS } from '../../../core/text/end-reason-words.ts';
import { showExcursion } from '../../../core/text/shown-numbers.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withDatabaseAndRedis } from './operate-alerts.ts';
import { parseLimit } from '../../options/parse-limit.ts';
import { spellUnit } from '../../output/show-reading.ts';

const MAX_LIMIT = 1000;

interface HistoryOptions extends OutputOptions {
  readonly device?: string;
  readonly rule?: string;
  readonly limit: string;
}

/** The table has a row for each incident, which shows its newest alert. The JSON has every alert. */
export async function printAlertHistory(options: HistoryOptions): Promise<void> {
  const limit = parseLimit('--limit', options.limit, MAX_LIMIT);
  const group = options.json === true ? undefined : ('incident' as const);
  const query = { device: options.device, rule: options.rule, group, limit };
  const { items } = await withDatabaseAndRedis((stores) => listAlerts(stores, localOperator(), query));
  // The JSON keeps the order of the API.
  const byStart = items.toSorted((a, b) => Date.parse(startOf(b)) - Date.parse(startOf(a)));
  const rows = byStart.map((alert) => [
    startOf(alert),
    periodOf(alert)?.ended_at ?? alert.ended_at ?? '',
    alert.past === true ? 'past' : alert.state,
    alert.status === 'Actual' ? alert.severity : `${alert.severity} (${alert.status})`,
    offlineHeadlineOf(alert.headline, alert.excursion?.metric ?? '') ?? alert.headline,
    alert.device?.id ?? '',
    alert.id,
    alert.end_reason === undefined ? '' : END_REASON_WORDS.en[alert.end_reason],
    formatPeak(alert),
    alert.site ?? '',
  ]);
  const headers = ['began', 'ended', 'state', 'severity', 'alert', 'device', 'id', 'outcome', 'peak', 'site'];
  printResult(options, { alerts: items }, rows.length === 0 ? ['no alerts'] : formatTable(headers, rows));
}

const startOf = (alert: Alert): string => alert.incident_started_at ?? alertStartedAt(alert);

const PEAK_DIGITS = 7;

/** Empty if it is unknown, or says nothing, as for a door. */
function formatPeak({ excursion, formula }: Alert): string {
  const format = (value: number, unit: string | null | undefined): string =>
    `${Number(value.toPrecision(PEAK_DIGITS))} ${unit ?? ''}`.trimEnd();
  if (formula?.peak && typeof formula.raised.value !== 'boolean')
    return format(formula.peak.value, formula.raised.unit);
  if (!excursion?.peak || excursion.measure === 'boolean') return '';
  const { show, unit, per } = showExcursion(excursion, excursion.display_unit);
  return `${show(excursion.peak.value)} ${spellUnit(unit)}`.trimEnd() + (per === undefined ? '' : ` per ${per}`);
}
