import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { importZones } from './zones.ts';

export function addZoneCommands(program: Command): void {
  const zones = addCommandGroup(program, 'zones', 'named areas for rules, subscribers and devices');
  addCommand(zones, {
    usage: 'import <file>',
    description: 'add or replace the zones in a GeoJSON file (all or nothing)',
    examples: ['zones import harbour.geojson', 'zones import wards.geojson --id-property WARD_CODE'],
  })
    .option('--id-property <name>', 'property to take ids from, instead of the id or name of each feature')
    .action(async (file: string, options: Parameters<typeof importZones>[1]) =>
      (await import('./zones.ts')).importZones(file, options),
    );
  addCommand(zones, {
    usage: 'delete <zone>',
    description: 'delete a zone that no rule uses, or a site that nothing names',
    examples: ['zones delete harbour'],
  }).action(async (zone: string, options: OutputOptions) => (await import('./zones.ts')).deleteZone(zone, options));
  addCommand(zones, {
    usage: 'list',
    description: 'list zones with the number of devices in each',
    examples: ['zones list'],
  }).action(async (options: OutputOptions) => (await import('./zones.ts')).listZones(options));
}
