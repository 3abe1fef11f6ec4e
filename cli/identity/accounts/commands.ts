import type { Command } from 'commander';
import { addCommand, addGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/tell.ts';
import type { AccountOptions } from './change-accounts.ts';

const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];

function addAccountOptions(command: Command): Command {
  return command
    .option('--name <text>', 'display name')
    .option('--email <address>', 'e-mail address, for messages and to sign in')
    .option('--role <role>', 'viewer, operator or admin')
    .option('--zone <id>', 'a zone that they may see; repeat for more', collect)
    .option('--everywhere', 'let them see all zones');
}

export function addAccountCommands(program: Command): void {
  const accounts = addGroup(program, 'accounts', 'people who sign in to the console and the API');
  addCommand(accounts, {
    usage: 'list',
    description: 'list accounts with their roles and zones',
    examples: ['accounts list'],
  }).action(async (options: OutputOptions) => (await import('./list-accounts.ts')).listAccounts(options));
  addAccountOptions(
    addCommand(accounts, {
      usage: 'add <handle>',
      description: 'add an account and print a link that signs the person in once',
      examples: ['accounts add maria --name "María Hernández" --role operator --zone oaxaca'],
    }),
  ).action(async (handle: string, options: AccountOptions) =>
    (await import('./change-accounts.ts')).addAccount(handle, options),
  );
  addAccountOptions(
    addCommand(accounts, {
      usage: 'set <handle>',
      description: 'change an account; options that you leave out stay as they are',
      examples: ['accounts set maria --role admin --everywhere', 'accounts set maria --no-second-factor'],
    }),
  )
    .option('--no-email', 'remove the e-mail address')
    .option('--no-sso', 'unlink the single sign-on identity and end its sessions')
    .option(
      '--no-second-factor',
      'remove the second factor of somebody who has lost the authenticator and all recovery codes',
    )
    .action(async (handle: string, options: AccountOptions) =>
      (await import('./change-accounts.ts')).setAccount(handle, options),
    );
  for (const [name, disabled] of [
    ['disable', true],
    ['enable', false],
  ] as const) {
    addCommand(accounts, {
      usage: `${name} <handle>`,
      description: disabled ? 'disable an account and sign it out everywhere' : 'enable an account again',
      examples: [`accounts ${name} maria`],
    }).action(async (handle: string, options: OutputOptions) =>
      (await import('./change-accounts.ts')).switchAccount(handle, disabled, options),
    );
  }
  addCommand(accounts, {
    usage: 'sign-out <handle>',
    description: 'sign somebody out everywhere',
    examples: ['accounts sign-out maria'],
  }).action(async (handle: string, options: OutputOptions) =>
    (await import('./change-accounts.ts')).signOut(handle, options),
  );
  addCommand(accounts, {
    usage: 'reset-password <handle>',
    description: 'print a link with which somebody chooses a new password, valid once within an hour',
    examples: ['accounts reset-password maria'],
  }).action(async (handle: string, options: OutputOptions) =>
    (await import('./sign-in-link.ts')).printSignInLink(handle, options, 'reset'),
  );
  addCommand(accounts, {
    usage: 'link [handle]',
    description: 'print a link that signs somebody in once, within an hour (without a name: the first admin)',
    examples: ['accounts link', 'accounts link maria'],
  }).action(async (handle: string | undefined, options: OutputOptions) =>
    (await import('./sign-in-link.ts')).printSignInLink(handle, options),
  );
}
