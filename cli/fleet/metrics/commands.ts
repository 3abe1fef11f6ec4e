import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import { addDeleteMetricCommand } from '../voids/commands.ts';
import type { SetMetricOptions } from './set-metric.ts';

export function addMetricCommands(program: Command): void {
  const metrics = addCommandGroup(program, 'metrics', 'correct the metrics of a device');
  addCommand(metrics, {
    usage: 'set <device> <metric>',
    description: 'label, hide or merge a metric, or mark it as a counter; its name in rules and in the API stays',
    examples: ['metrics set fridge-1 t2 --label "Top shelf"', 'metrics set fridge-1 humidty --merge-into humidity'],
  })
    .option('--label <text>', 'what people see instead of its name; "" removes the label')
    .option('--unit <unit>', 'the unit in which people read it, such as degF or l/min; "" removes the choice')
    .option('--hide', 'fold it away in the console, and leave it off the wall')
    .option('--show', 'undo --hide')
    .option('--counter', "it is a meter's running total: show its consumption")
    .option('--no-counter', 'it is none, whatever its name and unit suggest')
    .option('--merge-into <metric>', 'show its readings up to now in the charts of this metric; "" undoes that')
    .action(async (device: string, metric: string, options: SetMetricOptions) =>
      (await import('./set-metric.ts')).setMetric(device, metric, options),
    );
  addCommand(metrics, {
    usage: 'new-meter <device> <metric>',
    description: 'record a new meter, so that the step from the old one is no consumption',
    examples: ['metrics new-meter meter-1 water --at 3h'],
  })
    .option(
      '--at <time>',
      'when it was changed, to within an hour: a time with its offset, or how long ago. Leave it out if the new meter has not reported yet',
    )
    .option('--undo', 'withdraw the new meter that was recorded at exactly --at')
    .action(async (device: string, metric: string, options: { at?: string; undo?: true }) => {
      const { recordNewMeter, undoNewMeter } = await import('./record-new-meter.ts');
      await (options.undo ? undoNewMeter : recordNewMeter)(device, metric, options);
    });
  addDeleteMetricCommand(metrics);
}
