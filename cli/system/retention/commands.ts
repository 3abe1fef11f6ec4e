import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { dropOldPartitions } from './drop-partitions.ts';
import type { resumeRetention } from './resume-retention.ts';

export function addRetentionCommands(program: Command): void {
  const retention = addCommandGroup(program, 'retention', 'how long the database keeps data');
  addCommand(retention, {
    usage: 'show',
    description: 'list partitions with their size, and which of them are due to be dropped',
    examples: ['retention', 'retention show --json'],
    isDefault: true,
  }).action(async (options: OutputOptions) => (await import('./show-retention.ts')).showRetention(options));
  addCommand(retention, {
    usage: 'drop',
    description: 'drop all partitions older than a date (UTC) now; prompts for confirmation',
    examples: ['retention drop --before 2026-01-01', 'retention drop --before 2026-01-01 --table readings --yes'],
  })
    .requiredOption('--before <date>', 'day, such as 2026-01-01')
    .option('--table <table...>', 'only drop partitions of these tables')
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: Parameters<typeof dropOldPartitions>[0]) =>
      (await import('./drop-partitions.ts')).dropOldPartitions(options),
    );
  addCommand(retention, {
    usage: 'resume',
    description: 'confirm the date after a stop or a clock jump of two days or more, so that old data is deleted again',
    examples: ['retention resume'],
  })
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: Parameters<typeof resumeRetention>[0]) =>
      (await import('./resume-retention.ts')).resumeRetention(options),
    );
}
