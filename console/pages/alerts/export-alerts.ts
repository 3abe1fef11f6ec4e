import type { Alert } from '../../../contracts/api/alerts.ts';
import { formatCsv } from '../../format/csv.ts';
import { downloadFile } from '../../components/files.ts';
import { describeEvidence, formatAlertTitle } from '../../components/alert-text.ts';
import type { Texts } from '../../i18n/en.ts';

const COLUMNS = ['raised_at', 'ended_at', 'severity', 'status', 'alert', 'proof', 'zones', 'taken_on_by', 'was', 'id'];

/** Downloads the listed alerts as CSV, one row per alert. */
export function exportAlerts(alerts: readonly Alert[], t: Texts, locale: string): void {
  const lines = alerts.map((alert) => [
    alert.raised_at,
    alert.ended_at ?? '',
    alert.severity,
    alert.status,
    formatAlertTitle({ ...alert, status: 'Actual' }, t),
    describeEvidence(alert, t, locale),
    alert.zones.map(({ name }) => name).join(', '),
    alert.acknowledged?.by ?? '',
    alert.cause?.text ?? '',
    alert.id,
  ]);
  downloadFile('telltale-alerts.csv', 'text/csv', formatCsv([COLUMNS, ...lines]));
}
