import { historyFilterForRules } from '../../../control/alerting/backtest/history-filter.ts';
import { PeriodDryRunner } from '../../../control/alerting/backtest/period-dry-runner.ts';
import { streamStoredPacks, loadBacktestFleet } from '../../../control/alerting/backtest/stream-stored-packs.ts';
import { readMetricsInScope } from '../../../control/alerting/rules/rule-references.ts';
import { formulaWarnings } from '../../../core/detection/rules/rule-warnings.ts';
import type { Rule } from '../../../core/detection/rules/rule.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { createInterruptSignal, EXIT_INTERRUPTED } from '../../options/interrupt.ts';
import { printNotice, printResult, printWarnings, type OutputOptions } from '../../output/print.ts';
import { openProgressBar } from '../../output/progress.ts';
import { readBacktestRules } from '../../rules-file.ts';
import { withCommandStores } from '../../stores/with-stores.ts';
import { currentCommandIo } from '../../terminal.ts';
import { validatePeriod, type BacktestOptions } from './backtest-options.ts';
import { formatBacktest, formatSkip } from './format-backtest.ts';

export async function backtest(options: BacktestOptions): Promise<void> {
  if (options.miniseed !== undefined) {
    await (await import('./backtest-miniseed.ts')).backtestMiniseed(options.miniseed, options);
    return;
  }
  const unused = (['place', 'origin', 'catalogue', 'skip', 'feedDelay'] as const).find(
    (name) => options[name] !== undefined,
  );
  if (unused !== undefined) throw new UsageFailure(`--${unused.replace('D', '-d')} needs --miniseed <folder>`);
  const rule = requireOption(options.rule, '--rule <file>');
  const [from, to] = [requireOption(options.from, '--from <time>'), requireOption(options.to, '--to <time>')];
  validatePeriod({ from, to });
  await backtestStoredReadings(readBacktestRules(rule), { fromUs: from, toUs: to }, options);
}

function requireOption<Value>(value: Value | undefined, flags: string): Value {
  if (value === undefined) throw new UsageFailure(`required option '${flags}' not specified`);
  return value;
}

export async function backtestStoredReadings(
  rules: readonly Rule[],
  period: { readonly fromUs: number; readonly toUs: number },
  options: OutputOptions,
): Promise<void> {
  const interrupt = createInterruptSignal();
  const actor = localOperator();
  await withCommandStores(async (stores) => {
    for (const rule of rules)
      printWarnings(formulaWarnings(rule, await readMetricsInScope(stores.database, rule, actor.zones)));
    const { devices, areas, withoutPosition } = await loadBacktestFleet(stores, actor);
    const run = new PeriodDryRunner({ rules, devices, areas }, period);
    const packs = streamStoredPacks(stores, actor, period, historyFilterForRules(rules), (device, metric) =>
      run.skip(device, metric, 'backlog_too_large'),
    );
    const seconds = Math.round((period.toUs - period.fromUs) / 1e6);
    using progress = openProgressBar('seconds', seconds);
    for await (const pack of packs) {
      if (interrupt.aborted) {
        currentCommandIo().exitCode = EXIT_INTERRUPTED;
        return;
      }
      run.receive(pack);
      await progress.advance(Math.min(seconds, Math.max(0, Math.round((pack.arrivedUs - period.fromUs) / 1e6))));
    }
    const { readings, transitions, skipped, untested } = run.finish();
    progress[Symbol.dispose]();
    const raised = transitions.filter(({ kind }) => kind === 'raised').length;
    const result = {
      rules: rules.length,
      devices: devices.length,
      readings,
      raised,
      transitions,
      skipped,
      ...(untested && { untested }),
    };
    printResult(options, result, [...skipped.map(formatSkip), ...formatBacktest(result)]);
    if (options.json === true) return;
    if (result.readings === 0) {
      printNotice('No readings of the metrics that these rules use were received in this period.');
    }
    if (withoutPosition > 0 && rules.some(({ kind }) => kind === 'quorum')) {
      printNotice(`Devices that do not count towards a quorum because they have no position: ${withoutPosition}.`);
    }
  });
}
