import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { ChunkOptions } from './actions.ts';

export function addChunkCommands(program: Command): void {
  const chunks = addCommandGroup(
    program,
    'chunks',
    'compact storage for waveforms, and for the slow readings of closed days',
  );
  addCommand(chunks, {
    usage: 'status',
    description: 'show whether chunks are enabled and how much they hold, or what enabling them would save',
    examples: ['chunks', 'chunks status --json'],
    isDefault: true,
  }).action(async (options: OutputOptions) => (await import('./actions.ts')).showChunkStatus(options));
  addCommand(chunks, {
    usage: 'enable',
    description: 'store new waveforms as chunks',
    examples: ['chunks enable', 'chunks enable --days', 'chunks enable --minutes'],
  })
    .option('--days', 'also pack closed days', false)
    .option('--minutes', 'also pack closed days and drop the minute rollups of their slow series', false)
    .option('--assume-upgraded', 'has no effect; accepted for existing scripts')
    .action(async (options: ChunkOptions) => (await import('./actions.ts')).enableChunks(options));
  addCommand(chunks, {
    usage: 'disable',
    description:
      'stop packing days, store new waveforms as rows, and wait until the log has no unstored chunks; existing chunks stay',
    examples: ['chunks disable', 'chunks disable --days'],
  })
    .option('--days', 'only stop packing closed days', false)
    .option('--minutes', 'only stop dropping minute rollups', false)
    .action(async (options: ChunkOptions) => (await import('./actions.ts')).disableChunks(options));
  addCommand(chunks, {
    usage: 'expand',
    description: 'convert stored chunks and packed days to rows; prompts for confirmation',
    examples: ['chunks expand', 'chunks expand --days --yes'],
  })
    .option('--days', 'convert only packed days', false)
    .option('--minutes', 'only restore dropped minute rollups', false)
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: ChunkOptions & { readonly yes: boolean }) =>
      (await import('./actions.ts')).expandChunksToRows(options),
    );
}
