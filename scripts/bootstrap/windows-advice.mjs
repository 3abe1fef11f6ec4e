import { BootstrapFailure } from './failure.mjs';

/** Throws on Windows, which has no Redis and cannot run the npm scripts. */
export function refuseWindows() {
  if (process.platform !== 'win32') return;
  throw new BootstrapFailure(
    'On Windows, Telltale runs in WSL. Run "wsl --install" in PowerShell as an administrator. ' +
      'Then install Node 26 or newer in the Linux terminal, and install and start Telltale there.',
  );
}
