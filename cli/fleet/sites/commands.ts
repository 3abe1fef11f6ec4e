import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { AddSiteOptions } from './sites.ts';

export function addSiteCommands(program: Command): void {
  const sites = addCommandGroup(program, 'sites', 'zones without an area, whose devices are assigned by name');
  addCommand(sites, {
    usage: 'add <name>',
    description: 'add a site; devices with this name as their site belong to it',
    examples: ['sites add "North building"'],
  })
    .option('--id <id>', 'its id, instead of one derived from the name')
    .action(async (name: string, options: AddSiteOptions) => (await import('./sites.ts')).addSite(name, options));
  addCommand(sites, {
    usage: 'rename <site> <name>',
    description: 'rename a site; it keeps its id and its devices',
    examples: ['sites rename north-building "Main building"'],
  }).action(async (site: string, name: string, options: OutputOptions) =>
    (await import('./sites.ts')).renameSite(site, name, options),
  );
  addCommand(sites, {
    usage: 'list',
    description: 'list sites with their numbers of devices, offline devices and active alerts',
    examples: ['sites list'],
  }).action(async (options: OutputOptions) => (await import('./sites.ts')).listSites(options));
}
