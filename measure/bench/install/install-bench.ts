import { execFile } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { WebSocket } from 'ws';
import { AlertClient } from '../../../clients/js/src/index.ts';
import { startProcess } from '../../../runtime/process/running-process.ts';
import { waitUntilReady } from '../../../runtime/process/wait-until-ready.ts';
import { outsideEnvironment } from '../../../testbed/stack/outside-environment.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { findPlatformPorts, waitForSignInLink } from '../../../testbed/stack/local-run.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import { MockNotificationServers } from '../../stress/worst-day/receivers.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';

/** Includes the demo's second earthquake, in case the route is added too late for the first. */
const WARNED_WITHIN_MS = 240_000;
const STOP_DEADLINE_MS = 60_000;
const ROUTE = { name: 'Siren', kinds: ['quorum'], status: ['Exercise'], channels: ['siren'] };

async function run(
  cwd: string,
  [command = '', ...args]: readonly string[],
  stop: AbortSignal,
  env = outsideEnvironment(),
) {
  const { stdout } = await promisify(execFile)(command, args, { cwd, env, signal: stop, maxBuffer: 2 ** 26 });
  return stdout.trim();
}

const secondsSince = (startedMs: number): number => Math.round((performance.now() - startedMs) / 1000);

/** Installs the package into an empty folder, and follows the demo's first warning to a webhook and a subscriber. */
async function installAndWarn(source: string, folder: string, { guard, stop }: BenchContext) {
  await mkdir(folder);
  await run(folder, ['npm', 'init', '--yes'], stop);
  const installingMs = performance.now();
  await run(folder, ['npm', 'install', '--no-audit', '--no-fund', source], stop);
  const installS = secondsSince(installingMs);

  await using receivers = await new MockNotificationServers().start();
  const ports = await findPlatformPorts();
  const env = outsideEnvironment({ ...ports, TELLTALE_NOTIFIER_ALLOWED_NETWORKS: '127.0.0.1/32' });
  const command = join(folder, 'node_modules', '.bin', 'telltale');
  const startingMs = performance.now();
  const platform = await startProcess({ name: 'telltale start', command, args: ['start'], cwd: folder, env }, guard);
  const until = (probe: () => boolean, deadlineMs: number) =>
    waitUntilReady(platform, () => Promise.resolve(stop.aborted || probe()), deadlineMs);
  const url = `ws://127.0.0.1:${ports['TELLTALE_BROADCASTER_PORT']}/ws/alerts`;
  let subscriber: AlertClient | undefined;
  try {
    await waitForSignInLink(platform);
    const readyS = secondsSince(startingMs);
    const streamed = new Set<string>();
    subscriber = new AlertClient({ url, WebSocket, filters: [{ status: ['Exercise'], kinds: ['quorum'] }] });
    subscriber.on('alert', ({ alert_id: id }) => streamed.add(id));
    const channel = { kind: 'webhook', name: 'siren', url: `${receivers.webUrl}/siren` };
    for (const [kind, definition] of Object.entries({ channels: channel, routes: ROUTE })) {
      await writeFile(join(folder, `${kind}.json`), JSON.stringify(definition));
      await run(folder, [command, kind, 'add', `${kind}.json`], stop, env);
    }
    const isWarned = (): boolean => receivers.posts.some(({ alert }) => streamed.has(alert));
    // Fails with the platform's output if no warning arrives.
    await until(isWarned, WARNED_WITHIN_MS);
    stop.throwIfAborted();
    return { install_s: installS, ready_s: readyS, warned_s: secondsSince(startingMs) };
  } finally {
    subscriber?.close();
    await platform.stop(STOP_DEADLINE_MS, 'SIGINT');
  }
}

export async function runInstall(context: BenchContext): Promise<Report> {
  // Outside the checkout, so that Node cannot find a missing dependency in its node_modules.
  await using scratch = await openScratchFolder(tmpdir(), 'telltale-install-');
  const outside = scratch.path;
  const packed = await run('.', ['npm', 'pack', '--silent', '--pack-destination', outside], context.stop);
  const sources = {
    tarball: join(outside, packed.split('\n').at(-1) ?? ''),
    git: `git+${pathToFileURL(resolve('.')).href}`,
  };
  const fields: Record<string, unknown> = {};
  for (const [name, source] of Object.entries(sources)) {
    context.progress(`installing ${source}`);
    fields[name] = await installAndWarn(source, join(outside, name), context);
  }
  return reportFields({ fields }, {});
}
