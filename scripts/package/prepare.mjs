import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from '../bootstrap/build.mjs';
import { BootstrapFailure } from '../bootstrap/failure.mjs';
import { installModules } from '../bootstrap/install-modules.mjs';
import { buildClient } from './build-client.mjs';

/**
 * npm's `prepare` hook. Builds when packing or installing from Git, but not on `npm install` in a clone, where each
 * command builds on demand.
 */
const root = fileURLToPath(new URL('../..', import.meta.url));
const { npm_command: command, INIT_CWD: calledIn = root } = process.env;
const isInstalledHere = ['ci', 'install'].includes(command) && !relative(root, calledIn).startsWith('..');
if (!isInstalledHere) {
  try {
    await installModules(root);
    await build(root);
    await buildClient(root);
  } catch (error) {
    if (!(error instanceof BootstrapFailure)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  }
}
