import { Option, type Command } from 'commander';
import { collectAssignment, parseTimestampUs } from '../backtest/backtest-options.ts';
import { DATE_ORDERS, DECIMAL_SIGNS, TIME_UNITS } from '../backtest/readings/options.ts';
import { collectRepeatedOption, addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { deleteRule, muteRule, unmuteRule } from './change-rules.ts';
import type { testRules } from './test-rules.ts';

export function addRuleCommands(program: Command): void {
  const rules = addCommandGroup(program, 'rules', 'manage alert rules');
  addCommand(rules, {
    usage: 'apply <file>',
    description: 'create or update rules from a JSON file, such as the output of "rules list --json"',
    examples: ['rules apply deploy/demo/rules.json'],
  }).action(async (file: string, options: OutputOptions) =>
    (await import('./change-rules.ts')).applyRules(file, options),
  );
  addCommand(rules, {
    usage: 'list',
    description: 'list rules',
    examples: ['rules list', 'rules list --json'],
  }).action(async (options: OutputOptions) => (await import('./list-rules.ts')).listRules(options));
  addCommand(rules, {
    usage: 'delete <rule>',
    description: 'delete a rule and cancel its alerts, after confirmation',
    examples: ['rules delete too-warm', 'rules delete too-warm --yes'],
  })
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (rule: string, options: Parameters<typeof deleteRule>[1]) =>
      (await import('./change-rules.ts')).deleteRule(rule, options),
    );
  addCommand(rules, {
    usage: 'test <file>',
    description: 'backtest rules against a readings file, or against stored readings as "backtest" does',
    examples: [
      'rules test rules.json --from 2026-11-21T00:00:00Z --to 2026-11-22T00:00:00Z',
      'rules test rules.json --readings readings.jsonl',
      'rules test rules.json --readings logger.csv --column "Probe *=temperature" --unit temperature=degF',
    ],
  })
    .addOption(new Option('--from <time>', 'readings received at this time or later').argParser(parseTimestampUs))
    .addOption(new Option('--to <time>', 'readings measured and received before this time').argParser(parseTimestampUs))
    .option('--readings <file>', "a logger's CSV export, or JSON or CSV with device, metric, time and value")
    .option('--device <id>', 'device of a CSV file that names none')
    .option('--sensor <name>', 'only the rows of this sensor; * is a wildcard')
    .option(
      '--column <heading=metric>',
      'the metric of a column or series, or time, sensor, unit or ignore; * is a wildcard; repeatable',
      collectAssignment,
    )
    .option('--unit <metric=unit>', 'the unit of a metric or column, or none; repeatable', collectAssignment)
    .option('--missing <value>', 'a value that stands for a missing one, or none; repeatable', collectRepeatedOption)
    .addOption(new Option('--decimal <sign>', 'for numbers such as 1,234').choices(DECIMAL_SIGNS))
    .option('--time-zone <name>', 'for times without an offset, such as Europe/Madrid or UTC+01:00')
    .addOption(new Option('--date-order <order>', 'for dates such as 03/04/26').choices(DATE_ORDERS))
    .addOption(
      new Option('--time-unit <unit>', 'times that are numbers count this unit since 1970').choices(TIME_UNITS),
    )
    .action(async (file: string, options: Parameters<typeof testRules>[1]) =>
      (await import('./test-rules.ts')).testRules(file, options),
    );
  addCommand(program, {
    usage: 'mute <rule>',
    description: 'mute a rule; conditions that outlast the mute are reported when it ends',
    examples: ['mute strong-motion --for 2h', 'mute strong-motion --for 1d --device dev-1 dev-2'],
  })
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d; required')
    .option('--device <id...>', 'only for these devices')
    .action(async (rule: string, options: Parameters<typeof muteRule>[1]) =>
      (await import('./change-rules.ts')).muteRule(rule, options),
    );
  addCommand(program, {
    usage: 'unmute <rule>',
    description: 'remove all mutes from a rule, or those of one device',
    examples: ['unmute strong-motion', 'unmute strong-motion --device dev-1'],
  })
    .option('--device <id>', 'only for this device')
    .action(async (rule: string, options: Parameters<typeof unmuteRule>[1]) =>
      (await import('./change-rules.ts')).unmuteRule(rule, options),
    );
}
