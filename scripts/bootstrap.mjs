import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from './bootstrap/build.mjs';
import { COMMANDS } from './bootstrap/commands.mjs';
import { BootstrapFailure } from './bootstrap/failure.mjs';
import { installModules } from './bootstrap/install-modules.mjs';
import { explainUnsupportedNode } from './bootstrap/node-version.mjs';
import { runScript, runSupervisor } from './bootstrap/run-script.mjs';
import { programIn } from './bootstrap/sources.mjs';
import { requireSystemPackages } from './bootstrap/system-packages.mjs';

async function runCommandLine([name, ...args]) {
  const command = COMMANDS[name];
  if (command === undefined) throw new BootstrapFailure(`Unknown command. One of: ${Object.keys(COMMANDS).join(', ')}`);
  const unsupported = explainUnsupportedNode(process.versions.node);
  if (unsupported !== undefined) throw new BootstrapFailure(unsupported);
  const root = fileURLToPath(new URL('..', import.meta.url));
  process.chdir(root);
  await requireSystemPackages(command.packages);
  await installModules(root);
  if (command.built) await build(root, { modulesOnly: command.modulesOnly });
  if (command.script === undefined) return 0;
  const script = command.built ? [programIn(join(root, 'dist'), command.script)] : ['--import', 'tsx', command.script];
  if (!existsSync(script.at(-1))) throw new BootstrapFailure(`${script.at(-1)} is missing.`);
  if (name === 'start') return runSupervisor(join(root, 'dist'), args);
  return runScript(['--enable-source-maps', ...script, ...args], { cwd: root });
}

try {
  process.exitCode = await runCommandLine(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof BootstrapFailure)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
