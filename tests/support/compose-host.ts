import assert from 'node:assert/strict';
import { chmodSync, chownSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { SERVICES, type ServiceDescriptor } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { ProcessSpec } from '../../runtime/process/running-process.ts';
import type { ComposeFile, ComposeService } from './compose-file.ts';
import type { DockerImage } from './docker-image.ts';

const OURS = Object.values<ServiceDescriptor>(SERVICES);
const PORTS = [6379, 1883, 1885, 9104, ...OURS.flatMap(({ port, adminPort }) => [port ?? [], adminPort].flat())];
const IS_ROOT = process.getuid?.() === 0;

export async function allocatePorts(): Promise<ReadonlyMap<string, string>> {
  return new Map(await Promise.all(PORTS.map(async (port) => [String(port), String(await findFreePort())] as const)));
}

/** Maps containers onto this machine: mounts become folders, service names become loopback, and ports become free ports. */
export class ComposeHost {
  readonly #compose: ComposeFile;
  readonly #image: DockerImage;
  readonly #folder: string;
  readonly #ports: ReadonlyMap<string, string>;

  constructor(compose: ComposeFile, image: DockerImage, folder: string, ports: ReadonlyMap<string, string>) {
    this.#compose = compose;
    this.#image = image;
    this.#folder = folder;
    this.#ports = ports;
  }

  service(name: string): ComposeService {
    return this.#compose.services[name] ?? assert.fail(`there is no service ${name}`);
  }

  port(containerPort: number | string): string {
    return this.#ports.get(String(containerPort)) ?? assert.fail(`no service listens on port ${containerPort}`);
  }

  createMounts(name: string): void {
    for (const { source, path } of this.#mounts(name)) {
      if (source.startsWith('./')) writeFileSync(path, this.#translate(name, readFileSync(source, 'utf8')));
      else mkdirSync(path, { recursive: true });
      // Docker copies the owner of this folder from Mosquitto's image.
      if (source === 'mosquitto' && IS_ROOT) chownSync(path, 1883, 1883);
    }
  }

  /** Points the URLs that `init` wrote at this machine, keeping their owner and mode. */
  translateSecrets(databaseUrl: string): void {
    const secrets = join(this.#folder, 'secrets');
    for (const file of readdirSync(secrets, { recursive: true, encoding: 'utf8' })) {
      if (!/\/(database|redis|mqtt)-url$/.test(file)) continue;
      const path = join(secrets, file);
      const url = file.endsWith('database-url') ? databaseUrl : this.#translate('init', readFileSync(path, 'utf8'));
      chmodSync(path, 0o600);
      writeFileSync(path, url);
      chmodSync(path, 0o400);
    }
  }

  /** A command with the service's environment and, if the tests run as root, its user. */
  specOf(name: string, command: readonly string[]): ProcessSpec {
    const { environment, user = '', volumes } = this.service(name);
    const [uid = 0, gid = 0] = user.split(':').map(Number);
    const limit = volumes.every((mount) => mount.endsWith(':ro')) ? 'ulimit -f 0; ' : '';
    const listen = command[0] === 'redis-server' ? ['--bind', '127.0.0.1', '--port', this.port(6379)] : [];
    const settings = Object.entries(environment).map(([key, value]) => [key, this.#translate(name, value)] as const);
    const PATH = `${process.env['PATH'] ?? ''}:/usr/sbin`;
    return {
      name,
      command: 'sh',
      args: ['-c', `${limit}exec "$@"`, 'sh', ...command.map((word) => this.#translate(name, word)), ...listen],
      cwd: this.#image.workdir,
      env: { PATH, ...this.#image.env, ...this.#portSettings(name), ...Object.fromEntries(settings) },
      ...(IS_ROOT && { uid, gid }),
    };
  }

  #portSettings(name: string): Readonly<Record<string, string>> {
    if (name === 'redis') return { PORT: this.port(6379) };
    const service = OURS.find((each) => each.name === name);
    if (service === undefined) return {};
    return {
      [`${service.settingsPrefix}ADMIN_PORT`]: this.port(service.adminPort),
      ...(service.port !== undefined && { [`${service.settingsPrefix}PORT`]: this.port(service.port) }),
    };
  }

  #mounts(name: string) {
    return this.service(name).volumes.map((mount) => {
      const [source = '', target = ''] = mount.split(':');
      return { source, target, path: join(this.#folder, basename(source)) };
    });
  }

  #translate(name: string, text: string): string {
    const mounts = this.#mounts(name);
    return text
      .replaceAll(/(?<=^|[\s=:-])(\/[\w.-]+)+/g, (path) => {
        const mount = mounts.find(({ target }) => `${path}/`.startsWith(`${target}/`));
        return mount === undefined ? path : join(mount.path, path.slice(mount.target.length));
      })
      .replaceAll(/(?<=\/\/|@)([\w.-]+):(\d+)(?![^\s/@]*@)/g, (_, host: string, port: string) => {
        assert.ok(host === '127.0.0.1' || host in this.#compose.services, `unknown host ${host}`);
        return `127.0.0.1:${this.port(port)}`;
      })
      .replaceAll(/(?<=-port=)\d+/g, (port) => this.port(port))
      .replaceAll(/(?<=^listener )\d+$/gm, (port) => `${this.port(port)} 127.0.0.1`)
      .replaceAll('0.0.0.0', '127.0.0.1');
  }
}
