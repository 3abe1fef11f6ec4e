import type { BacktestSkip, UntestedFormula } from '../../../contracts/api/jobs.ts';
import type { BacktestTransition } from '../../../control/alerting/backtest/describe-transition.ts';
import type { DryRunResult } from '../../../control/alerting/backtest/dry-run-rules.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { formatTable } from '../../output/table.ts';

const HEADERS = ['time', 'delay', 'transition', 'severity', 'rule', 'subject', 'evidence'] as const;

export function formatBacktest(result: DryRunResult): readonly string[] {
  const { transitions, rules, readings, devices, raised, untested = [] } = result;
  const table = transitions.length === 0 ? [] : formatTransitions(transitions);
  const found = `${formatCount(readings, 'reading')} of ${formatCount(devices, 'device')}`;
  const isUntested = untested.length > 0 && untested.length === rules && raised === 0;
  const verdict = isUntested ? 'no rule could be tested' : `${formatCount(raised, 'alert')} would have been raised`;
  return [...table, ...untested.map(formatUntested), `${found}: ${verdict}`];
}

const INPUT_FAULTS: Readonly<Record<UntestedFormula['inputs'][number]['status'], string>> = {
  missing: 'has no readings',
  expired: 'is older than its max_age_s',
  'wrong-unit': "cannot be converted to the input's unit",
};

function formatUntested({ rule, inputs }: UntestedFormula): string {
  if (inputs.length === 0) return `rule ${rule} never had a result with all its inputs: look for a division by zero`;
  const faults = inputs.map(({ name, metric, status }) => `${metric} (input ${name}) ${INPUT_FAULTS[status]}`);
  return `rule ${rule} never had all its inputs on one device: ${faults.join('; ')}`;
}

const SKIP_REASONS: Readonly<Record<BacktestSkip['reason'], string>> = {
  late: 'arrived too late for this rule',
  out_of_order: 'arrived behind newer readings',
  same_time: 'same time as another reading',
  wrong_unit: "cannot be converted to the rule's unit",
  not_a_number: 'not a number',
  missing_axis: 'an axis is missing',
  backlog_too_large: 'too many uploaded readings for one backtest; choose a shorter period',
};

export function formatSkip({ rule, reason, count }: BacktestSkip): string {
  return `rule ${rule} skipped ${formatCount(count, 'reading')}: ${SKIP_REASONS[reason]}`;
}

export function formatCount(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

export function formatTransitions(transitions: readonly BacktestTransition[]): readonly string[] {
  const rows = transitions.map(
    ({ at, decided_at: decidedAt, kind, severity, rule, rule_kind: ruleKind, subject, evidence, status, ...marks }) => [
      at,
      `${((Date.parse(decidedAt) - Date.parse(at)) / 1000).toFixed(1)} s`,
      `${kind}${marks.past === true ? ' (past)' : ''}${marks.already_active === true ? ' (already active)' : ''}`,
      status === 'Exercise' ? `${severity} (${status})` : severity,
      rule,
      subject,
      explain(evidence, ruleKind),
    ],
  );
  return formatTable(HEADERS, rows);
}

function explain(evidence: Evidence, ruleKind: string): string {
  const { zone, origin } = evidence;
  const parts = [
    ...describeEvidence(evidence, ruleKind),
    ...(zone === undefined ? [] : [`zone ${zone}`]),
    ...(origin === undefined ? [] : [`from ${origin.lat.toFixed(2)}, ${origin.lon.toFixed(2)}`]),
  ];
  return parts.join(', ');
}
