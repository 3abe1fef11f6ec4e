import type { Alert, Excursion, FormulaExcursion } from '../../../contracts/api/alerts.ts';
import { alertsApi } from '../../../contracts/api/endpoints/alerts.ts';
import type { EndReason } from '../../../core/alerts/alert.ts';
import { displayIn, familiarUnitOf } from '../../../core/telemetry/value-unit.ts';
import { showExcursion } from '../../../core/text/shown-numbers.ts';
import { callApi } from '../../api/api.ts';
import type { QueryOf } from '../../api/url.ts';
import { formatAlertTitle, summariseAlertEvidence } from '../../components/alert-text.ts';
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
const LATER_COLUMNS = ['outcome', 'end_reason', 'incident'];

/** `outcome` is older and coarser than `end_reason`. */
const OUTCOMES: Readonly<Record<EndReason, string>> = {
  recovered: 'resolved',
  calibrated: 'resolved',
  false_alarm: 'false_alarm',
  replaced: 'handed_over',
  limits_changed: 'rule_changed',
  maintenance: 'monitoring_stopped',
  unwatched: 'monitoring_stopped',
  lost: 'monitoring_stopped',
};

/** Downloads all alerts that match a filter, also those that the page has not loaded. */
export async function exportAlerts(filter: QueryOf<typeof alertsApi.list>): Promise<void> {
  const rows: (readonly (string | number)[])[] = [[...COLUMNS, ...LATER_COLUMNS]];
  let after: string | undefined;
  do {
    const page = await callApi(alertsApi.list, { query: { ...filter, limit: PAGE_SIZE, after } });
    rows.push(...page.items.map(inExportUnit).map(toRow));
    after = page.next ?? undefined;
  } while (after !== undefined);
  downloadFile('telltale-alerts.csv', 'text/csv', formatCsv(rows));
}

/** Programs read the file, so it keeps the units of earlier releases whatever people choose to see. */
function inExportUnit(alert: Alert): Alert {
  const { excursion } = alert;
  if (!excursion?.unit) return alert;
  const size = Math.max(Math.abs(excursion.threshold ?? 0), Math.abs(excursion.value ?? 0)) || undefined;
  const unit = familiarUnitOf(excursion.unit, excursion.metric ?? '', size);
  return { ...alert, excursion: { ...excursion, display_unit: unit } };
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
  return [
    ...COLUMNS.map((_, index) => cells[index] ?? ''),
    outcomeOf(alert),
    alert.end_reason ?? '',
    alert.incident ?? '',
  ];
}

function outcomeOf({ state, end_reason: reason }: Alert): string {
  if (reason !== undefined) return OUTCOMES[reason];
  // The public view of an earthquake has no reason.
  return { active: 'active', cleared: OUTCOMES.recovered, cancelled: OUTCOMES.false_alarm }[state];
}

/** A formula has no metric. Its result and inputs are in the alert's summary. */
function formulaCells(formula: FormulaExcursion) {
  const {
    started_at: startedAt,
    ended_at: endedAt,
    duration_s: durationS,
    condition,
    threshold,
    peak,
    raised,
  } = formula;
  const period = [null, startedAt, endedAt, durationS];
  if (typeof raised.value === 'boolean') return period;
  return [...period, condition, threshold, peak && Number(peak.value.toPrecision(9)), peak?.at, raised.unit];
}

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
  const display = displayIn(excursion.unit, excursion.display_unit);
  const { unit, perS } = showExcursion(excursion, display.unit);
  const convert = excursion.measure === 'rate' ? (rate: number) => display.scale(rate) * perS : display.convert;
  const number = (value: number | null = null) => (value === null ? null : Number(convert(value).toPrecision(9)));
  const limit = excursion.measure === 'boolean' ? [null, null] : [condition, number(threshold)];
  return [
    ...[metric, startedAt, endedAt, durationS, ...limit, number(peak?.value), peak?.at],
    excursion.measure === 'silence' ? 's' : `${unitSymbol(unit)}${excursion.per ? `/${excursion.per}` : ''}`,
  ];
}
