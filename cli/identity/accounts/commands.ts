import type { Command } from 'commander';
import { collectRepeatedOption, addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { AccountOptions } from './change-accounts.ts';

function addAccountOptions(command: Command): Command {
  return command
    .option('--name <text>', 'display name')
    .option('--email <address>', 'email address, for notifications and sign-in')
    .option('--role <role>', 'viewer, operator or admin')
    .option('--zone <id>', 'grant access to a site or zone; repeatable', collectRepeatedOption)
    .option('--everywhere', 'grant access to all zones');
}

export function addAccountCommands(program: Command): void {
  const accounts = addCommandGroup(program, 'accounts', 'manage user accounts');
  addCommand(accounts, {
    usage: 'list',
    description: 'list accounts with their roles and zones',
    examples: ['accounts list'],
  }).action(async (options: OutputOptions) => (await import('./list-accounts.ts')).listAccounts(options));
  addAccountOptions(
    addCommand(accounts, {
      usage: 'add <handle>',
      description: 'add an account and print a single-use sign-in link',
      examples: ['accounts add maria --name "María Hernández" --role operator --zone oaxaca'],
    }),
  ).action(async (handle: string, options: AccountOptions) =>
    (await import('./change-accounts.ts')).addAccount(handle, options),
  );
  addAccountOptions(
    addCommand(accounts, {
      usage: 'set <handle>',
      description: 'update an account; omitted options are unchanged',
      examples: ['accounts set maria --role admin --everywhere', 'accounts set maria --no-second-factor'],
    }),
  )
    .option('--follow-routes', 'give a viewer only the sites and zones that the routes which name it need')
    .option('--language <code>', 'en or es, for the console and notifications')
    .option('--no-email', 'remove the email address')
    .option('--no-sso', 'unlink the single sign-on identity and end its sessions')
    .option(
      '--no-second-factor',
      'reset two-factor authentication for a user who has lost the authenticator and recovery codes',
    )
    .action(async (handle: string, options: AccountOptions) =>
      (await import('./change-accounts.ts')).runUpdateAccount(handle, options),
    );
  for (const [name, disabled] of [
    ['disable', true],
    ['enable', false],
  ] as const) {
    addCommand(accounts, {
      usage: `${name} <handle>`,
      description: disabled ? 'disable an account and sign it out everywhere' : 'enable a disabled account',
      examples: [`accounts ${name} maria`],
    }).action(async (handle: string, options: OutputOptions) =>
      (await import('./change-accounts.ts')).setAccountDisabled(handle, disabled, options),
    );
  }
  addCommand(accounts, {
    usage: 'sign-out <handle>',
    description: 'revoke all sessions of an account',
    examples: ['accounts sign-out maria'],
  }).action(async (handle: string, options: OutputOptions) =>
    (await import('./change-accounts.ts')).signOut(handle, options),
  );
  addCommand(accounts, {
    usage: 'reset-password <handle>',
    description: 'print a single-use password reset link, valid for one hour',
    examples: ['accounts reset-password maria'],
  }).action(async (handle: string, options: OutputOptions) =>
    (await import('./sign-in-link.ts')).printSignInLink(handle, options, 'reset'),
  );
  addCommand(accounts, {
    usage: 'link [handle]',
    description: 'print a single-use sign-in link, valid for one hour (default: the first admin)',
    examples: ['accounts link', 'accounts link maria'],
  }).action(async (handle: string | undefined, options: OutputOptions) =>
    (await import('./sign-in-link.ts')).printSignInLink(handle, options),
  );
}
