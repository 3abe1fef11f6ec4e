import type { Command } from 'commander';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';
import type { discardLetters, listLetters, replayLetters } from './letter-commands.ts';

export function addDeadLetterCommands(program: Command): void {
  const dlq = addGroup(program, 'dlq', 'dead letters: packs that were acknowledged and cannot be stored');
  addCommand(dlq, {
    usage: 'list',
    description: 'list dead letters by shard, oldest first',
    examples: ['dlq list', 'dlq list --reason reading-conflict --limit 10'],
  })
    .option('--reason <reason>', 'only those with this reason')
    .option('--limit <number>', 'at most this many', '100')
    .action(async (options: Parameters<typeof listLetters>[0]) =>
      (await import('./letter-commands.ts')).listLetters(options),
    );
  addCommand(dlq, {
    usage: 'show <name>',
    description: 'print one dead letter as JSON',
    examples: ['dlq show 3/1790000000000-0'],
  }).action(async (name: string, options: OutputOptions) =>
    (await import('./letter-commands.ts')).showLetter(name, options),
  );
  addCommand(dlq, {
    usage: 'replay [names...]',
    description: 'store dead letters again; any that still fail become dead letters again',
    examples: ['dlq replay 3/1790000000000-0', 'dlq replay --reason integrity-violation'],
  })
    .option('--reason <reason>', 'all with this reason')
    .option('--all', 'all', false)
    .action(async (names: string[], options: Parameters<typeof replayLetters>[1]) =>
      (await import('./letter-commands.ts')).replayLetters(names, options),
    );
  addCommand(dlq, {
    usage: 'discard [names...]',
    description: 'delete dead letters and their readings for good; asks first unless you name them',
    examples: ['dlq discard 3/1790000000000-0', 'dlq discard --reason reading-conflict --yes'],
  })
    .option('--reason <reason>', 'all with this reason')
    .option('--all', 'all', false)
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (names: string[], options: Parameters<typeof discardLetters>[1]) =>
      (await import('./letter-commands.ts')).discardLetters(names, options),
    );
}
