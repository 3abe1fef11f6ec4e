import { Option, type Command } from 'commander';
import { parseTime } from '../backtest/backtest-options.ts';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';
import type { deleteRule } from './delete-rule.ts';
import type { muteRule } from './mute-rule.ts';
import type { testRules } from './test-rules.ts';

export function addRuleCommands(program: Command): void {
  const rules = addGroup(program, 'rules', 'what to watch for, and when to raise an alert');
  addCommand(rules, {
    usage: 'apply <file>',
    description: 'add or change the rules of a JSON file; it also takes what "rules list --json" prints',
    examples: ['rules apply deploy/demo/rules.json'],
  }).action(async (file: string, options: OutputOptions) =>
    (await import('./apply-rules.ts')).applyRules(file, options),
  );
  addCommand(rules, {
    usage: 'list',
    description: 'list rules',
    examples: ['rules list', 'rules list --json'],
  }).action(async (options: OutputOptions) => (await import('./list-rules.ts')).listRules(options));
  addCommand(rules, {
    usage: 'delete <rule>',
    description: 'delete a rule and cancel its alerts; asks first',
    examples: ['rules delete too-warm', 'rules delete too-warm --yes'],
  })
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (rule: string, options: Parameters<typeof deleteRule>[1]) =>
      (await import('./delete-rule.ts')).deleteRule(rule, options),
    );
  addCommand(rules, {
    usage: 'test <file>',
    description: 'print what rules would raise, over stored readings or readings from a file',
    examples: [
      'rules test rules.json --from 2026-11-21T00:00:00Z --to 2026-11-22T00:00:00Z',
      'rules test rules.json --readings readings.jsonl',
    ],
  })
    .addOption(new Option('--from <time>', 'readings received at this time or later').argParser(parseTime))
    .addOption(new Option('--to <time>', 'measured before this time').argParser(parseTime))
    .option('--readings <file>', 'file with readings: JSON or CSV with device, metric, time and value')
    .action(async (file: string, options: Parameters<typeof testRules>[1]) =>
      (await import('./test-rules.ts')).testRules(file, options),
    );
  addCommand(program, {
    usage: 'mute <rule>',
    description: 'mute a rule; what is still going on afterwards is then reported',
    examples: ['mute strong-motion --for 2h', 'mute strong-motion --for 1d --device dev-1 dev-2'],
  })
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d; required')
    .option('--device <id...>', 'only for these devices')
    .action(async (rule: string, options: Parameters<typeof muteRule>[1]) =>
      (await import('./mute-rule.ts')).muteRule(rule, options),
    );
  addCommand(program, {
    usage: 'unmute <rule>',
    description: 'end all mutes of a rule',
    examples: ['unmute strong-motion'],
  }).action(async (rule: string, options: OutputOptions) => (await import('./mute-rule.ts')).unmuteRule(rule, options));
}
