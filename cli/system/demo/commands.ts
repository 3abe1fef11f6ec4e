import type { Command } from 'commander';
import { addCommand, addCommandGroup } from '../../command.ts';
import type { OutputOptions } from '../../output/print.ts';
import type { RemoveDemoOptions } from './change-demo.ts';

export function addDemoCommands(program: Command): void {
  const demo = addCommandGroup(program, 'demo', 'install or remove the simulated demo fleet');
  addCommand(demo, {
    usage: 'remove',
    description:
      'delete the simulated devices with their rules, readings and alerts; shows a preview and asks for confirmation',
    examples: ['demo remove --dry-run', 'demo remove --yes'],
  })
    .option('--dry-run', 'only show what would be deleted', false)
    .option('--yes', 'do not ask for confirmation', false)
    .action(async (options: RemoveDemoOptions) => (await import('./change-demo.ts')).runRemoveDemo(options));
  addCommand(demo, {
    usage: 'install <manifest> <rules>',
    description:
      'register a simulated fleet as the demo, whose data expires; npm start and Docker Compose do this for you',
    examples: ['demo install manifest.json deploy/demo/rules.json'],
  }).action(async (manifest: string, rules: string, options: OutputOptions) =>
    (await import('./change-demo.ts')).runInstallDemo(manifest, rules, options),
  );
}
