import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ALL_INTERFACES } from '../../contracts/api/network-access.ts';
import { GATEWAY_EXIT_CODES } from '../../services/gateway/config.ts';
import { withStartPool } from '../database/with-start-pool.ts';
import { describeExit } from '../process/exit-status.ts';
import type { RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import { withoutTelltaleSettings } from '../settings/environment.ts';
import { loadOrCreateSecret } from '../settings/secrets.ts';
import type { StackSettings } from '../settings/settings.ts';
import type { LocalStack } from '../stack.ts';
import { createWarningLogForwarder } from '../terminal/show-important-lines.ts';
import { chooseGateway, findEnrolledGateway } from './choose-gateway.ts';

const DIRECTORY = 'gateway';
const SECRET_FILE = 'gateway-secret';
const READY_RECORD = '"msg":"ready"';
const RESTART_DELAY_MS = 2000;
const STOP_DEADLINE_MS = 10_000;

export interface LocalGateway {
  readonly id: string;
  /** Undefined if the gateway is enrolled, but not started. */
  readonly input?: { readonly url: string; readonly secret: string; readonly secretPath: string };
}

interface PlatformUrls {
  readonly databaseUrl: string;
  readonly consoleUrl: string;
  readonly ingestUrl: string;
}

export function localGatewayPort(settings: StackSettings) {
  const host = settings.TELLTALE_DEV_LAN_HOST === undefined ? '127.0.0.1' : ALL_INTERFACES;
  return { variable: 'TELLTALE_DEV_GATEWAY_PORT', host, port: settings.TELLTALE_DEV_GATEWAY_PORT };
}

/** Finds the gateway of an earlier start. Its files may be damaged, which must not stop a start without it. */
export async function findStoppedGateway(stack: LocalStack, urls: PlatformUrls): Promise<LocalGateway | undefined> {
  const directory = join(stack.settings.TELLTALE_DEV_DIR, DIRECTORY);
  const id = await withStartPool(urls.databaseUrl, (database) =>
    findEnrolledGateway({ database }, directory).catch(() => undefined),
  );
  return id === undefined ? undefined : { id };
}

/** Enrols the gateway if needed, and resolves when it listens. */
export async function startLocalGateway(stack: LocalStack, urls: PlatformUrls): Promise<LocalGateway> {
  const { TELLTALE_DEV_DIR: folder, TELLTALE_DEV_LAN_HOST: lanHost } = stack.settings;
  const directory = join(folder, DIRECTORY);
  const { host, port } = localGatewayPort(stack.settings);
  const secret = await loadOrCreateSecret(folder, SECRET_FILE);
  const chosen = await withStartPool(urls.databaseUrl, (database) => chooseGateway({ database }, directory));
  if (chosen.replaced !== undefined)
    console.error(
      `Note: the gateway ${chosen.replaced} is revoked or unknown. Adopt its sensors again on ${chosen.id}.`,
    );

  let isReady = false;
  const forwardWarning = createWarningLogForwarder('gateway');
  const spawn = () =>
    stack.startUnsupervised({
      name: 'gateway',
      command: process.execPath,
      args: [
        compiledProgramPath('services/gateway/main.js'),
        ...['--json', '--data', directory, '--url', urls.consoleUrl, '--ingest-url', urls.ingestUrl],
        ...['--listen', host, '--webhook-port', String(port)],
      ],
      // Every user of the machine can read a process's arguments, so secrets go in its environment.
      env: {
        ...withoutTelltaleSettings(process.env),
        TELLTALE_GATEWAY_TOKEN: chosen.token,
        TELLTALE_GATEWAY_WEBHOOK_SECRET: secret,
      },
      onLine: (line) => {
        isReady ||= line.includes(READY_RECORD);
        forwardWarning(line);
      },
    });
  let running = await spawn();
  const stopping = new AbortController();
  stack.onClose({
    [Symbol.asyncDispose]: async () => {
      stopping.abort();
      await running.stop(STOP_DEADLINE_MS);
    },
  });
  await waitUntilReady(running, () => Promise.resolve(isReady), Infinity);
  const restartAfterCrashes = async (): Promise<void> => {
    while (await hasCrashed(running)) {
      await delay(RESTART_DELAY_MS, undefined, { signal: stopping.signal });
      running = await spawn();
    }
  };
  restartAfterCrashes().catch((error: unknown) => {
    if (!stopping.signal.aborted) console.error(`The gateway cannot be restarted: ${String(error)}`);
  });
  const url = `http://${lanHost ?? host}:${port}`;
  return { id: chosen.id, input: { url, secret, secretPath: join(folder, SECRET_FILE) } };
}

/** Waits for the gateway to exit, and reports why. Other devices must keep alerting, so no exit stops the platform. */
async function hasCrashed(running: RunningProcess): Promise<boolean> {
  const status = await running.exited;
  if (running.isStopping) return false;
  const isRevoked = status.code === GATEWAY_EXIT_CODES.refused;
  console.error(
    isRevoked
      ? 'Telltale runs on without the gateway. Its next start with --gateway enrols a new one.'
      : `The gateway exited unexpectedly (${describeExit(status)}), and is restarted.`,
  );
  return !isRevoked;
}
