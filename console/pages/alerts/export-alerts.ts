import { periodOf } from '../../../contracts/alerts/alert-period.ts';
import type { Alert, Excursion, FormulaExcursion } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import { callApi } from '../../api/api.ts';
import type { QueryOf } from '../../api/url.ts';
import { formatAlertTitle, summariseAlertEvidence } from '../../components/alert-text.ts';
import { excursionDisplayOf } from '../../components/excursion-text.ts';
import { downloadFile } from '../../components/files.ts';
import { formatCsv } from '../../format/csv.ts';
import { unitSymbol } from '../../format/measures.ts';
import { texts, userLocale } from '../../i18n/texts.ts';

const PAGE_SIZE = 200;
const COLUMNS = [
  ...['raised_at', 'ended_at', 'severity', 'status', 'alert', 'proof', 'zones', 'taken_on_by', 'was', 'id'],
  ...[
    'device',
    'metric',
    'started_at',
    'recovered_at',
    'duration_s',
    'condition',
    'threshold',
    'peak',
    'peak_at',
    'unit',
  ],
];
/** Appended, so that the earlier columns keep their positions. */
const OUTCOME_COLUMN = 'outcome';

/** Downloads all alerts that match a filter, also those that the page has not loaded. */
export async function exportAlerts(filter: QueryOf<typeof alertsApi.list>): Promise<void> {
  const rows: (readonly (string | number)[])[] = [[...COLUMNS, OUTCOME_COLUMN]];
  let after: string | undefined;
  do {
    const page = await callApi(alertsApi.list, { query: { ...filter, limit: PAGE_SIZE, after } });
    rows.push(...page.items.map(toRow));
    after = page.next ?? undefined;
  } while (after !== undefined);
  downloadFile('telltale-alerts.csv', 'text/csv', formatCsv(rows));
}

function toRow(alert: Alert): (string | number)[] {
  const t = texts.value;
  const cells = [
    ...[alert.raised_at, alert.ended_at, alert.severity, alert.status],
    formatAlertTitle({ ...alert, status: 'Actual' }, t),
    summariseAlertEvidence(alert, t, userLocale.value.locale),
    alert.zones.map(({ name }) => name).join(', '),
    ...[alert.acknowledged?.by, alert.cause?.text, alert.id, alert.device?.id],
    ...(alert.excursion === undefined ? [] : excursionCells(alert.excursion)),
    ...(alert.formula === undefined ? [] : formulaCells(alert.formula)),
  ];
  return [...COLUMNS.map((_, index) => cells[index] ?? ''), outcomeOf(alert)];
}

function outcomeOf(alert: Alert): string {
  const { state, unmonitored, replaced_by: replacedBy } = alert;
  if (replacedBy !== undefined) return 'handed_over';
  if (periodOf(alert)?.ended_by_rule_change === true) return 'rule_changed';
  if (state === 'cancelled') return unmonitored === true ? 'monitoring_stopped' : 'false_alarm';
  return state === 'active' ? state : 'resolved';
}

/** A formula has no metric and no peak. Its result and inputs are in the alert's summary. */
function formulaCells(formula: FormulaExcursion) {
  const { started_at: startedAt, ended_at: endedAt, duration_s: durationS, condition, threshold, raised } = formula;
  const period = [null, startedAt, endedAt, durationS];
  return typeof raised.value === 'boolean' ? period : [...period, condition, threshold, null, null, raised.unit];
}

/** Numbers are in the unit that the alert's page shows. */
function excursionCells(excursion: Excursion) {
  const {
    metric,
    started_at: startedAt,
    ended_at: endedAt,
    duration_s: durationS,
    condition,
    threshold,
    peak,
  } = excursion;
  const { unit, convert } = excursionDisplayOf(excursion);
  const number = (value: number | null = null) => (value === null ? null : Number(convert(value).toPrecision(9)));
  const limit = excursion.measure === 'boolean' ? [null, null] : [condition, number(threshold)];
  return [
    ...[metric, startedAt, endedAt, durationS, ...limit, number(peak?.value), peak?.at],
    excursion.measure === 'silence' ? 's' : unitSymbol(unit),
  ];
}
