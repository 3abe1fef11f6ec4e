import type { Command } from 'commander';
import { addCommand, addCommandGroup, collectRepeatedOption } from '../../command.ts';
import type { addDevice } from './add-device.ts';
import type { CalibrateOptions } from './calibrate-device.ts';
import type { EraseOptions } from './erase-device.ts';
import type { runUpdateDevice } from './run-update-device.ts';
import type { listDevices } from './list-devices.ts';
import type { MaintenanceOptions } from './maintain-devices.ts';
import type { ReplaceOptions } from './replace-device.ts';
import type { printClockOffsets } from './print-clock-offsets.ts';
import type { DeviceStateOptions } from './set-device-state.ts';
import type { OutputOptions } from '../../output/print.ts';

export function addDeviceCommands(program: Command): void {
  const devices = addCommandGroup(program, 'devices', 'manage devices');
  addCommand(devices, {
    usage: 'add <device>',
    description: 'register a device and print its API key, which is not shown again',
    examples: [
      'devices add dev-101 --new-key dev-101.pem --lat 19.43 --lon -99.13',
      'devices add dev-102 --public-key public.pem --site tower --tag roof',
    ],
  })
    .option('--new-key <file>', 'generate a key pair and write the private key to this PEM file (0600)')
    .option('--public-key <file>', 'PEM file with the P-256 public key of the device')
    .option('--key-id <id>', 'key id', '1')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--mobile', 'the device moves, and reports its position', false)
    .option('--name <name>', 'display name')
    .option('--site <site>', 'site of the device')
    .option('--owner <owner>', 'owner of the device')
    .option('--status <status>', 'highest status of alerts for this device: Actual, Exercise or Test')
    .option('--tag <tag...>', 'tags that rules can select')
    .action(async (device: string, options: Parameters<typeof addDevice>[1]) =>
      (await import('./add-device.ts')).addDevice(device, options),
    );
  addCommand(devices, {
    usage: 'list',
    description: 'list devices',
    examples: ['devices list', 'devices list --zone harbour --limit 1000 --json'],
  })
    .option('--zone <zone>', 'only devices in this site or zone')
    .option('--tag <tag>', 'only devices with this tag')
    .option('--disabled', 'only disabled devices')
    .option('--retired', 'only retired devices')
    .option('--firmware', 'show the board, firmware and problems that each device reports')
    .option('--limit <number>', 'maximum number of results', '100')
    .option('--after <device>', 'only devices after this one; pass the last one of the previous list')
    .action(async (options: Parameters<typeof listDevices>[0]) =>
      (await import('./list-devices.ts')).listDevices(options),
    );
  addCommand(devices, {
    usage: 'import <file>',
    description: 'register the devices in a CSV file (all or nothing) and print their enrolment tokens',
    examples: ['devices import devices.csv --dry-run', 'devices import devices.csv > tokens.csv'],
  })
    .option('--dry-run', 'show what would be added and changed, and store nothing')
    .action(async (file: string, options: OutputOptions) =>
      (await import('./device-files.ts')).importDeviceFile(file, options),
    );
  addCommand(devices, {
    usage: 'export',
    description: 'print all devices as CSV that can be imported again; with --json, one object per line',
    examples: ['devices export > devices.csv'],
  })
    .option('--bom', 'start with a byte order mark, which Excel needs for accented letters')
    .action(async (options: OutputOptions) => (await import('./device-files.ts')).exportDeviceFile(options));
  addCommand(devices, {
    usage: 'show <device>',
    description:
      'show a device: position, keys, last readings, clock, sensor health, skipped readings and rejected messages',
    examples: ['devices show dev-101'],
  }).action(async (device: string, options: OutputOptions) =>
    (await import('./show-device.ts')).showDevice(device, options),
  );
  addBulkCommand(devices, {
    usage: 'disable [device...]',
    description: 'disable devices, so that their messages are rejected',
    examples: ['devices disable dev-101', 'devices disable --tag roof'],
  }).action(async (ids: string[], options: DeviceStateOptions) =>
    (await import('./set-device-state.ts')).disableDevices(ids, options),
  );
  addBulkCommand(devices, {
    usage: 'enable [device...]',
    description: 'enable disabled devices',
    examples: ['devices enable dev-101'],
  })
    .option('--retired', 'also restore retired devices')
    .action(async (ids: string[], options: DeviceStateOptions) =>
      (await import('./set-device-state.ts')).enableDevices(ids, options),
    );
  addBulkCommand(devices, {
    usage: 'retire [device...]',
    description:
      'take devices out of service; their history and ids are kept, and "devices enable --retired" restores them',
    examples: ['devices retire dev-101 dev-102', 'devices retire --prefix openeew-'],
  })
    .option('--yes', 'do not ask before retiring by --tag or --prefix')
    .action(async (ids: string[], options: DeviceStateOptions) =>
      (await import('./set-device-state.ts')).retireDevices(ids, options),
    );
  addCommand(devices, {
    usage: 'erase <device>',
    description: 'delete a device with its readings and alerts, for good, so that its id is free again',
    examples: ['devices erase test-board --reason "Bench test, never installed"'],
  })
    .requiredOption('--reason <text>', 'why; reports and the audit log show it')
    .option('--yes', 'do not ask')
    .action(async (device: string, options: EraseOptions) =>
      (await import('./erase-device.ts')).runEraseDevice(device, options),
    );
  addBulkCommand(devices, {
    usage: 'maintenance [device...]',
    description: 'put devices in maintenance: their readings are stored, but raise no alerts until it ends',
    examples: ['devices maintenance dev-101 --for 2h --note Defrosting', 'devices maintenance dev-101 --end'],
  })
    .option('--zone <zone>', 'instead of ids: all devices in the site or zone with this id')
    .option('--for <duration>', 'how long from now, such as 30m, 2h or 7d; at most 30d')
    .option('--note <text>', 'the reason')
    .option('--end', 'end the maintenance now')
    .action(async (ids: string[], options: MaintenanceOptions) =>
      (await import('./maintain-devices.ts')).setMaintenance(ids, options),
    );
  addCommand(devices, {
    usage: 'replace <device>',
    description:
      'replace the hardware of a device by a waiting sensor, or revoke its keys and print an enrolment token',
    examples: [
      'devices replace dev-101',
      'devices replace fridge --sensor esp32-9c04 --field temp=temperature:degF --without battery',
    ],
  })
    .option('--sensor <id>', "the new sensor, which a gateway hears; the old one's id if it reports under that")
    .option('--gateway <id>', 'its gateway, if several hear it')
    .option('--model <model>', 'model of a Raspberry Shake, such as RS4D')
    .option(
      '--field <field=metric[:unit]>',
      'override the proposed field or unit of a value; repeat it for each',
      collectRepeatedOption,
    )
    .option(
      '--without <metric>',
      'a value that the new sensor does not continue; repeat it for each',
      collectRepeatedOption,
    )
    .option('--ttl <duration>', 'how long the token is valid; at most 30d', '7d')
    .action(async (device: string, options: ReplaceOptions) =>
      (await import('./replace-device.ts')).replaceDevice(device, options),
    );
  addCommand(devices, {
    usage: 'describe <device>',
    aliases: ['edit'],
    description: 'change the name, position, site, owner, status, tags or reporting interval of a device',
    examples: [
      'devices describe dev-101 --status Test --tag roof north',
      'devices describe dev-101 --name "Tűztorony, 3. emelet"',
    ],
  })
    .option('--name <name>', 'display name; "" removes it')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--no-position', 'remove the position')
    .option('--site <site>', 'site of the device; "" removes it')
    .option('--owner <owner>', 'owner of the device; "" removes it')
    .option('--status <status>', 'highest status of alerts for this device: Actual, Exercise or Test')
    .option('--tag <tag...>', 'tags that rules can select; replaces all tags')
    .option('--no-tags', 'remove all tags')
    .option('--report-interval <duration>', 'how often it reports, such as 30s, 15m or 1d; "auto" learns it')
    .action(async (device: string, options: Parameters<typeof runUpdateDevice>[1]) =>
      (await import('./run-update-device.ts')).runUpdateDevice(device, options),
    );
  addCommand(devices, {
    usage: 'correct-unit <device> <metric> <unit>',
    description: 'correct the unit of a metric whose first reading had a wrong or missing unit; "none" for no unit',
    examples: ['devices correct-unit dev-101 temperature Cel'],
  }).action(async (device: string, metric: string, unit: string, options: OutputOptions) =>
    (await import('./correct-unit.ts')).correctUnit(device, metric, unit, options),
  );
  addCommand(devices, {
    usage: 'calibrate <device> <metric>',
    description: 'record a calibration; its offset applies from about a minute later, never to earlier readings',
    examples: [
      'devices calibrate fridge-1 temperature --reference 4.7 --calibrated-on 2026-11-02 --certificate C-1042 --due-on 2027-11-02',
    ],
  })
    .option('--reference <number>', 'what the reference showed')
    .option('--reading <number>', 'the raw value at that time; default: the latest')
    .option('--offset <number>', 'instead of --reference: added to each raw value')
    .option('--unit <unit>', 'of these numbers, such as degF; default: the stored unit')
    .requiredOption('--calibrated-on <date>', 'date of the calibration')
    .requiredOption('--certificate <reference>', 'reference of the certificate')
    .requiredOption('--due-on <date>', 'date by which the next calibration is due')
    .action(async (device: string, metric: string, options: CalibrateOptions) =>
      (await import('./calibrate-device.ts')).calibrateDevice(device, metric, options),
    );
  addCommand(devices, {
    usage: 'calibrations <device>',
    description: 'list the calibrations of a device, oldest first',
    examples: ['devices calibrations fridge-1'],
  }).action(async (device: string, options: OutputOptions) =>
    (await import('./calibrate-device.ts')).printCalibrations(device, options),
  );
  addCommand(devices, {
    usage: 'clocks',
    description: 'list the devices with the largest clock offsets, in milliseconds behind the platform',
    examples: ['devices clocks --count 5'],
  })
    .option('--count <number>', 'maximum number of results', '20')
    .action(async (options: Parameters<typeof printClockOffsets>[0]) =>
      (await import('./print-clock-offsets.ts')).printClockOffsets(options),
    );
}

function addBulkCommand(...args: Parameters<typeof addCommand>): Command {
  return addCommand(...args)
    .option('--tag <tag>', 'instead of ids: all devices with this tag')
    .option('--prefix <text>', 'instead of ids: all devices whose id starts with this');
}
