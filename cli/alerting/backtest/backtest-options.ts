import { InvalidArgumentError, Option, type Command } from 'commander';
import { UsageFailure } from '../../../platform/lifecycle/command-failure.ts';

export interface BacktestOptions {
  /** Path of a JSON file with one rule or a list of rules. */
  readonly rule: string;
  /** Start of the period, by the readings' receive time, in Unix microseconds. */
  readonly from: number;
  readonly to: number;
  readonly json: boolean;
}

const TIME = /^\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(?:\.\d+)?(?:Z|[+-]\d{2}:\d{2})$/;

export function parseTimestampUs(text: string): number {
  const ms = TIME.test(text) ? Date.parse(text) : NaN;
  if (Number.isNaN(ms)) {
    throw new InvalidArgumentError('It must be a time with its offset, such as 2026-11-22T10:00:00Z.');
  }
  return ms * 1000;
}

export function addBacktestOptions(command: Command): Command {
  return command
    .addOption(new Option('--rule <file>', 'JSON file with one rule or a list of rules').makeOptionMandatory())
    .addOption(
      new Option('--from <time>', 'readings received at this time or later')
        .argParser(parseTimestampUs)
        .makeOptionMandatory(),
    )
    .addOption(
      new Option('--to <time>', 'readings measured before this time').argParser(parseTimestampUs).makeOptionMandatory(),
    );
}

export function validatePeriod({ from, to }: Pick<BacktestOptions, 'from' | 'to'>): void {
  if (from >= to) throw new UsageFailure('--to must be later than --from');
}
