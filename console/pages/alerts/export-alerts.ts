import type { Alert } from '../../../contracts/api/alerts.ts';
import { formatCsv } from '../../format/csv.ts';
import { saveFile } from '../../components/save-file.ts';
import { proofOf, titleOf } from '../../components/alert-words.ts';
import type { Texts } from '../../i18n/en.ts';

const COLUMNS = ['raised_at', 'ended_at', 'severity', 'status', 'alert', 'proof', 'zones', 'taken_on_by', 'was', 'id'];

/** Downloads the listed alerts as CSV, one row per alert. */
export function exportAlerts(alerts: readonly Alert[], t: Texts, locale: string): void {
  const lines = alerts.map((alert) => [
    alert.raised_at,
    alert.ended_at ?? '',
    alert.severity,
    alert.status,
    titleOf({ ...alert, status: 'Actual' }, t),
    proofOf(alert, t, locale),
    alert.zones.map(({ name }) => name).join(', '),
    alert.acknowledged?.by ?? '',
    alert.cause?.text ?? '',
    alert.id,
  ]);
  saveFile('telltale-alerts.csv', 'text/csv', formatCsv([COLUMNS, ...lines]));
}
