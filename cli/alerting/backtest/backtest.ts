import type { BacktestTransition } from '../../../control/alerting/backtest/describe-transition.ts';
import {
  historyFilterForRules,
  streamStoredPacks,
  loadBacktestFleet,
} from '../../../control/alerting/backtest/stream-stored-packs.ts';
import { type DryRunResult, dryRunRules } from '../../../control/alerting/backtest/dry-run-rules.ts';
import type { Evidence } from '../../../core/alerts/alert.ts';
import type { ReplayPack } from '../../../core/detection/engine/detection-replay.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { localOperator } from '../../operator.ts';
import { createInterruptSignal } from '../../options/interrupt.ts';
import { describeEvidence } from '../../output/describe-evidence.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { formatTable } from '../../output/table.ts';
import { readBacktestRules } from '../../rules-file.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { currentCommandIo } from '../../terminal.ts';
import { validatePeriod, type BacktestOptions } from './backtest-options.ts';

const HEADERS = ['time', 'delay', 'transition', 'severity', 'rule', 'subject', 'evidence'] as const;

export function formatBacktest({ transitions, readings, devices, raised }: DryRunResult): readonly string[] {
  const table = transitions.length === 0 ? [] : formatTransitions(transitions);
  const found = `${number(readings, 'reading')} of ${number(devices, 'device')}`;
  return [...table, `${found}: ${number(raised, 'alert')} would have been raised`];
}

function number(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

function formatTransitions(transitions: readonly BacktestTransition[]): readonly string[] {
  const rows = transitions.map(
    ({ at, decided_at: decidedAt, kind, severity, rule, rule_kind: ruleKind, subject, evidence, past }) => [
      at,
      `${((Date.parse(decidedAt) - Date.parse(at)) / 1000).toFixed(1)} s`,
      past === true ? `${kind} (past)` : kind,
      severity,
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

const INTERRUPTED = 130;

export async function backtest(options: BacktestOptions): Promise<void> {
  validatePeriod(options);
  await backtestStoredReadings(readBacktestRules(options.rule), { fromUs: options.from, toUs: options.to }, options);
}

export async function backtestStoredReadings(
  rules: readonly Rule[],
  period: { readonly fromUs: number; readonly toUs: number },
  options: OutputOptions,
): Promise<void> {
  const interrupt = createInterruptSignal();
  const actor = localOperator();
  await withCommandStores(async (stores) => {
    const { devices, areas, withoutPosition } = await loadBacktestFleet(stores, actor);
    const packs = streamStoredPacks(stores, actor, period, historyFilterForRules(rules));
    using progress = openProgressBar('seconds', Math.round((period.toUs - period.fromUs) / 1e6));
    const onPack = ({ arrivedUs }: ReplayPack): Promise<void> =>
      progress.advance(Math.round((arrivedUs - period.fromUs) / 1e6));
    const result = await dryRunRules({ rules, devices, areas, packs, toUs: period.toUs }, { interrupt, onPack });
    progress[Symbol.dispose]();
    if (result === undefined) {
      currentCommandIo().exitCode = INTERRUPTED;
      return;
    }
    printResult(options, result, formatBacktest(result));
    if (options.json === true) return;
    if (result.readings === 0) {
      printNotice('No readings of the metrics that these rules use were received in this period.');
    }
    if (withoutPosition > 0 && rules.some(({ kind }) => kind === 'quorum')) {
      printNotice(`Devices that do not count towards a quorum because they have no position: ${withoutPosition}.`);
    }
  });
}
