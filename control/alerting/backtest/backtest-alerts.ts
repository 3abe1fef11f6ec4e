import type { BacktestAlert } from '../../../contracts/api/jobs.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { alertKeyOf } from './clip-to-period.ts';
import type { BacktestTransition } from './describe-transition.ts';

/** Alerts of two rule versions count as the same alert if they overlap within this tolerance. */
const MATCH_TOLERANCE_MS = 60_000;

type MutableAlert = { -readonly [Name in keyof BacktestAlert]: BacktestAlert[Name] };

/**
 * Folds transitions into one summary per alert, sorted by start time.
 * @param rules ids of the rules whose alerts are included
 */
export function toBacktestAlerts(
  transitions: readonly BacktestTransition[],
  rules: ReadonlySet<string>,
): readonly Omit<BacktestAlert, 'told_in_force'>[] {
  const alerts: MutableAlert[] = [];
  const active = new Map<string, MutableAlert>();
  for (const transition of transitions) {
    const { at, kind, rule, rule_kind: ruleKind, subject, severity, status, evidence } = transition;
    if (!rules.has(rule)) continue;
    const key = alertKeyOf(transition);
    const strength = evidence.measure ?? strongestOf(evidence.readings.map(({ value }) => value));
    const { magnitude, magnitude_range: range } = evidence.shaking ?? {};
    const estimate = magnitude === undefined ? {} : { magnitude, ...(range && { magnitude_range: range }) };
    const known = active.get(key);
    if (known === undefined) {
      if (kind !== 'raised') continue;
      const device = ruleKind === 'quorum' ? null : subject;
      const unit = evidence.unit ?? null;
      const alert = {
        at,
        ended_at: null,
        device,
        severity,
        status,
        strongest: strength ?? null,
        unit,
        ...estimate,
        cause: null,
        told_in_force: false,
      };
      alerts.push(alert);
      active.set(key, alert);
      continue;
    }
    known.severity = worseOf(known.severity, severity);
    Object.assign(known, estimate);
    if (kind === 'cleared' || kind === 'cancelled') {
      // The event time of a quorum is its origin time in every version.
      known.ended_at = ruleKind === 'quorum' ? transition.decided_at : at;
      active.delete(key);
    } else known.strongest = strongestOf([known.strongest ?? undefined, strength]) ?? null;
  }
  return alerts.sort((a, b) => a.at.localeCompare(b.at));
}

/** Marks each alert with whether `others` contains a matching alert. */
export function markMatchingAlerts(
  alerts: readonly Omit<BacktestAlert, 'told_in_force'>[],
  others: readonly Omit<BacktestAlert, 'told_in_force'>[],
): readonly BacktestAlert[] {
  return alerts.map((alert) => ({ ...alert, told_in_force: others.some((other) => isSame(alert, other)) }));
}

type Spanned = Pick<BacktestAlert, 'at' | 'ended_at' | 'device'>;

function isSame(a: Spanned, b: Spanned): boolean {
  if (a.device !== b.device) return false;
  // Quorums are matched by origin time: an aftershock during another alert is a different event.
  const endOf = ({ at, device, ended_at: endedAt }: Spanned): number =>
    endedAt === null ? Infinity : Date.parse(device === null ? at : endedAt);
  return Date.parse(a.at) - MATCH_TOLERANCE_MS <= endOf(b) && Date.parse(b.at) - MATCH_TOLERANCE_MS <= endOf(a);
}

/** Returns the value with the largest magnitude. */
function strongestOf(values: readonly (number | undefined)[]): number | undefined {
  return values.reduce((best, value) => {
    if (value === undefined) return best;
    return best === undefined || Math.abs(value) > Math.abs(best) ? value : best;
  }, undefined);
}

function worseOf(a: BacktestAlert['severity'], b: BacktestAlert['severity']): BacktestAlert['severity'] {
  const order = severitySchema.options;
  return order.indexOf(a) <= order.indexOf(b) ? a : b;
}
