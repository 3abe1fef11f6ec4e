import { Option, type Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { listLimits, setLimit, unsetLimit } from './limits.ts';

const withTarget = (command: Command): Command =>
  command
    .option('--site <id>', 'for this site; without --site and --device, for all devices')
    .option('--device <id>', 'for this device');

export function addLimitCommands(program: Command): void {
  const limits = addCommandGroup(program, 'limits', 'set limits on any value, for all devices, a site or one device');
  withTarget(
    addCommand(limits, {
      usage: 'set [metric]',
      description: 'alert when a value is too high or too low, on or off, or stale; the nearest limit applies',
      examples: [
        'limits set humidity --above 70',
        'limits set temperature --site cold-room --below 2 --above 8 --for 10m',
        'limits set water --above 500 --unit l --per day',
        'limits set leak --state on',
        'limits set humidity --device greenhouse-1 --exempt',
        'limits set --offline',
      ],
    }),
  )
    .option('--above <number>', 'alert above this value')
    .option('--below <number>', 'alert below this value')
    .addOption(
      new Option(
        '--per <period>',
        'for a counter: --above limits its consumption in any hour or 24 hours; none limits the reading',
      ).choices(['hour', 'day', 'none']),
    )
    .addOption(new Option('--state <state>', 'alert while an on/off value is in this state').choices(['on', 'off']))
    .option('--offline', 'in place of a metric: alert when a device goes offline, or a watched value stops')
    .option('--exempt', 'replace the limit further up, and watch nothing')
    .option('--unit <unit>', 'such as Cel, degF, % or ppm; by default the one in which the value is shown')
    .option(
      '--margin <number>',
      'how far the value must come back for the alert to end; "default" restores the default',
    )
    .option(
      '--for <duration>',
      'the delay, such as 30s or 10m; by default that of the replaced limit, or none (offline: 5m)',
    )
    .option(
      '--severity <severity>',
      'Minor, Moderate, Severe or Extreme; by default that of the replaced limit, or Severe',
    )
    .option('--headline <text>', 'the title of its alerts')
    .option(
      '--instruction <text>',
      'what to do, for its messages; "" removes it. Leave out secrets, such as door codes',
    )
    .option('--override-rules', 'with --device: also replace the ordinary rules that contradict the limit')
    .action(async (metric: string | undefined, options: Parameters<typeof setLimit>[1]) =>
      (await import('./limits.ts')).setLimit(metric, options),
    );
  withTarget(
    addCommand(limits, {
      usage: 'unset [metric]',
      description: 'remove a limit or an exemption, so that the one further up applies again',
      examples: ['limits unset humidity --device greenhouse-1', 'limits unset --offline'],
    }),
  )
    .option('--offline', 'in place of a metric: the alert for offline devices and stale values')
    .action(async (metric: string | undefined, options: Parameters<typeof unsetLimit>[1]) =>
      (await import('./limits.ts')).unsetLimit(metric, options),
    );
  addCommand(limits, {
    usage: 'list',
    description: 'list all limits, or those that apply to a site or a device',
    examples: ['limits list', 'limits list --device greenhouse-1'],
  })
    .option('--site <id>', 'only those that apply to this site')
    .option('--device <id>', 'only those that apply to this device')
    .action(async (options: Parameters<typeof listLimits>[0]) => (await import('./limits.ts')).listLimits(options));
}
