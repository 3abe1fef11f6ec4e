import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from '../bootstrap/build.mjs';
import { BootstrapFailure } from '../bootstrap/failure.mjs';
import { installModules } from '../bootstrap/install-modules.mjs';
import { buildClient } from './build-client.mjs';

/**
 * npm runs this before it packs, for an installation from a Git repository too, and whenever packages are installed in a clone: there
 * each command builds by itself what it needs.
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
