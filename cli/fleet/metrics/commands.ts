import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import { addDeleteMetricCommand } from '../voids/commands.ts';
import type { SetMetricOptions } from './set-metric.ts';

export function addMetricCommands(program: Command): void {
  const metrics = addCommandGroup(program, 'metrics', 'correct the metrics of a device');
  addCommand(metrics, {
    usage: 'set <device> <metric>',
    description: 'label, hide or merge a metric; its name in rules and in the API stays',
    examples: ['metrics set fridge-1 t2 --label "Top shelf"', 'metrics set fridge-1 humidty --merge-into humidity'],
  })
    .option('--label <text>', 'what people see instead of its name; "" removes the label')
    .option('--unit <unit>', 'the unit in which people read it, such as degF or l/min; "" removes the choice')
    .option('--hide', 'fold it away in the console, and leave it off the wall')
    .option('--show', 'undo --hide')
    .option('--merge-into <metric>', 'show its readings up to now in the charts of this metric; "" undoes that')
    .action(async (device: string, metric: string, options: SetMetricOptions) =>
      (await import('./set-metric.ts')).setMetric(device, metric, options),
    );
  addDeleteMetricCommand(metrics);
}
