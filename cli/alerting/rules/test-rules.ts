import { explainAmbiguousTimeZone } from '../../../core/detection/rules/time-zone-name.ts';
import { createZonedCalendar } from '../../../core/time/zoned-calendar.ts';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { OutputOptions } from '../../output/print.ts';
import { readBacktestRules } from '../../rules-file.ts';
import { backtestFile } from '../backtest/backtest-file.ts';
import { validatePeriod } from '../backtest/backtest-options.ts';
import { backtestStoredReadings } from '../backtest/backtest.ts';
import type { ReadingsFileOptions } from '../backtest/readings/options.ts';
import { parseWallClock } from '../backtest/readings/time-zones.ts';

interface TestOptions extends OutputOptions, ReadingsFileOptions {
  readonly from?: number;
  readonly to?: number;
  readonly readings?: string;
}

/** Backtests rules against stored readings or a readings file. Sends no notifications. */
export async function testRules(file: string, options: TestOptions): Promise<void> {
  const { from, to, readings, timeZone = 'UTC' } = options;
  const rules = readBacktestRules(file);
  if (readings === undefined && from !== undefined && to !== undefined) {
    validatePeriod({ from, to });
    await backtestStoredReadings(rules, { fromUs: from, toUs: to }, options);
    return;
  }
  if (readings === undefined || from !== undefined || to !== undefined) {
    throw new UsageFailure('specify either --from <time> --to <time>, or --readings <file>');
  }
  const error = createZonedCalendar(timeZone)
    ? explainAmbiguousTimeZone(timeZone)
    : 'write a zone such as Europe/Madrid or UTC+01:00';
  const isOffset = /^UTC[+-]/.test(timeZone) && parseWallClock(timeZone) !== undefined;
  if (error && !isOffset) throw new UsageFailure(`--time-zone: ${error}`);
  await backtestFile(rules, readings, options);
}
