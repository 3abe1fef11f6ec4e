import { kindHas } from '../../../core/detection/rules/rule-kinds.ts';
import { isoTime, type BacktestTransition } from './describe-transition.ts';
import type { ReplayPeriod } from './period-history.ts';

/** Identifies a transition's alert. A past alert can be found while a live one is active. */
export const alertKeyOf = ({ rule, subject, past }: BacktestTransition): string =>
  `${rule}|${subject}|${past === true}`;

/**
 * Keeps the transitions that happened or were decided in the period. An alert that was already active is raised at the
 * period's start, because the lead-in does not show when it began.
 */
export function clipToPeriod(all: readonly BacktestTransition[], period: ReplayPeriod): readonly BacktestTransition[] {
  const from = isoTime(period.fromUs);
  const to = isoTime(period.toUs);
  const kept: BacktestTransition[] = [];
  const listed = new Set<string>();
  const activeAtStart = new Map<string, BacktestTransition>();
  for (const transition of all) {
    const { at, decided_at: decidedAt, kind, rule_kind: ruleKind } = transition;
    // A transition that depends on arrivals would need the readings after the period.
    if (decidedAt > to && (at >= to || kindHas(ruleKind, 'dependsOnArrival'))) continue;
    const key = alertKeyOf(transition);
    const isEnd = kind === 'cleared' || kind === 'cancelled';
    const isEarlier = at < from && (isEnd || decidedAt < from || decidedAt > to);
    if (!listed.has(key)) {
      const earlier = activeAtStart.get(key);
      activeAtStart.delete(key);
      if (kind !== 'raised' && earlier === undefined) continue;
      if (isEarlier) {
        if (!isEnd) activeAtStart.set(key, raisedAt(from, transition));
        continue;
      }
      if (earlier !== undefined) kept.push(earlier);
    }
    kept.push(transition);
    if (isEnd) listed.delete(key);
    else listed.add(key);
  }
  return [...activeAtStart.values(), ...kept].sort((a, b) => Date.parse(a.decided_at) - Date.parse(b.decided_at));
}

function raisedAt(at: string, transition: BacktestTransition): BacktestTransition {
  const decidedAt = transition.decided_at > at ? transition.decided_at : at;
  return { ...transition, kind: 'raised', at, decided_at: decidedAt, already_active: true };
}
