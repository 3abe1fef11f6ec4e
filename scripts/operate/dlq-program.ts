import type { Command } from 'commander';
import {
  discardDeadLetters,
  listDeadLetters,
  replayDeadLetters,
  showDeadLetter,
} from '../../cli/system/dead-letters/actions.ts';
import { createLegacyProgram } from './legacy-program.ts';

/** `npm run dlq`: the same as `telltale dlq`. */
export function createDeadLetterProgram(): Command {
  const program = createLegacyProgram(
    'dlq',
    'Manages dead letters: acknowledged messages that could not be stored. They are retained until ' +
      'replayed or discarded. Uses the locally running platform, or the one at REDIS_URL.',
  );

  program
    .command('list')
    .option('--reason <reason>', 'filter by reason')
    .option('--limit <number>', 'maximum number to list', '100')
    .option('--json', 'print JSON', false)
    .description('list dead letters by shard, oldest first')
    .action(listDeadLetters);
  program
    .command('show')
    .argument('<name>', 'name shown by "list", such as 3/1790000000000-0')
    .description('print one dead letter as JSON')
    .action(showDeadLetter);
  program
    .command('replay')
    .argument('[names...]', 'names shown by "list"')
    .option('--reason <reason>', 'select all dead letters with this reason')
    .option('--all', 'select all dead letters', false)
    .description('store dead letters again; any that still fail become dead letters again')
    .action(replayDeadLetters);
  program
    .command('discard')
    .argument('[names...]', 'names shown by "list"')
    .option('--reason <reason>', 'select all dead letters with this reason')
    .option('--all', 'select all dead letters', false)
    .option('--yes', 'do not ask for confirmation', false)
    .description('permanently delete dead letters and their readings; asks first unless you name them')
    .action(discardDeadLetters);
  return program;
}
