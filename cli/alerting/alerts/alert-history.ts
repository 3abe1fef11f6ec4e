import { alertStartedAt, periodOf } from '../../../contracts/alerts/alert-period.ts';
import { listAlerts } from '../../../control/alerting/alerts/list-alerts.ts';
import { END_REASON_WORDS } from '../../../core/text/end-reason-words.ts';
import { localOperator } from '../../operator.ts';
import { formatTable } from '../../output/table.ts';
import { printResult, type OutputOptions } from '../../output/print.ts';
import { withDatabaseAndRedis } from './operate-alerts.ts';
import { parseLimit } from '../../options/parse-limit.ts';

const MAX_LIMIT = 1000;

interface HistoryOptions extends OutputOptions {
  readonly device?: string;
  readonly rule?: string;
  readonly limit: string;
}

export async function printAlertHistory(options: HistoryOptions): Promise<void> {
  const limit = parseLimit('--limit', options.limit, MAX_LIMIT);
  const query = { device: options.device, rule: options.rule, limit };
  const { items } = await withDatabaseAndRedis((stores) => listAlerts(stores, localOperator(), query));
  const rows = items.map((alert) => [
    alertStartedAt(alert),
    periodOf(alert)?.ended_at ?? alert.ended_at ?? '',
    alert.past === true ? 'past' : alert.state,
    alert.status === 'Actual' ? alert.severity : `${alert.severity} (${alert.status})`,
    alert.headline,
    alert.device?.id ?? '',
    alert.id,
    alert.end_reason === undefined ? '' : END_REASON_WORDS.en[alert.end_reason],
  ]);
  const headers = ['began', 'ended', 'state', 'severity', 'alert', 'device', 'id', 'outcome'];
  printResult(options, { alerts: items }, rows.length === 0 ? ['no alerts'] : formatTable(headers, rows));
}
