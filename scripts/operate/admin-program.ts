import type { Command } from 'commander';
import { acknowledgeAlert, cancelAlert, printAlerts } from '../../cli/alerting/alerts/operate-alerts.ts';
import { revokeApiKey, rotateApiKey } from '../../cli/fleet/api-keys/change-api-keys.ts';
import { blockNetwork, printIngestBlocks, unblockNetwork } from '../../cli/security/blocks/block-network.ts';
import { writeBrokerLogins } from '../../cli/fleet/broker-logins/write-broker-logins.ts';
import { addDevice } from '../../cli/fleet/devices/add-device.ts';
import { runUpdateDevice } from '../../cli/fleet/devices/run-update-device.ts';
import { printClockOffsets } from '../../cli/fleet/devices/print-clock-offsets.ts';
import { disableDevices, enableDevices, type DeviceStateOptions } from '../../cli/fleet/devices/set-device-state.ts';
import { printEnrolmentToken } from '../../cli/fleet/enrolment/create-enrolment-token.ts';
import { registerFleet } from '../../cli/fleet/manifests/register-fleet.ts';
import { revokeKey } from '../../cli/fleet/keys/change-keys.ts';
import { applyRules, muteRule, unmuteRule } from '../../cli/alerting/rules/change-rules.ts';
import { createLegacyProgram } from './legacy-program.ts';

/** `npm run admin`: legacy names for `telltale` commands, retained for compatibility. */
export function createAdminProgram(): Command {
  const program = createLegacyProgram(
    'admin',
    'Manages the registry of the locally running platform, or of the one at DATABASE_URL and REDIS_URL.',
  );

  program
    .command('fleet')
    .argument('<manifest>', 'JSON file with the devices, as "firmware-sim manifest" writes it')
    .description('register a fleet of devices')
    .action(registerFleet);

  const device = program
    .command('device')
    .argument('<id>', 'device id')
    .option('--public-key <file>', 'PEM file with the P-256 public key; required')
    .option('--key-id <id>', 'key id', '1')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--mobile', 'the device moves, and reports its position', false)
    .option('--status <status>', 'highest status of alerts about it: Actual, Exercise or Test')
    .option('--tag <tag...>', 'tags that rules can select')
    .description('register one device and print its new API key, which is shown only here')
    .action(addDevice);

  device
    .command('disable')
    .argument('<device>')
    .description('reject all messages from a device')
    .action((id: string, options: DeviceStateOptions) => disableDevices([id], options));
  device
    .command('enable')
    .argument('<device>')
    .description('re-enable a disabled device')
    .action((id: string, options: DeviceStateOptions) => enableDevices([id], options));

  program
    .command('describe')
    .argument('<device>')
    .option('--status <status>', 'highest status of alerts about it: Actual, Exercise or Test')
    .option('--tag <tag...>', 'tags that rules can select; replaces all tags')
    .option('--no-tags', 'remove all tags')
    .description('change the name, status or tags of a device')
    .action(runUpdateDevice);

  program
    .command('devices')
    .description('inspect devices')
    .command('clocks')
    .option('--count <number>', 'number of devices to list', '20')
    .description('list the devices with the largest clock offsets, in milliseconds behind the server')
    .action(printClockOffsets);

  program
    .command('enrolment-token')
    .description('manage enrolment tokens')
    .command('create')
    .option('--device <id>', 'accept only a device with this id')
    .option('--class <class>', 'fixed or mobile', 'fixed')
    .option('--site <site>', 'site of the device')
    .option('--owner <owner>', 'owner of the device')
    .option('--lat <degrees>', 'latitude')
    .option('--lon <degrees>', 'longitude')
    .option('--ttl <duration>', 'how long it is valid, such as 30m, 1h or 7d', '1h')
    .description('print a token with which one device can enrol itself; it is not shown again')
    .action(printEnrolmentToken);

  const apiKey = program.command('api-key').description('manage device API keys');
  apiKey
    .command('rotate')
    .argument('<device>')
    .option('--overlap <duration>', 'how long the old API key stays valid', '1h')
    .description('print a new API key for a device; it is not shown again')
    .action(rotateApiKey);
  apiKey
    .command('revoke')
    .argument('<id>', 'the part between the underscores')
    .description('permanently revoke an API key')
    .action(revokeApiKey);

  program
    .command('key')
    .description('manage device signing keys')
    .command('revoke')
    .argument('<device>')
    .argument('<key id>')
    .description('permanently revoke a signing key')
    .action(revokeKey);

  program
    .command('block')
    .argument('<network>', 'address or network, such as 192.0.2.7, 10.0.0.0/8 or 2001:db8::/64')
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d (default: until you unblock it)')
    .option('--reason <text>', 'the reason, shown in lists')
    .option('--force', 'block even a network wider than /8, or /16 for IPv6', false)
    .description('reject all traffic from a network')
    .action(blockNetwork);
  program
    .command('unblock')
    .argument('<network>', 'a blocked network, or one that contains automatically blocked addresses or devices')
    .description('unblock a network and lift the automatic blocks within it')
    .action(unblockNetwork);
  program
    .command('blocked')
    .option('--json', 'print JSON', false)
    .description('list manual and automatic blocks')
    .action(printIngestBlocks);

  program
    .command('rules')
    .argument('<file>', 'JSON file with a list of rules')
    .description('apply rules: each becomes the next version of its id')
    .action(applyRules);

  program
    .command('mute')
    .argument('<rule>')
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d; required')
    .option('--device <id...>', 'only for these devices')
    .description('mute a rule; conditions that still hold when the mute ends are alerted then')
    .action(muteRule);
  program.command('unmute').argument('<rule>').description('end all mutes of a rule').action(unmuteRule);

  program.command('alerts').option('--json', 'print JSON', false).description('list active alerts').action(printAlerts);
  const alert = program.command('alert').description('act on an active alert');
  alert
    .command('acknowledge')
    .argument('<alert id>')
    .requiredOption('--by <name>', 'name of the responder')
    .option('--note <text>', 'a note that everybody can read')
    .description('acknowledge an alert: subscribers see the responder')
    .action(acknowledgeAlert);
  alert
    .command('cancel')
    .argument('<alert id>')
    .requiredOption('--by <name>', 'who cancels it')
    .option('--note <text>', 'the reason, which everybody can read')
    .description('cancel a false alert; it can be raised again only after its cause has ended and come back')
    .action(cancelAlert);

  program
    .command('broker-logins')
    .argument('<folder>', 'folder where Mosquitto reads its files "passwords" and "acl"')
    .requiredOption('--ingest-password-file <file>', 'file with the password of ingest, which logs in as _ingest')
    .option('--pid-file <file>', 'PID file of Mosquitto, to signal a reload')
    .description('write the logins and the topic ACL of the MQTT broker')
    .action(writeBrokerLogins);
  return program;
}
