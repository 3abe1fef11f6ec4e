import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../command.ts';
import type { OutputOptions } from '../output/print.ts';
import type { listDeliveries } from './deliveries.ts';
import type { StartPublicDrillOptions } from './public-drill.ts';
import type { runRotateWebhookSecret, testChannel } from './channels.ts';

const TOGGLE_COMMANDS = [
  ['disable', true],
  ['enable', false],
] as const;

export function addNotificationCommands(program: Command): void {
  addChannelCommands(
    addCommandGroup(program, 'channels', 'manage notification channels: email, webhooks, web push, chat, paging, SMS'),
  );
  addRouteCommands(addCommandGroup(program, 'routes', 'manage notification routes: who is notified of which alerts'));
  addDeliveryCommands(addCommandGroup(program, 'deliveries', 'inspect and resend notifications'));
  addPublicDrillCommands(addCommandGroup(program, 'public-drill', 'rehearse the earthquake warning with residents'));
}

function addPublicDrillCommands(drill: Command): void {
  const load = async () => await import('./public-drill.ts');
  addCommand(drill, {
    usage: 'start',
    description: 'send a drill to the public page, phones and sirens; shows whom it reaches and asks for confirmation',
    examples: ['public-drill start --dry-run', 'public-drill start --place acapulco'],
  })
    .option('--place <id>', 'the named place that expects strong shaking; by default, the centre of the network')
    .option('--at-night', 'allow a start between 22:00 and 07:00', false)
    .option('--dry-run', 'only show whom it would reach', false)
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: StartPublicDrillOptions) => (await load()).runStartPublicDrill(options));
  addCommand(drill, {
    usage: 'end',
    description: 'end the running public drill or exercise early',
    examples: ['public-drill end'],
  }).action(async (options: OutputOptions) => (await load()).runEndPublicDrill(options));
}

function addChannelCommands(channels: Command): void {
  const load = async () => await import('./channels.ts');
  addCommand(channels, {
    usage: 'list',
    description: 'list channels and their health',
    examples: ['channels list'],
  }).action(async (options: OutputOptions) => (await load()).listChannels(options));
  addCommand(channels, {
    usage: 'add <file>',
    description: 'add a channel from a JSON file; a webhook signing secret is shown only once',
    examples: ['channels add mail.json'],
  }).action(async (file: string, options: OutputOptions) => (await load()).addChannel(file, options));
  addCommand(channels, {
    usage: 'set <channel> <file>',
    description: 'update a channel from a JSON file; omitted fields are unchanged',
    examples: ['channels set mail new-password.json'],
  }).action(async (channel: string, file: string, options: OutputOptions) =>
    (await load()).runUpdateChannel(channel, file, options),
  );
  addCommand(channels, {
    usage: 'test <channel>',
    description: 'send a test notification and report the result',
    examples: ['channels test siren', 'channels test mail --to maria'],
  })
    .option('--to <account>', 'recipient account, if the channel has no recipients of its own')
    .option(
      '--earthquake',
      'for a standard or Home Assistant webhook: send an earthquake with the status Test, and its end',
    )
    .action(async (channel: string, options: Parameters<typeof testChannel>[1]) =>
      (await load()).testChannel(channel, options),
    );
  addCommand(channels, {
    usage: 'rotate <channel>',
    description: 'rotate a webhook signing secret; requests are signed with both until the overlap ends',
    examples: ['channels rotate siren --overlap 1h'],
  })
    .option('--overlap <duration>', 'how long both secrets are used', '1d')
    .action(async (channel: string, options: Parameters<typeof runRotateWebhookSecret>[1]) =>
      (await load()).runRotateWebhookSecret(channel, options),
    );
  for (const [name, disabled] of TOGGLE_COMMANDS) {
    addCommand(channels, {
      usage: `${name} <channel>`,
      description: disabled ? 'disable a channel' : 'enable a channel',
      examples: [`channels ${name} mail`],
    }).action(async (channel: string, options: OutputOptions) =>
      (await load()).setChannelDisabled(channel, disabled, options),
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
    (await load()).runUpdateRoute(route, file, options),
  );
  for (const [name, disabled] of TOGGLE_COMMANDS) {
    addCommand(routes, {
      usage: `${name} <route>`,
      description: disabled ? 'disable a route' : 'enable a route',
      examples: [`routes ${name} quakes`],
    }).action(async (route: string, options: OutputOptions) =>
      (await load()).setRouteDisabled(route, disabled, options),
    );
  }
  addCommand(routes, {
    usage: 'remove <route>',
    description: 'remove a route; its pending notifications are not sent',
    examples: ['routes remove quakes'],
  }).action(async (route: string, options: OutputOptions) => (await load()).removeRoute(route, options));
}

function addDeliveryCommands(deliveries: Command): void {
  const load = async () => await import('./deliveries.ts');
  addCommand(deliveries, {
    usage: 'list',
    description: 'list deliveries, newest first',
    examples: ['deliveries list --state failed', 'deliveries list --channel mail --limit 10'],
  })
    .option('--state <state>', 'waiting, delivered, failed or skipped')
    .option('--channel <id>', 'only this channel')
    .option('--alert <id>', 'only this alert')
    .option('--limit <count>', 'maximum number of results', '50')
    .action(async (options: Parameters<typeof listDeliveries>[0]) => (await load()).listDeliveries(options));
  addCommand(deliveries, {
    usage: 'repeat <delivery>',
    description: 'resend a notification with the same id',
    examples: ['deliveries repeat 5f0c6a1e-7c0e-5d9b-a1d4-0c2b8a7e9f31'],
  }).action(async (delivery: string, options: OutputOptions) => (await load()).runResendDelivery(delivery, options));
}
