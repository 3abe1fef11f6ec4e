import { join } from 'node:path';
import { ALL_INTERFACES } from '../../contracts/api/network-access.ts';
import { GATEWAY_EXIT_CODES } from '../../services/gateway/config.ts';
import { withStartPool } from '../database/with-start-pool.ts';
import type { ExitStatus } from '../process/exit-status.ts';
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
  const untilReady = (running: RunningProcess) => waitUntilReady(running, () => Promise.resolve(isReady), Infinity);
  const forwardWarning = createWarningLogForwarder('gateway', () => stack.supervisor.hasOutage);
  const start = () => {
    isReady = false;
    return stack.startUnsupervised({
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
  };
  const gateway = await stack.startSupervised(
    {
      name: 'gateway',
      logPath: stack.logPath('gateway'),
      start,
      untilReady,
      isOptional: true,
      isFinal: reportIfRevoked,
    },
    { mustStopCleanly: false },
  );
  await untilReady(gateway.running);
  const url = `http://${lanHost ?? host}:${port}`;
  return { id: chosen.id, input: { url, secret, secretPath: join(folder, SECRET_FILE) } };
}

function reportIfRevoked({ code }: ExitStatus): boolean {
  const isRevoked = code === GATEWAY_EXIT_CODES.refused;
  if (isRevoked) console.error('Telltale runs on without the gateway. Its next start with --gateway enrols a new one.');
  return isRevoked;
}
