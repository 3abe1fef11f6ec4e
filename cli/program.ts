import { Command } from 'commander';
import { VERSION } from '../platform/version.ts';
import { addTrackRecordCommand } from './alerting/track-record/commands.ts';
import { addAccountCommands } from './identity/accounts/commands.ts';
import { addAlertCommands, addOutageCommands } from './alerting/alerts/commands.ts';
import { addApiKeyCommands } from './fleet/api-keys/commands.ts';
import { addAuditCommands } from './security/audit/commands.ts';
import { addBacktestCommands } from './alerting/backtest/commands.ts';
import { addBackupCommands } from './system/backup/commands.ts';
import type { StoreOpener } from './system/backup/stores.ts';
import { addBlockCommands } from './security/blocks/commands.ts';
import { addBrokerLoginCommands } from './fleet/broker-logins/commands.ts';
import { addCompletionCommands } from './completion/commands.ts';
import { addDeadLetterCommands } from './system/dead-letters/commands.ts';
import { addPublicPageCommands } from './notifications/public-page-commands.ts';
import { addDemoCommands } from './system/demo/commands.ts';
import { addDeviceCommands } from './fleet/devices/commands.ts';
import { addDoctorCommands } from './system/doctor/commands.ts';
import { addEnrolmentCommands } from './fleet/enrolment/commands.ts';
import { addFleetCommands } from './fleet/manifests/commands.ts';
import { addGatewayCommands } from './gateway/commands.ts';
import { addKeyCommands } from './fleet/keys/commands.ts';
import { addInvitationCommands } from './identity/invitations/commands.ts';
import { addApiTokenCommands } from './identity/api-tokens/commands.ts';
import { addMigrationCommands } from './system/migrations/commands.ts';
import { addMoveCommand } from './system/move/commands.ts';
import { addNotificationCommands } from './notifications/commands.ts';
import { addReadingCommands } from './fleet/readings/commands.ts';
import { addArchiveCommands } from './system/archive/commands.ts';
import { addChunkCommands } from './system/chunks/commands.ts';
import { addRetentionCommands } from './system/retention/commands.ts';
import { addLimitCommands } from './alerting/limits/commands.ts';
import { addRuleCommands } from './alerting/rules/commands.ts';
import { addFirmwareCommands, addRolloutCommands } from './fleet/rollouts/commands.ts';
import { addSecretCommands } from './security/secrets/commands.ts';
import { addSendCommands } from './fleet/send/commands.ts';
import { currentCommandIo } from './terminal.ts';
import { addStartCommand } from './system/start/commands.ts';
import { addAlertTokenCommands } from './identity/tokens/commands.ts';
import { addGatewayAdminCommands } from './fleet/gateways/commands.ts';
import { addDataCentreCommands } from './alerting/data-centres/commands.ts';
import { addPlaceCommands } from './alerting/places/commands.ts';
import { addMetricCommands } from './fleet/metrics/commands.ts';
import { addSiteCommands } from './fleet/sites/commands.ts';
import { addVoidCommands } from './fleet/voids/commands.ts';
import { addZoneCommands } from './fleet/zones/commands.ts';

const AFTER_HELP = `
Connects to the platform running in this folder, or to the one at DATABASE_URL and REDIS_URL. In the second case
"send" also needs TELLTALE_INGEST_URL or --url, and "alerts tail" needs TELLTALE_ALERTS_URL or --url.
Exit codes: 0 success, 1 rejected or failed, 2 usage error. See docs/commands.md for the full reference.
`;

/** Builds the command tree. Actions import their implementation lazily, so help and completion start quickly. */
export function createProgram(openBackupStores?: StoreOpener): Command {
  const program = new Command('telltale')
    .description('Manages a Telltale platform: devices, keys, rules, alerts and people.')
    .addHelpText('after', AFTER_HELP)
    .exitOverride()
    .configureOutput({
      writeOut: (text) => currentCommandIo().stdout.write(text),
      writeErr: (text) => currentCommandIo().stderr.write(text),
      outputError: (text, write) => write(`telltale: ${text.replace(/^error: /, '')}`),
    });
  addStartCommand(program);
  addDemoCommands(program);
  addPublicPageCommands(program);
  addDeviceCommands(program);
  addKeyCommands(program);
  addApiKeyCommands(program);
  addEnrolmentCommands(program);
  addFleetCommands(program);
  addFirmwareCommands(program);
  addRolloutCommands(program);
  addGatewayCommands(program);
  addZoneCommands(program);
  addSiteCommands(program);
  addPlaceCommands(program);
  addDataCentreCommands(program);
  addTrackRecordCommand(program);
  addGatewayAdminCommands(program);
  addLimitCommands(program);
  addRuleCommands(program);
  addAlertCommands(program);
  addOutageCommands(program);
  addNotificationCommands(program);
  addSendCommands(program);
  addReadingCommands(program);
  addMetricCommands(program);
  addVoidCommands(program);
  addBacktestCommands(program);
  addBlockCommands(program);
  addDeadLetterCommands(program);
  addAuditCommands(program);
  addRetentionCommands(program);
  addChunkCommands(program);
  addArchiveCommands(program);
  addAccountCommands(program);
  addInvitationCommands(program);
  addApiTokenCommands(program);
  addAlertTokenCommands(program);
  addBrokerLoginCommands(program);
  addSecretCommands(program);
  addMigrationCommands(program, openBackupStores);
  addMoveCommand(program);
  addBackupCommands(program, openBackupStores);
  addDoctorCommands(program);
  addCompletionCommands(program);
  // Set last, so that subcommands do not inherit it: `--version` is the program's only before the command's name.
  return program.version(VERSION, '--version', 'print the version').enablePositionalOptions();
}
