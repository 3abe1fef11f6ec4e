import type { Command } from 'commander';
import { addCommand } from '../../command.ts';
import type { exportReadings } from './export-readings.ts';
import type { printConsumption } from './print-consumption.ts';
import type { printReadings } from './print-readings.ts';

export function addReadingCommands(program: Command): void {
  addCommand(program, {
    usage: 'readings <device>',
    description: 'print the newest stored readings of a device',
    examples: [
      'readings dev-101 --metric temperature --from 1h',
      'readings dev-101 --from 2026-11-22T10:00:00Z --to 2026-11-22T11:00:00Z --limit 100000 --csv',
    ],
  })
    .option('--metric <metric...>', 'only these metrics')
    .option(
      '--from <time>',
      'measured at this time or later: a time with its offset, or how long ago, such as 90s, 1h or 7d',
    )
    .option('--to <time>', 'measured before this time')
    .option('--limit <number>', 'maximum number of results', '100')
    .option('--csv', 'print CSV that is safe to open in a spreadsheet')
    .action(async (device: string, options: Parameters<typeof printReadings>[1]) =>
      (await import('./print-readings.ts')).printReadings(device, options),
    );
  addCommand(program, {
    usage: 'consumption <device> <metric>',
    description: 'print what a meter has counted in each hour, day or month',
    examples: ['consumption meter-1 energy', 'consumption meter-1 water --per month --from 2026-01-01 --to 2026-12-31'],
  })
    .option('--per <period>', 'hour, day or month', 'day')
    .option(
      '--from <time>',
      'first day, a time with its offset, or how long ago (default: one day, 30 days or 12 months)',
    )
    .option('--to <time>', 'last day, or the time at which the range ends (default: now)')
    .option('--time-zone <name>', "time zone of the periods (default: the installation's)")
    .action(async (device: string, metric: string, options: Parameters<typeof printConsumption>[2]) =>
      (await import('./print-consumption.ts')).printConsumption(device, metric, options),
    );
  addCommand(program, {
    usage: 'export [device...]',
    description: 'export readings as CSV for a spreadsheet, or waveforms, stations and earthquakes for seismologists',
    examples: [
      'export fridge-1 fridge-2 --from 2026-11-01 --to 2026-11-30 --time-zone Europe/Madrid > november.csv',
      'export --metric temperature --from 7d > week.csv',
      'export --zone north-building --from 30d > north.csv',
      'export roof --format miniseed --from 1h --output roof.mseed',
      'export --format stationxml --output stations.xml',
      'export --format quakeml --from 30d --output earthquakes.xml',
    ],
  })
    .option('--format <name>', 'csv, miniseed (waveforms), stationxml (stations) or quakeml (earthquakes)', 'csv')
    .option('--alert <id>', 'this earthquake, with its stations and the minutes around it (not for CSV)')
    .option('--output <file>', 'write this file instead of printing')
    .option('--from <time>', 'first day, a time with its offset, or how long ago, such as 12h or 7d')
    .option('--to <time>', 'last day, or the time before which the export ends (default: now)')
    .option('--zone <id>', 'only the devices that are now in this site or zone')
    .option('--metric <metric...>', 'only these metrics (CSV)')
    .option('--time-zone <name>', 'time zone of the days and of the column local_time', 'UTC')
    .option('--separator <name>', 'comma, or semicolon with decimal commas (CSV)', 'comma')
    .action(async (devices: string[], options: Parameters<typeof exportReadings>[1], command: Command) =>
      (await import('./export-readings.ts')).exportReadings(
        devices,
        options,
        (name) => command.getOptionValueSource(name) === 'cli',
      ),
    );
}
