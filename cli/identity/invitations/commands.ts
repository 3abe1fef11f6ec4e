import type { Command } from 'commander';
import { collectRepeatedOption, addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { addInvitation } from './change-invitations.ts';

export function addInvitationCommands(program: Command): void {
  const invitations = addCommandGroup(program, 'invitations', 'manage invitation links');
  addCommand(invitations, {
    usage: 'list',
    description: 'list unused invitations',
    examples: ['invitations list'],
  }).action(async (options: OutputOptions) => (await import('./change-invitations.ts')).listInvitations(options));
  addCommand(invitations, {
    usage: 'add',
    description: 'print a single-use invitation link, valid for one week',
    examples: ['invitations add --role operator --zone oaxaca'],
  })
    .option('--role <role>', 'viewer, operator or admin', 'viewer')
    .option('--zone <id>', 'grant access to a site or zone; repeatable', collectRepeatedOption)
    .option('--everywhere', 'grant access to all zones')
    .action(async (options: Parameters<typeof addInvitation>[0]) =>
      (await import('./change-invitations.ts')).addInvitation(options),
    );
  addCommand(invitations, {
    usage: 'withdraw <id>',
    description: 'revoke an invitation',
    examples: ['invitations withdraw 3f1c9a52-7b1e-4d04-9c55-0a61f2c4e7b9'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./change-invitations.ts')).withdrawInvitation(id, options),
  );
}
