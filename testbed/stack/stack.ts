import { join } from 'node:path';
import { Redis } from 'ioredis';
import type { Pool } from 'pg';
import { createLocalAlertTokenProvider } from '../../cli/identity/tokens/sign-token.ts';
import { SERVICE_NAMES, SERVICES, type ServiceName } from '../../contracts/services.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { loadOrCreateSigningKeys } from '../../platform/crypto/signing-keys.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { serviceSettings, type StackAuthConfig } from '../../runtime/settings/environment.ts';
import { createFirstAdminSignInUrl } from '../../runtime/terminal/welcome-link.ts';
import { Child, type FaultTarget, type Supervision } from './child.ts';
import { openDatabase } from './clients.ts';
import { openScratchFolder } from './scratch-folder.ts';
import { startService, type Service, type ServiceOptions, type Settings } from './service.ts';
import { StackParts } from './stack-parts.ts';
import { startStores, type StoreOptions, type StoreUrls } from './stores.ts';

export interface StackOptions extends StoreOptions, Supervision {
  /** Where to create the stack's folder. */
  readonly parent: string;
  /** Started together, once the stores are ready. Others can be added with `start`. */
  readonly services?: readonly ServiceName[] | undefined;
  /** Compiled tree of the services instead of this build's. */
  readonly tree?: string | undefined;
  /** Settings, of which each service gets its own and the global ones, as with `npm start`. */
  readonly env?: NodeJS.ProcessEnv;
}

export type StackService = Service & { readonly port: number; readonly url: string };

/** Whatever `env` says, a private stack listens on loopback, and its subscribers need a token from `createAlertToken`. */
const FIXED_SETTINGS = {
  ...Object.fromEntries(Object.values(SERVICES).map(({ settingsPrefix }) => [`${settingsPrefix}HOST`, ''])),
  TELLTALE_BROADCASTER_JWKS_PATH: '',
  TELLTALE_BROADCASTER_PUBLIC: '',
};

/** Stores and services as child processes. Disposing of it stops them and deletes their data. */
export class Stack implements AsyncDisposable {
  readonly parts: StackParts;
  readonly urls: StoreUrls;
  /** The public port of each service, known before it starts. */
  readonly ports: Readonly<Record<ServiceName, number>>;
  readonly auth: StackAuthConfig;
  readonly #options: StackOptions;
  readonly #services = new Map<string, StackService>();
  #redis: Redis | undefined;
  #database: Pool | undefined;

  constructor(parts: StackParts, urls: StoreUrls, ports: Stack['ports'], options: StackOptions) {
    this.parts = parts;
    this.urls = urls;
    this.ports = ports;
    this.#options = options;
    this.auth = {
      keyRing: KeyRing.createKey('testbed'),
      tokensFolder: join(parts.folder, 'tokens'),
      hasOwnDatabase: options.database?.kind !== 'embedded',
    };
  }

  get keyRing(): KeyRing {
    return KeyRing.parse(this.auth.keyRing);
  }

  /** A shared connection. For a cluster, use `withRedis`. */
  get redis(): Redis {
    return (this.#redis ??= this.connectRedis());
  }

  /** A shared pool of one connection. */
  get database(): Pool {
    return (this.#database ??= this.parts.use(openDatabase(this.urls.directDatabaseUrl)));
  }

  /** Opens another connection, which closes with the stack. */
  connectRedis(): Redis {
    const redis = new Redis(this.urls.redisUrl);
    this.parts.use({ [Symbol.asyncDispose]: () => Promise.resolve(redis.disconnect()) });
    return redis;
  }

  /** Starts a service. An instance with its own `name` also gets its own port. */
  async start(service: ServiceName, options: ServiceOptions = {}): Promise<StackService> {
    const { name = service, tree = this.#options.tree } = options;
    const port = name === service ? this.ports[service] : await findFreePort();
    const defaults = { ...this.settingsOf(service, port) };
    // Another tree may be an earlier release, which has no public view and rejects the setting's value.
    if (tree !== undefined && tree !== 'dist') delete defaults['TELLTALE_BROADCASTER_PUBLIC'];
    const settings = { ...defaults, ...options.settings };
    const { supervision, folder: logFolder } = this.parts;
    const started = await startService(service, { ...supervision, logFolder, ...options, tree, settings });
    const instance = this.parts.add(name, Object.assign(started, { port, url: `http://127.0.0.1:${port}` }));
    this.#services.set(name, instance);
    return instance;
  }

  /** The instance that was started last under this name. */
  service(name: string): StackService {
    const service = this.#services.get(name);
    if (service === undefined) throw new Error(`${name} was never started`);
    return service;
  }

  /** A store or a service. */
  member(name: string): FaultTarget {
    return this.parts.member(name);
  }

  pidOf(name: string): number {
    const member = this.member(name);
    if (!(member instanceof Child)) throw new Error(`${name} is not a single process`);
    return member.pid;
  }

  settingsOf(service: ServiceName, port = this.ports[service]): Settings {
    const { redisUrl, databaseUrl, mqttUrl } = this.urls;
    const ports = { ...this.ports, [service]: port };
    const portSettings = Object.values(SERVICES)
      .filter((descriptor) => descriptor.port !== undefined)
      .map(({ name, settingsPrefix }) => [`${settingsPrefix}PORT`, String(ports[name])] as const);
    const env = { ...this.#options.env, ...FIXED_SETTINGS, ...Object.fromEntries(portSettings) };
    return serviceSettings(service, env, {
      redisUrl,
      databaseUrl,
      broker: mqttUrl === '' ? undefined : { url: mqttUrl },
      people: this.auth,
    });
  }

  /** Signs a subscriber token for all zones, valid for an hour. */
  readonly createAlertToken = (): Promise<string> =>
    createLocalAlertTokenProvider({ folder: this.auth.tokensFolder, audience: 'telltale-alerts' }, 'testbed')();

  /** Returns a one-time link that signs the first admin in to the console. */
  createSignInLink(): Promise<string> {
    return createFirstAdminSignInUrl({ ...this.urls, people: this.auth }, `http://127.0.0.1:${this.ports.api}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#services.values()].map((service) => service[Symbol.asyncDispose]()));
    await this.parts[Symbol.asyncDispose]();
  }
}

/** Starts the stores and then the services. If anything fails to start, the rest is stopped again. */
export async function openStack(options: StackOptions): Promise<Stack> {
  const { parent, services = [], guard, onFailure, startAttempts } = options;
  const folder = await openScratchFolder(parent, 'telltale-stack-');
  const parts = new StackParts(folder.path, { guard, onFailure, startAttempts });
  parts.use(folder);
  try {
    const ports = await Promise.all(SERVICE_NAMES.map(async (name) => [name, await findFreePort()] as const));
    const urls = await startStores(parts, options);
    const stack = new Stack(parts, urls, Object.fromEntries(ports) as Stack['ports'], options);
    await loadOrCreateSigningKeys(stack.auth.tokensFolder, false);
    await settleAll(services.map((service) => stack.start(service)));
    return stack;
  } catch (error) {
    await parts[Symbol.asyncDispose]();
    throw error;
  }
}

/** Like `Promise.all`, but rejects only after all have settled, so that no start outlives the clean-up. */
export async function settleAll(starts: readonly Promise<unknown>[]): Promise<void> {
  await Promise.allSettled(starts);
  await Promise.all(starts);
}
