import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../command.ts';
import type { PublicPageOptions } from './public-page.ts';

export function addPublicPageCommands(program: Command): void {
  const page = addCommandGroup(program, 'public-page', "switch the residents' page on or off, and set what it says");
  const load = () => import('./public-page.ts');
  addCommand(page, { usage: 'show', description: 'show the settings in force', examples: ['public-page show'] }).action(
    async (options: PublicPageOptions) => (await load()).runShowPublicPage(options),
  );
  for (const [usage, description] of [
    ['on', 'let anybody see earthquakes at /public and subscribe'],
    ['off', 'make the page private, and close its open connections'],
  ] as const) {
    addCommand(page, { usage, description, examples: [`public-page ${usage}`] }).action(
      async (options: PublicPageOptions) => (await load()).runChangePublicPage(options, usage === 'on'),
    );
  }
  addCommand(page, {
    usage: 'set',
    description: 'change the given settings; an empty value clears a text or link',
    examples: ['public-page set --name "Alerta Acapulco" --language es --time-zone America/Mexico_City'],
  })
    .option('--name <text>', "the page's title")
    .option('--contact <text>', 'who runs the network, and how to reach them')
    .option('--instructions <text>', 'what to do after an earthquake')
    .option('--language <code>', "the installation's language: en or es")
    .option('--time-zone <name>', "the installation's time zone")
    .option(
      '--temperature-unit <unit>',
      'Cel or degF, for all temperatures that people read; "" for each sensor\'s own',
    )
    .option('--ntfy-url <url>', "the town's ntfy topic")
    .option('--telegram-url <url>', "the town's Telegram channel")
    .action(async (options: PublicPageOptions) => (await load()).runChangePublicPage(options));
}
