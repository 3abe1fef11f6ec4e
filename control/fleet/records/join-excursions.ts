/** An excursion is one stretch of a series on one side of its limits, however many alerts covered it. */
import type { Pool } from 'pg';
import type { ReportExcursion } from '../../../contracts/api/records.ts';
import { isSeverityAtLeast } from '../../../core/notifications/route-match.ts';
import { runThrottled } from '../../alerting/backtest/database-budget.ts';
import { worstPeakOf } from '../../alerting/excursions/excursion.ts';
import { knownUntilMs, signOf, type AlertExcursion } from './alert-excursion.ts';
import { budgetOf } from './select-series.ts';
import { convertValue, findOverallPeak, findUnwatchedEnd, hasLastedUntil } from './unwatched-readings.ts';

/** In the order of their starts. */
type Stretch = [AlertExcursion, ...AlertExcursion[]];

export interface JoinedExcursion {
  readonly excursion: ReportExcursion;
  readonly alerts: readonly AlertExcursion[];
}

const startMsOf = ({ excursion }: AlertExcursion): number => Date.parse(excursion.started_at);

/** The alert that ended last. Resolved ones are compared by their recoveries, as each rule has its own delay. */
function lastOf(stretch: Stretch): AlertExcursion {
  return stretch.reduce((last, alert) => {
    const areResolved = [last, alert].every(({ excursion }) => excursion.state === 'cleared');
    const isLater = areResolved
      ? knownUntilMs(alert.excursion) > knownUntilMs(last.excursion)
      : alert.endedMs > last.endedMs;
    return isLater ? alert : last;
  });
}

/** Joins the alerts of one device. The result is in the order of the starts. */
export async function joinExcursions(
  database: Pool,
  device: string,
  alerts: readonly AlertExcursion[],
): Promise<JoinedExcursion[]> {
  const stretches = new Set<Stretch>();
  const byAlert = new Map<string | undefined, Stretch>();
  const latest = new Map<string, Stretch>();
  const nextStartsMs = new Map<Stretch, number>();
  for (const next of alerts.toSorted((a, b) => startMsOf(a) - startMsOf(b) || a.beganMs - b.beganMs)) {
    const key = seriesKeyOf(next);
    const before = latest.get(key);
    let stretch = byAlert.get(next.continues ?? next.follows);
    if (stretch === undefined && before !== undefined) {
      if (await isContinuedBy(database, device, before, next)) stretch = before;
      else nextStartsMs.set(before, startMsOf(next));
    }
    if (stretch === undefined) stretch = [next];
    else stretch.push(next);
    stretches.add(stretch);
    byAlert.set(next.excursion.alert, stretch);
    latest.set(key, stretch);
  }
  const joined: JoinedExcursion[] = [];
  for (const stretch of stretches) {
    const excursion = await complete(database, device, stretch, nextStartsMs.get(stretch) ?? Date.now());
    joined.push({ excursion, alerts: stretch });
  }
  return joined;
}

/** Rates other than consumption, scores, silences and positions are measured by their rule, so only its own alerts are comparable. */
function seriesKeyOf({ rule, excursion }: AlertExcursion): string {
  const { status, measure, metric, condition, per } = excursion;
  if (per !== undefined) return JSON.stringify([status, metric, per]);
  const side = signOf(excursion);
  if (side !== undefined) return JSON.stringify([status, metric, side]);
  // A silence that began before a restore has no reading to name its metric.
  return JSON.stringify([status, rule, measure, measure === 'silence' ? null : metric, condition]);
}

/** Neither a cancellation nor a wider limit is a recovery. */
async function isContinuedBy(database: Pool, device: string, stretch: Stretch, next: AlertExcursion): Promise<boolean> {
  const startMs = startMsOf(next);
  const isOverlapping = stretch.some(({ excursion }) => startMs < knownUntilMs(excursion));
  if (isOverlapping && signOf(next.excursion) !== undefined) return true;
  const last = lastOf(stretch);
  if (last.excursion.state !== 'cancelled' && last.excursion.ended_by_rule_change !== true) return false;
  if (startMs <= knownUntilMs(last.excursion)) return true;
  return await runThrottled(budgetOf(database), () => hasLastedUntil(database, device, last, next));
}

/** Adds the end and the peak that no alert has seen. */
async function complete(database: Pool, device: string, stretch: Stretch, untilMs: number): Promise<ReportExcursion> {
  const merged = merge(stretch);
  const wasUnwatched = stretch.some(({ excursion }) => excursion.state === 'cancelled');
  if (!wasUnwatched || signOf(merged) === undefined) return merged;
  return await runThrottled(budgetOf(database), async () => {
    const isOpen = merged.state === 'cancelled' && merged.ended_by_rule_change !== true;
    const end = isOpen ? await findUnwatchedEnd(database, device, lastOf(stretch), untilMs) : undefined;
    const ended = withDuration({ ...merged, ...end });
    if (ended.measure === 'boolean' || (stretch.length === 1 && end === undefined)) return ended;
    return {
      ...ended,
      peak: worstPeakOf(ended.condition, [ended.peak, await findOverallPeak(database, device, ended)]),
    };
  });
}

/** The first alert has the start and the limit that was crossed then. The last one has the state and the end. */
function merge(stretch: Stretch): ReportExcursion {
  const [{ excursion: first }] = stretch;
  if (stretch.length === 1) return first;
  const { past: _past, ...last } = lastOf(stretch).excursion;
  const all = stretch.map(({ excursion }) => excursion);
  const peaks = all.map(({ peak, unit }) => peak && { ...peak, value: convertValue(peak.value, unit, first.unit) });
  const { started_at, threshold, value, condition } = first;
  const laterThresholds = laterThresholdsOf(stretch);
  return withDuration({
    ...last,
    started_at,
    threshold,
    ...(laterThresholds.length > 0 && { later_thresholds: laterThresholds }),
    value,
    condition,
    unit: first.unit ?? last.unit,
    metric: first.metric ?? last.metric,
    peak: worstPeakOf(first.condition, peaks),
    severity: all.reduce(
      (highest, { severity }) => (isSeverityAtLeast(highest, severity) ? highest : severity),
      first.severity,
    ),
    ...(first.not_in_digest && { not_in_digest: first.not_in_digest }),
    ...(all.every(({ past }) => past) && { past: true as const }),
    actions: all.flatMap(({ actions }) => actions).sort((a, b) => a.at.localeCompare(b.at)),
  });
}

/** The other limits under which it went on. An alert that ended within an earlier one has not prolonged it. */
function laterThresholdsOf([{ excursion: first }, ...rest]: Stretch): number[] {
  if ((first.measure !== 'value' && first.per === undefined) || first.threshold === null) return [];
  const thresholds = [first.threshold];
  let untilMs = knownUntilMs(first);
  // Alerts that inherit a start are in the order in which they were raised.
  for (const { excursion } of rest) {
    if (excursion.threshold === null || knownUntilMs(excursion) <= untilMs) continue;
    untilMs = knownUntilMs(excursion);
    const threshold = convertValue(excursion.threshold, excursion.unit, first.unit);
    if (threshold !== thresholds.at(-1)) thresholds.push(threshold);
  }
  return thresholds.slice(1);
}

function withDuration(excursion: ReportExcursion): ReportExcursion {
  const { started_at: startedAt, ended_at: endedAt } = excursion;
  return { ...excursion, duration_s: endedAt === null ? null : (Date.parse(endedAt) - Date.parse(startedAt)) / 1000 };
}
