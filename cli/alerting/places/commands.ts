import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { PlaceOptions } from './places.ts';

export function addPlaceCommands(program: Command): void {
  const places = addCommandGroup(program, 'places', 'named places, which earthquake warnings mention first');
  addCommand(places, {
    usage: 'add <name>',
    description: 'add a named place',
    examples: ['places add Norcia --lat 42.792 --lon 13.093'],
  })
    .requiredOption('--lat <degrees>', 'latitude')
    .requiredOption('--lon <degrees>', 'longitude')
    .action(async (name: string, options: PlaceOptions) => (await import('./places.ts')).runAddPlace(name, options));
  addCommand(places, {
    usage: 'change <place>',
    description: 'rename or move a named place',
    examples: ['places change norcia --name "Norcia centre"'],
  })
    .option('--name <name>', 'new name')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .action(async (id: string, options: PlaceOptions) => (await import('./places.ts')).runChangePlace(id, options));
  addCommand(places, {
    usage: 'delete <place>',
    description: 'delete a named place',
    examples: ['places delete norcia'],
  }).action(async (id: string, options: OutputOptions) => (await import('./places.ts')).runRemovePlace(id, options));
  addCommand(places, {
    usage: 'list',
    description: 'list named places',
    examples: ['places list'],
  }).action(async (options: OutputOptions) => (await import('./places.ts')).runListPlaces(options));
}
