import { historyFilterOf, readHistory, loadBacktestFleet } from '../../../control/alerting/backtest/read-history.ts';
import { runRules } from '../../../control/alerting/backtest/run-rules.ts';
import type { RunPack } from '../../../core/detection/engine/detection-run.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { localOperator } from '../../operator.ts';
import { createInterruptSignal } from '../../options/interrupt.ts';
import { openProgressBar } from '../../output/progress.ts';
import { printNotice, printResult, type OutputOptions } from '../../output/print.ts';
import { readBacktestRules } from '../../rules-file.ts';
import { withStores } from '../../stores/with-stores.ts';
import { terminal } from '../../terminal.ts';
import { validatePeriod, type BacktestOptions } from './backtest-options.ts';
import { formatBacktest } from './backtest-report.ts';

const INTERRUPTED = 130;

/** Runs the rules in a file over stored readings. */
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
  await withStores(async (stores) => {
    const { devices, areas, withoutPosition } = await loadBacktestFleet(stores, actor);
    const packs = readHistory(stores, actor, period, historyFilterOf(rules));
    using progress = openProgressBar('seconds', Math.round((period.toUs - period.fromUs) / 1e6));
    const onPack = ({ arrivedUs }: RunPack): Promise<void> =>
      progress.advance(Math.round((arrivedUs - period.fromUs) / 1e6));
    const result = await runRules({ rules, devices, areas, packs, toUs: period.toUs }, { interrupt, onPack });
    progress[Symbol.dispose]();
    if (result === undefined) {
      terminal().exitCode = INTERRUPTED;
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
