import type { Command } from 'commander';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';
import type { addInvitation } from './change-invitations.ts';

const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

export function addInvitationCommands(program: Command): void {
  const invitations = addGroup(program, 'invitations', 'links with which people make their own accounts');
  addCommand(invitations, {
    usage: 'list',
    description: 'list unused invitations',
    examples: ['invitations list'],
  }).action(async (options: OutputOptions) => (await import('./change-invitations.ts')).listInvitations(options));
  addCommand(invitations, {
    usage: 'add',
    description: 'print a link with which somebody can make an account, once and within a week',
    examples: ['invitations add --role operator --zone oaxaca'],
  })
    .option('--role <role>', 'viewer, operator or admin', 'viewer')
    .option('--zone <id>', 'a zone that they may see; repeat for more', collect)
    .option('--everywhere', 'let them see all zones')
    .action(async (options: Parameters<typeof addInvitation>[0]) =>
      (await import('./change-invitations.ts')).addInvitation(options),
    );
  addCommand(invitations, {
    usage: 'withdraw <id>',
    description: 'withdraw an invitation',
    examples: ['invitations withdraw 3f1c9a52-7b1e-4d04-9c55-0a61f2c4e7b9'],
  }).action(async (id: string, options: OutputOptions) =>
    (await import('./change-invitations.ts')).withdrawInvitation(id, options),
  );
}
