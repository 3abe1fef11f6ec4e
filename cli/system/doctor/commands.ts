import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';

export function addDoctorCommands(program: Command): void {
  addCommand(program, {
    usage: 'doctor',
    description:
      'check settings, files, Redis, database, clocks, workers and broker, and whether each rule can fire and would notify anyone; suggest fixes',
    examples: ['doctor', 'doctor --json'],
  })
    .option('--reindex', 'rebuild the damaged indexes of the embedded database', false)
    .action(async (options: OutputOptions & { readonly reindex: boolean }) =>
      (await import('./run-doctor.ts')).runDoctor(options),
    );
}
