import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';

export function addChunkCommands(program: Command): void {
  const chunks = addCommandGroup(
    program,
    'chunks',
    'compact storage for waveforms: one row per message instead of per sample',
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
    examples: ['chunks enable'],
  })
    .option('--assume-upgraded', 'has no effect; accepted for existing scripts')
    .action(async (options: OutputOptions) => (await import('./actions.ts')).enableChunks(options));
  addCommand(chunks, {
    usage: 'disable',
    description: 'store new waveforms as rows, and wait until the log has no unstored chunks; existing chunks stay',
    examples: ['chunks disable'],
  }).action(async (options: OutputOptions) => (await import('./actions.ts')).disableChunks(options));
  addCommand(chunks, {
    usage: 'expand',
    description: 'convert stored chunks to rows; prompts for confirmation',
    examples: ['chunks expand', 'chunks expand --yes'],
  })
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: OutputOptions & { readonly yes: boolean }) =>
      (await import('./actions.ts')).expandChunksToRows(options),
    );
}
