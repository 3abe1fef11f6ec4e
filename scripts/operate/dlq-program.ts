import type { Command } from 'commander';
import {
  discardLetters,
  listLetters,
  replayLetters,
  showLetter,
} from '../../cli/system/dead-letters/letter-commands.ts';
import { createOlderProgram } from './older-program.ts';

/** `npm run dlq`: the same as `telltale dlq`. */
export function createDeadLetterProgram(): Command {
  const program = createOlderProgram(
    'dlq',
    'The dead letters: what was acknowledged to a device and cannot be stored, with the reason. They are kept until they are ' +
      'replayed or discarded. Of the platform that runs here, or of the one at REDIS_URL.',
  );

  program
    .command('list')
    .option('--reason <reason>', 'only those with this reason')
    .option('--limit <number>', 'at most this many', '100')
    .option('--json', 'as JSON', false)
    .description('list dead letters by shard, oldest first')
    .action(listLetters);
  program
    .command('show')
    .argument('<name>', 'as the list has it, such as 3/1790000000000-0')
    .description('print one dead letter as JSON')
    .action(showLetter);
  program
    .command('replay')
    .argument('[names...]', 'as the list has them')
    .option('--reason <reason>', 'all with this reason')
    .option('--all', 'all', false)
    .description('store dead letters again; any that still fail become dead letters again')
    .action(replayLetters);
  program
    .command('discard')
    .argument('[names...]', 'as the list has them')
    .option('--reason <reason>', 'all with this reason')
    .option('--all', 'all', false)
    .option('--yes', 'do not ask for confirmation', false)
    .description('delete dead letters and their readings for good; asks first unless you name them')
    .action(discardLetters);
  return program;
}
