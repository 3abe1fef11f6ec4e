import { mkdir, readdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { canConnect } from './can-connect.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { DATABASE_MEMORY_OPTIONS, SMALL_DATABASE_MEMORY_OPTIONS } from '../process/small-memory.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import { withoutTelltaleSettings } from '../settings/environment.ts';

/** Startup needs about 3 s of CPU time; the deadline allows for a heavily loaded machine. */
const READY_DEADLINE_MS = 120_000;
/** Crash recovery replays a 16 MB segment in about 0.25 s, and a database that was never checkpointed has thousands. */
const RECOVERY_MS_PER_SEGMENT = 2000;

export interface PgliteOptions {
  readonly port: number;
  readonly folder: string;
  readonly logPath: string;
  /** Trades the speed of queries for memory. The stored data is the same. */
  readonly isSmall?: boolean;
}

export async function startPglite(
  options: PgliteOptions,
  guard?: OrphanProcessGuard,
): Promise<{ process: RunningProcess; url: string }> {
  await mkdir(dirname(options.folder), { recursive: true, mode: 0o700 });
  const segments = await readdir(join(options.folder, 'pg_wal')).catch(() => []);
  const { isSmall = false } = options;
  const memory = isSmall ? SMALL_DATABASE_MEMORY_OPTIONS : DATABASE_MEMORY_OPTIONS;
  const running = await startProcess(
    {
      name: 'pglite',
      command: process.execPath,
      args: [
        ...memory.nodeOptions,
        compiledProgramPath('runtime/database/pglite-server.js'),
        options.folder,
        String(options.port),
        ...(isSmall ? ['--small'] : []),
      ],
      env: { ...memory.env, ...withoutTelltaleSettings(process.env) },
      logPath: options.logPath,
    },
    guard,
  );
  const url = `postgres://postgres@127.0.0.1:${options.port}/postgres`;
  await waitUntilReady(running, () => canConnect(url), READY_DEADLINE_MS + segments.length * RECOVERY_MS_PER_SEGMENT);
  return { process: running, url };
}
