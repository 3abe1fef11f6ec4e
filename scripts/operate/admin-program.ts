import type { Command } from 'commander';
import { acknowledgeAlert, cancelAlert, printAlerts } from '../../cli/alerting/alerts/operate-alerts.ts';
import { revokeApiKey, rotateApiKey } from '../../cli/fleet/api-keys/change-api-keys.ts';
import { blockNetwork, printBlocked, unblockNetwork } from '../../cli/security/blocks/block-network.ts';
import { writeBrokerLogins } from '../../cli/fleet/broker-logins/write-broker-logins.ts';
import { addDevice } from '../../cli/fleet/devices/add-device.ts';
import { describeDevice } from '../../cli/fleet/devices/describe-device.ts';
import { printClocks } from '../../cli/fleet/devices/print-clocks.ts';
import { disableDevices, enableDevices, type SwitchOptions } from '../../cli/fleet/devices/switch-device.ts';
import { printEnrolmentToken } from '../../cli/fleet/enrolment/create-enrolment-token.ts';
import { registerFleet } from '../../cli/fleet/manifests/register-fleet.ts';
import { revokeKey } from '../../cli/fleet/keys/change-keys.ts';
import { applyRules } from '../../cli/alerting/rules/apply-rules.ts';
import { muteRule, unmuteRule } from '../../cli/alerting/rules/mute-rule.ts';
import { createOlderProgram } from './older-program.ts';

/** `npm run admin`: the names that the commands of `telltale` had before there was one. */
export function createAdminProgram(): Command {
  const program = createOlderProgram(
    'admin',
    'Writes the registry of the platform that runs here, or of the one at DATABASE_URL and REDIS_URL.',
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
    .description('refuse everything that a device sends')
    .action((id: string, options: SwitchOptions) => disableDevices([id], options));
  device
    .command('enable')
    .argument('<device>')
    .description('accept a device again')
    .action((id: string, options: SwitchOptions) => enableDevices([id], options));

  program
    .command('describe')
    .argument('<device>')
    .option('--status <status>', 'highest status of alerts about it: Actual, Exercise or Test')
    .option('--tag <tag...>', 'tags that rules can select; replaces all tags')
    .option('--no-tags', 'remove all tags')
    .description('change the name, status or tags of a device')
    .action(describeDevice);

  program
    .command('devices')
    .description('what is known of all devices')
    .command('clocks')
    .option('--count <number>', 'how many', '20')
    .description('print the devices whose clocks are furthest off, in milliseconds behind ours')
    .action(printClocks);

  program
    .command('enrolment-token')
    .description('tokens that let devices in')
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

  const apiKey = program.command('api-key').description('API keys of devices');
  apiKey
    .command('rotate')
    .argument('<device>')
    .option('--overlap <duration>', 'how long the old API key stays good', '1h')
    .description('print a new API key for a device; it is not shown again')
    .action(rotateApiKey);
  apiKey
    .command('revoke')
    .argument('<id>', 'the part between the underscores')
    .description('refuse an API key for good')
    .action(revokeApiKey);

  program
    .command('key')
    .description('keys of devices')
    .command('revoke')
    .argument('<device>')
    .argument('<key id>')
    .description('revoke a key of a device for good')
    .action(revokeKey);

  program
    .command('block')
    .argument('<network>', 'address or network, such as 192.0.2.7, 10.0.0.0/8 or 2001:db8::/64')
    .option('--for <duration>', 'how long, such as 30m, 1h or 7d (default: until you unblock it)')
    .option('--reason <text>', 'the reason, shown in lists')
    .option('--force', 'block even a network wider than /8, or /16 for IPv6', false)
    .description('refuse all that comes from a network')
    .action(blockNetwork);
  program
    .command('unblock')
    .argument('<network>', 'as it was blocked, or one in which ingest has blocked addresses or devices')
    .description('unblock a network, and everything in it that ingest has blocked for failures')
    .action(unblockNetwork);
  program
    .command('blocked')
    .option('--json', 'as JSON', false)
    .description('list what operators have blocked, and what ingest has blocked for failures')
    .action(printBlocked);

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
    .description('mute a rule; what is still going on afterwards is then reported')
    .action(muteRule);
  program.command('unmute').argument('<rule>').description('end all mutes of a rule').action(unmuteRule);

  program.command('alerts').option('--json', 'as JSON', false).description('list active alerts').action(printAlerts);
  const alert = program.command('alert').description('what operators do about an active alert');
  alert
    .command('acknowledge')
    .argument('<alert id>')
    .requiredOption('--by <name>', 'who is looking after it')
    .option('--note <text>', 'a note that everybody can read')
    .description('acknowledge an alert: subscribers see who is looking after it')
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
    .option('--pid-file <file>', 'PID file of Mosquitto, which is then told to reload')
    .description('write the logins and the topic ACL of the MQTT broker')
    .action(writeBrokerLogins);
  return program;
}
