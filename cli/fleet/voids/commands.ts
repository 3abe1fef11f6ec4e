import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { VoidOptions } from './voids.ts';

const REASON = 'why, for reports and the audit log';
const DRY_RUN = 'only show what would disappear';

export function addVoidCommands(program: Command): void {
  const voids = addCommandGroup(program, 'voids', 'delete wrong readings, in a way that can be undone');
  addCommand(voids, {
    usage: 'add <device> <metric>',
    description: 'delete the readings of whole minutes; alerts stay, and reports list the void',
    examples: [
      'voids add fridge-1 temperature --from 2026-11-22T10:00:00Z --to 2026-11-22T10:05:00Z --reason "Probe test"',
      'voids add fridge-1 temperature --from 10m --to 0s --reason "Probe test" --dry-run',
    ],
  })
    .requiredOption(
      '--from <time>',
      'measured at this time or later: a time with its offset, or how long ago, such as 1h',
    )
    .requiredOption('--to <time>', 'measured before this time')
    .requiredOption('--reason <text>', REASON)
    .option('--dry-run', DRY_RUN)
    .action(async (device: string, metric: string, options: VoidOptions) =>
      (await import('./voids.ts')).deleteReadings(device, metric, options),
    );
  addCommand(voids, {
    usage: 'list <device>',
    description: 'list the voids of a device, newest first',
    examples: ['voids list fridge-1'],
  }).action(async (device: string, options: OutputOptions) => (await import('./voids.ts')).printVoids(device, options));
  addCommand(voids, {
    usage: 'undo <device> <void>',
    description: 'undo a void, so that its readings count again',
    examples: ['voids undo fridge-1 7'],
  }).action(async (device: string, id: string, options: OutputOptions) =>
    (await import('./voids.ts')).restoreReadings(device, id, options),
  );
}

/** @param metrics the group `metrics` */
export function addDeleteMetricCommand(metrics: Command): void {
  addCommand(metrics, {
    usage: 'delete <device> <metric>',
    description: 'delete all readings of a metric as a void; it is unlisted until it is sent again',
    examples: ['metrics delete fridge-1 humidty --reason "Mistyped name"'],
  })
    .requiredOption('--reason <text>', REASON)
    .option('--dry-run', DRY_RUN)
    .action(async (device: string, metric: string, options: VoidOptions) =>
      (await import('./voids.ts')).deleteReadings(device, metric, options),
    );
}
