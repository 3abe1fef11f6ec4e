import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { discardDeadLetters, listDeadLetters, replayDeadLetters } from './actions.ts';

export function addDeadLetterCommands(program: Command): void {
  const dlq = addCommandGroup(program, 'dlq', 'dead letters: accepted messages that could not be stored');
  addCommand(dlq, {
    usage: 'list',
    description: 'list dead letters by shard, oldest first',
    examples: ['dlq list', 'dlq list --reason reading-conflict --limit 10'],
  })
    .option('--reason <reason>', 'list only dead letters with this reason')
    .option('--limit <number>', 'maximum number to list', '100')
    .action(async (options: Parameters<typeof listDeadLetters>[0]) =>
      (await import('./actions.ts')).listDeadLetters(options),
    );
  addCommand(dlq, {
    usage: 'show <name>',
    description: 'print one dead letter as JSON',
    examples: ['dlq show 3/1790000000000-0'],
  }).action(async (name: string, options: OutputOptions) =>
    (await import('./actions.ts')).showDeadLetter(name, options),
  );
  addCommand(dlq, {
    usage: 'replay [names...]',
    description: 'retry storing dead letters; those that fail again return to the queue',
    examples: ['dlq replay 3/1790000000000-0', 'dlq replay --reason integrity-violation'],
  })
    .option('--reason <reason>', 'all dead letters with this reason')
    .option('--all', 'all dead letters', false)
    .action(async (names: string[], options: Parameters<typeof replayDeadLetters>[1]) =>
      (await import('./actions.ts')).replayDeadLetters(names, options),
    );
  addCommand(dlq, {
    usage: 'discard [names...]',
    description: 'permanently delete dead letters and their readings; prompts unless you name them',
    examples: ['dlq discard 3/1790000000000-0', 'dlq discard --reason reading-conflict --yes'],
  })
    .option('--reason <reason>', 'all dead letters with this reason')
    .option('--all', 'all dead letters', false)
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (names: string[], options: Parameters<typeof discardDeadLetters>[1]) =>
      (await import('./actions.ts')).discardDeadLetters(names, options),
    );
}
