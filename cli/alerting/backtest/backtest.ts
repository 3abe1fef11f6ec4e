import { historyFilterOf, readHistory, loadBacktestFleet } from '../../../control/alerting/backtest/read-history.ts';
import { runRules } from '../../../control/alerting/backtest/run-rules.ts';
import type { RunPack } from '../../../core/detection/engine/detection-run.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { localOperator } from '../../operator.ts';
import { createInterrupt } from '../../options/interrupt.ts';
import { openProgress } from '../../output/progress.ts';
import { tellAside, tellResult, type OutputOptions } from '../../output/tell.ts';
import { readTriedRules } from '../../rules-file.ts';
import { withStores } from '../../stores/with-stores.ts';
import { terminal } from '../../terminal.ts';
import { checkPeriod, type BacktestOptions } from './backtest-options.ts';
import { formatDryRun } from './backtest-report.ts';

const INTERRUPTED = 130;

/** Runs rules over what is stored. */
export async function backtest(options: BacktestOptions): Promise<void> {
  checkPeriod(options);
  await runOverHistory(readTriedRules(options.rule), { fromUs: options.from, toUs: options.to }, options);
}

export async function runOverHistory(
  rules: readonly Rule[],
  period: { readonly fromUs: number; readonly toUs: number },
  options: OutputOptions,
): Promise<void> {
  const interrupt = createInterrupt();
  const actor = localOperator();
  await withStores(async (stores) => {
    const { devices, areas, withoutPosition } = await loadBacktestFleet(stores, actor);
    const packs = readHistory(stores, actor, period, historyFilterOf(rules));
    using progress = openProgress('seconds', Math.round((period.toUs - period.fromUs) / 1e6));
    const onPack = ({ arrivedUs }: RunPack): Promise<void> =>
      progress.advance(Math.round((arrivedUs - period.fromUs) / 1e6));
    const result = await runRules({ rules, devices, areas, packs, toUs: period.toUs }, { interrupt, onPack });
    progress[Symbol.dispose]();
    if (result === undefined) {
      terminal().exitCode = INTERRUPTED;
      return;
    }
    tellResult(options, result, formatDryRun(result));
    if (options.json === true) return;
    if (result.readings === 0) {
      tellAside('No reading of the metrics of these rules came in this time.');
    }
    if (withoutPosition > 0 && rules.some(({ kind }) => kind === 'quorum')) {
      tellAside(`${withoutPosition} devices have no position, and no vote in a quorum.`);
    }
  });
}
