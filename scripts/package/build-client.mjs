import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { BootstrapFailure } from '../bootstrap/failure.mjs';
import { installModules } from '../bootstrap/install-modules.mjs';
import { runCommand } from '../bootstrap/run-command.mjs';

/** Compiles @telltale/client with the root project's TypeScript. */
export async function buildClient(root) {
  const args = [join(root, 'node_modules', 'typescript-7', 'bin', 'tsc'), '-p', join(root, 'clients', 'js')];
  if ((await runCommand(process.execPath, args)) !== 0) throw new BootstrapFailure('The client cannot be compiled.');
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  await installModules(root);
  await buildClient(root);
}
