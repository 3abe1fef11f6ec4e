import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** Runs a setup step and returns its exit code. Its output is shown, on standard error, only if it fails. */
export async function runCommand(command, args, options = {}) {
  // A file rather than a pipe: a daemon started by a package script would hold a pipe open indefinitely.
  const folder = mkdtempSync(join(tmpdir(), 'telltale-setup-'));
  const path = join(folder, 'output.log');
  const log = openSync(path, 'a');
  try {
    const [code] = await once(spawn(command, args, { stdio: ['ignore', log, log], ...options }), 'exit');
    if (code !== 0) process.stderr.write(readFileSync(path));
    return code ?? 128;
  } finally {
    closeSync(log);
    rmSync(folder, { recursive: true, force: true });
  }
}
