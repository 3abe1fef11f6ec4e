import { existsSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import { once } from 'node:events';
import { connect } from 'node:net';
import { delimiter, join } from 'node:path';
import { writeFileAtomically } from '../../platform/files/durable-files.ts';
import type { OrphanProcessGuard } from '../process/guard.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { waitUntilReady } from '../process/wait-until-ready.ts';
import { ACL_FILE, PASSWORD_FILE } from '../../services/broker-logins/write-logins.ts';
import { projectFilePath } from '../settings/compiled.ts';
import { withoutTelltaleSettings } from '../settings/environment.ts';

/** Debian installs Mosquitto outside an ordinary user's PATH. */
const DAEMON_FOLDERS = ['/usr/sbin', '/usr/local/sbin', '/opt/homebrew/sbin'];
const DEPLOYED_CONFIG = projectFilePath('deploy/mosquitto/mosquitto.conf');
const WITHOUT_LOGINS = [
  ['use_username_as_clientid true', ''],
  ['listener 1885 127.0.0.1', ''],
  ['allow_anonymous false', 'allow_anonymous true'],
  ['password_file /mosquitto/config/passwords', ''],
  ['acl_file /mosquitto/config/acl', ''],
] as const;

export interface MosquittoOptions {
  /** Bind address for devices; loopback by default. */
  readonly host?: string | undefined;
  readonly port: number;
  /** Folder for the broker's configuration and persistence files. */
  readonly folder: string;
  /** If omitted, the broker allows anonymous access to all topics. */
  readonly logins?: MosquittoLogins;
  readonly logPath?: string;
}

export interface MosquittoLogins {
  /** Folder with the password and ACL files. */
  readonly folder: string;
  readonly ingestPort: number;
}

export interface RunningMosquitto {
  readonly process: RunningProcess;
  readonly url: string;
}

/** Returns the path of the Mosquitto binary, or undefined if it is not installed. */
export function findMosquitto(path = process.env.PATH ?? ''): string | undefined {
  const folders = [...path.split(delimiter), ...DAEMON_FOLDERS].filter((folder) => folder !== '');
  return folders.map((folder) => join(folder, 'mosquitto')).find(existsSync);
}

async function acceptsConnections(port: number): Promise<boolean> {
  const socket = connect(port, '127.0.0.1');
  await once(socket, 'connect');
  socket.destroy();
  return true;
}

/** Adapts the production configuration to this broker's paths and ports. */
async function configFor({ host = '127.0.0.1', port, folder, logins }: MosquittoOptions): Promise<string> {
  const deployed = await readFile(DEPLOYED_CONFIG, 'utf8');
  const replacements = [
    ['listener 1883', `listener ${port} ${host}`],
    ['persistence_location /mosquitto/data/', `persistence_location ${folder}/`],
    // Before 2.0.23, a reload corrupts the expiry list of absent clients. Without this line, MQTT 3 devices are not in it.
    ['persistent_client_expiration 7d', ''],
    ...(logins === undefined ? WITHOUT_LOGINS : loginReplacements(logins)),
  ] as const;
  const lines = deployed.split('\n');
  for (const [line, replacement] of replacements) {
    const index = lines.indexOf(line);
    if (index === -1) throw new Error(`${DEPLOYED_CONFIG} has no line "${line}"`);
    lines[index] = replacement;
  }
  // When run as root, Mosquitto would switch to the "mosquitto" user, which cannot read the folder.
  return [...lines, 'user root', ''].join('\n');
}

function loginReplacements({ folder, ingestPort }: MosquittoLogins): readonly (readonly [string, string])[] {
  return [
    ['listener 1885 127.0.0.1', `listener ${ingestPort} 127.0.0.1`],
    ['password_file /mosquitto/config/passwords', `password_file ${join(folder, PASSWORD_FILE)}`],
    ['acl_file /mosquitto/config/acl', `acl_file ${join(folder, ACL_FILE)}`],
  ];
}

/** Starts Mosquitto with the production configuration. */
export async function startMosquitto(options: MosquittoOptions, guard?: OrphanProcessGuard): Promise<RunningMosquitto> {
  const { port, folder, logPath } = options;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const configPath = join(folder, 'mosquitto.conf');
  await writeFileAtomically(configPath, await configFor(options));
  const running = await startProcess(
    {
      name: 'mosquitto',
      command: findMosquitto() ?? 'mosquitto',
      args: ['-c', configPath],
      env: withoutTelltaleSettings(process.env),
      ...(logPath !== undefined && { logPath }),
    },
    guard,
  );
  await waitUntilReady(running, () => acceptsConnections(port), Infinity);
  return { process: running, url: `mqtt://127.0.0.1:${port}` };
}
