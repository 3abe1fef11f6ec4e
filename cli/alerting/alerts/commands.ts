import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { printAlertHistory } from './alert-history.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { acknowledgeAlert } from './operate-alerts.ts';
import type { printOutages } from './outages.ts';
import type { tailAlerts } from './tail-alerts.ts';

export function addAlertCommands(program: Command): void {
  const alerts = addCommandGroup(program, 'alerts', 'list and manage alerts');
  addCommand(alerts, {
    usage: 'list',
    description: 'list active alerts',
    examples: ['alerts list', 'alerts list --json'],
  }).action(async (options: OutputOptions) => (await import('./operate-alerts.ts')).printAlerts(options));
  addCommand(alerts, {
    usage: 'history',
    description: 'list recent alerts, newest first; "past" marks those found in late readings',
    examples: ['alerts history', 'alerts history --device dev-101 --json'],
  })
    .option('--device <device>', 'only alerts about this device')
    .option('--rule <rule>', 'only alerts of this rule')
    .option('--limit <number>', 'maximum number of results', '50')
    .action(async (options: Parameters<typeof printAlertHistory>[0]) =>
      (await import('./alert-history.ts')).printAlertHistory(options),
    );
  addCommand(alerts, {
    usage: 'tail',
    description: 'stream alert transitions until Ctrl-C; with --json, one object per line',
    examples: ['alerts tail', 'alerts tail --zone harbour --min-severity Severe --json', 'alerts tail --count 1'],
  })
    .option(
      '--url <url>',
      'alert stream (default: TELLTALE_ALERTS_URL, then the local platform, then ws://127.0.0.1:8081/ws/alerts)',
    )
    .option('--token-file <file>', 'file with a token, if alerts are not public')
    .option('--zone <zone...>', 'only alerts in these sites or zones, and earthquakes that will shake the zones')
    .option('--min-severity <severity>', 'lowest severity to print: Extreme, Severe, Moderate, Minor or Unknown')
    .option('--min-intensity <mmi>', 'only earthquakes expected to reach this intensity, 3 to 10; other alerts pass')
    .option('--status <status...>', 'Actual, Exercise, Test (default: all)')
    .option('--count <number>', 'exit after this many transitions')
    .action(async (options: Parameters<typeof tailAlerts>[0]) =>
      (await import('./tail-alerts.ts')).tailAlerts(options),
    );
  addCommand(alerts, {
    usage: 'ack <alert-id>',
    aliases: ['acknowledge'],
    description: 'acknowledge an alert; subscribers see who acknowledged it',
    examples: ['alerts ack 3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9 --by ana --note "On my way."'],
  })
    .requiredOption('--by <name>', 'your name')
    .option('--note <text>', 'note, visible to all subscribers')
    .action(async (id: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./operate-alerts.ts')).acknowledgeAlert(id, options),
    );
  addCommand(alerts, {
    usage: 'cancel <alert-id>',
    description: 'cancel a false alert; it is raised again if its severity rises, or its condition ends and returns',
    examples: ['alerts cancel 3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9 --by ana --note "A door was slammed."'],
  })
    .requiredOption('--by <name>', 'your name')
    .option('--note <text>', 'reason, visible to all subscribers')
    .action(async (id: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./operate-alerts.ts')).cancelAlert(id, options),
    );
  addCommand(alerts, {
    usage: 'release <alert-id>',
    aliases: ['unacknowledge'],
    description: 'unacknowledge an alert',
    examples: ['alerts release 3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9 --by ana'],
  })
    .requiredOption('--by <name>', 'your name')
    .action(async (id: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./operate-alerts.ts')).releaseAlert(id, options),
    );
  addCommand(alerts, {
    usage: 'comment <alert-id> <text>',
    description: 'add an internal comment, which subscribers do not see',
    examples: ['alerts comment 3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9 "The road is closed." --by ana'],
  })
    .requiredOption('--by <name>', 'your name')
    .action(async (id: string, text: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./operate-alerts.ts')).commentAlert(id, text, options),
    );
  addCommand(alerts, {
    usage: 'explain <alert-id> <cause>',
    description: 'record the cause of an alert, also after it has ended; "" removes it',
    examples: ['alerts explain 3f1c9a52-7b1e-8d04-9c55-0a61f2c4e7b9 Lorry --by ana'],
  })
    .requiredOption('--by <name>', 'your name')
    .action(async (id: string, text: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./operate-alerts.ts')).recordAlertCause(id, text, options),
    );
}

export function addOutageCommands(program: Command): void {
  const outages = addCommandGroup(program, 'outages', 'list and acknowledge causes that take several devices offline');
  addCommand(outages, { usage: 'list', description: 'list outages, newest first', examples: ['outages list'] })
    .option('--limit <number>', 'maximum number of results', '50')
    .action(async (options: Parameters<typeof printOutages>[0]) =>
      (await import('./outages.ts')).printOutages(options),
    );
  addCommand(outages, {
    usage: 'ack <outage-id>',
    description: 'acknowledge an outage, which stops its reminders and escalation',
    examples: ['outages ack 3f1c9a52-7b1e-4d04-9c55-0a61f2c4e7b9 --by ana --note "Power cut."'],
  })
    .requiredOption('--by <name>', 'your name')
    .option('--note <text>', 'note, visible to everybody who sees these devices')
    .action(async (id: string, options: Parameters<typeof acknowledgeAlert>[1]) =>
      (await import('./outages.ts')).acknowledgeOutage(id, options),
    );
}
