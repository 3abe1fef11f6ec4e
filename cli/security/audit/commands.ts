import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { printAuditEntries } from './audit-log.ts';

export function addAuditCommands(program: Command): void {
  const audit = addCommandGroup(program, 'audit', 'inspect the audit log');
  addCommand(audit, {
    usage: 'list',
    description: 'list changes, newest first',
    examples: [
      'audit list',
      'audit list --subject device:dev-101 --json',
      'audit list --actor operator:ana --limit 20',
    ],
  })
    .option('--actor <actor>', 'only changes by this actor, such as operator:ana')
    .option('--action <action>', 'only this action, such as device.add')
    .option(
      '--subject <subject>',
      'only changes to this subject, such as device:dev-101, or to a kind of subject, such as rule:',
    )
    .option('--before <number>', 'only entries before this number; pass the last one of the previous list')
    .option('--limit <number>', 'maximum number of results', '100')
    .action(async (options: Parameters<typeof printAuditEntries>[0]) =>
      (await import('./audit-log.ts')).printAuditEntries(options),
    );
  addCommand(audit, {
    usage: 'verify',
    description: 'check that no entry was altered, removed or inserted; exits with 1 and names the first bad entry',
    examples: ['audit verify', 'audit verify --json'],
  }).action(async (options: OutputOptions) => (await import('./audit-log.ts')).verifyAuditLog(options));
}
