import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createBenchDatabase } from '../../measure/bench/private-database.ts';
import { loadRunFile } from '../../platform/config/run-file.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { compiledProgram } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { choosePostgres } from '../../scripts/postgres/find-postgres.ts';
import { openTemporaryPostgres } from '../../scripts/postgres/private-cluster.ts';
import type { ProcessGuard } from '../../runtime/process/guard.ts';
import { runProcess, startProcess } from '../../runtime/process/running-process.ts';
import { findPlatformPorts } from '../../tests/support/platform-ports.ts';
import { registerNetwork } from './recorded-network.ts';

const STOP_DEADLINE_MS = 20_000;
const CONSOLE = /^Console {2}(http\S+)$/;

export interface ReplayedPlatform extends AsyncDisposable {
  readonly link: string;
}

/**
 * Runs `npm start` on private stores and replays a recording into it.
 * @param skipS seconds to skip at the start of the recording
 */
export async function replayOnPlatform(
  recording: string,
  skipS: number,
  folder: string,
  guard: ProcessGuard,
): Promise<ReplayedPlatform> {
  const resources = new ResourceStack(createLogger('screenshots', 'silent'));
  try {
    const cluster = await openTemporaryPostgres(choosePostgres(), guard);
    resources.defer('cluster', async () => await cluster[Symbol.asyncDispose]());
    const env = {
      ...withoutTelltaleSettings(process.env),
      ...(await findPlatformPorts()),
      TELLTALE_DEV_DIR: folder,
      TELLTALE_API_PUBLIC_PAGE: 'true',
      TELLTALE_NOTIFIER_STREAM_ONLY: 'true',
      DATABASE_URL: await createBenchDatabase(cluster, 'screenshots'),
    };
    const program = { command: process.execPath, env };
    const link = await new Promise<string>((resolve, reject) => {
      const onLine = (line: string): void => {
        const [, address] = CONSOLE.exec(line) ?? [];
        if (address !== undefined) resolve(address);
      };
      const args = [compiledProgram('scripts/start.js'), '--no-sim'];
      startProcess({ ...program, name: 'start', args, onLine }, guard).then((running) => {
        resources.defer('start', async () => {
          await running.stop(STOP_DEADLINE_MS);
        });
        void running.exited.then(() => reject(running.failure('exited unexpectedly')));
      }, reject);
    });
    const run = await loadRunFile(folder);
    if (run === undefined) throw new Error('the platform wrote no run file');
    const [fleet, manifest] = [join(folder, 'fleet'), join(folder, 'manifest.json')];
    const simulator = { ...program, env: withoutTelltaleSettings(process.env), name: 'firmware-sim' };
    const main = compiledProgram('firmware-sim/main.js');
    await runProcess(
      { ...simulator, args: [main, 'manifest', '--replay', recording, '--fleet', fleet, '--out', manifest] },
      guard,
    );
    await registerNetwork({ databaseUrl: run.database_url, redisUrl: run.redis_url }, await readFile(manifest, 'utf8'));
    const args = ['run', '--url', run.ingest_url, '--fleet', fleet, '--replay', recording, '--skip', String(skipS)];
    const replay = await startProcess({ ...simulator, args: [main, ...args] }, guard);
    resources.defer('replay', async () => {
      await replay.stop(STOP_DEADLINE_MS);
    });
    return { link, [Symbol.asyncDispose]: async () => await resources.close() };
  } catch (error) {
    await resources.close();
    throw error;
  }
}
