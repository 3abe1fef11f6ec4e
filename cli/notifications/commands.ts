import type { Command } from 'commander';
import { addCommand, addGroup } from '../command.ts';
import type { OutputOptions } from '../output/tell.ts';
import type { listDeliveries } from './deliveries.ts';
import type { rotateSecret, testChannel } from './channels.ts';

const SWITCHES = [
  ['disable', true],
  ['enable', false],
] as const;

export function addNotificationCommands(program: Command): void {
  addChannelCommands(
    addGroup(program, 'channels', 'ways to reach people: email, webhooks, web push, chat, paging, SMS'),
  );
  addRouteCommands(addGroup(program, 'routes', 'who is told about which alerts'));
  addDeliveryCommands(addGroup(program, 'deliveries', 'messages to people, and whether they arrived'));
}

function addChannelCommands(channels: Command): void {
  const load = async () => await import('./channels.ts');
  addCommand(channels, {
    usage: 'list',
    description: 'list channels and whether they work',
    examples: ['channels list'],
  }).action(async (options: OutputOptions) => (await load()).listChannels(options));
  addCommand(channels, {
    usage: 'add <file>',
    description: 'add a channel from a JSON file; the secret of a webhook is printed only now',
    examples: ['channels add mail.json'],
  }).action(async (file: string, options: OutputOptions) => (await load()).addChannel(file, options));
  addCommand(channels, {
    usage: 'set <channel> <file>',
    description: 'change a channel; members that the JSON file leaves out stay as they are',
    examples: ['channels set mail new-password.json'],
  }).action(async (channel: string, file: string, options: OutputOptions) =>
    (await load()).setChannel(channel, file, options),
  );
  addCommand(channels, {
    usage: 'test <channel>',
    description: 'send a test message and report whether it arrived',
    examples: ['channels test siren', 'channels test mail --to maria'],
  })
    .option('--to <account>', 'account that gets it, if the channel has no recipients of its own')
    .action(async (channel: string, options: Parameters<typeof testChannel>[1]) =>
      (await load()).testChannel(channel, options),
    );
  addCommand(channels, {
    usage: 'rotate <channel>',
    description: 'print a new secret for a webhook; the old one also signs until the overlap ends',
    examples: ['channels rotate siren --overlap 1h'],
  })
    .option('--overlap <duration>', 'how long both secrets sign', '1d')
    .action(async (channel: string, options: Parameters<typeof rotateSecret>[1]) =>
      (await load()).rotateSecret(channel, options),
    );
  for (const [name, disabled] of SWITCHES) {
    addCommand(channels, {
      usage: `${name} <channel>`,
      description: disabled ? 'stop using a channel' : 'use a channel again',
      examples: [`channels ${name} mail`],
    }).action(async (channel: string, options: OutputOptions) =>
      (await load()).switchChannel(channel, disabled, options),
    );
  }
  addCommand(channels, {
    usage: 'remove <channel>',
    description: 'remove a channel that no route uses, with its deliveries',
    examples: ['channels remove siren'],
  }).action(async (channel: string, options: OutputOptions) => (await load()).removeChannel(channel, options));
}

function addRouteCommands(routes: Command): void {
  const load = async () => await import('./routes.ts');
  addCommand(routes, {
    usage: 'list',
    description: 'list routes, and how many alerts of the last 30 days each matches',
    examples: ['routes list', 'routes list --json'],
  }).action(async (options: OutputOptions) => (await load()).listRoutes(options));
  addCommand(routes, {
    usage: 'add <file>',
    description: 'add a route from a JSON file',
    examples: ['routes add quakes.json'],
  }).action(async (file: string, options: OutputOptions) => (await load()).addRoute(file, options));
  addCommand(routes, {
    usage: 'set <route> <file>',
    description: 'replace a route',
    examples: ['routes set quakes quakes.json'],
  }).action(async (route: string, file: string, options: OutputOptions) =>
    (await load()).setRoute(route, file, options),
  );
  for (const [name, disabled] of SWITCHES) {
    addCommand(routes, {
      usage: `${name} <route>`,
      description: disabled ? 'stop using a route' : 'use a route again',
      examples: [`routes ${name} quakes`],
    }).action(async (route: string, options: OutputOptions) => (await load()).switchRoute(route, disabled, options));
  }
  addCommand(routes, {
    usage: 'remove <route>',
    description: 'remove a route; its waiting messages are not sent',
    examples: ['routes remove quakes'],
  }).action(async (route: string, options: OutputOptions) => (await load()).removeRoute(route, options));
}

function addDeliveryCommands(deliveries: Command): void {
  const load = async () => await import('./deliveries.ts');
  addCommand(deliveries, {
    usage: 'list',
    description: 'list messages to people, newest first',
    examples: ['deliveries list --state failed', 'deliveries list --channel mail --limit 10'],
  })
    .option('--state <state>', 'waiting, delivered, failed or skipped')
    .option('--channel <id>', 'only this channel')
    .option('--alert <id>', 'only this alert')
    .option('--limit <count>', 'at most this many', '50')
    .action(async (options: Parameters<typeof listDeliveries>[0]) => (await load()).listDeliveries(options));
  addCommand(deliveries, {
    usage: 'repeat <delivery>',
    description: 'send a message again, with the same id',
    examples: ['deliveries repeat 5f0c6a1e-7c0e-5d9b-a1d4-0c2b8a7e9f31'],
  }).action(async (delivery: string, options: OutputOptions) => (await load()).repeatDelivery(delivery, options));
}
