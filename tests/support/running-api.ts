import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createLocalOperator, type Actor } from '../../control/actor.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { createSignInLink } from '../../control/identity/accounts/create-sign-in-link.ts';
import type { AccountStores } from '../../control/identity/accounts/stored-account.ts';
import type { NewAccount } from '../../contracts/operations/account.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { ResourceStack } from '../../platform/lifecycle/resource-stack.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { loadApiConfig } from '../../services/api/config.ts';
import { startApi } from '../../services/api/service.ts';
import { readRequestLog } from './kept-requests.ts';
import type { ServiceSettings } from './process.ts';
import { openScene, SCENE_KEY_RING, type Scene } from './scenes/open-scene.ts';
import { assertNoSecrets, plantSecret } from './secrets.ts';
import { openWorkerStores, type WorkerStores } from './worker-stores.ts';

export const operator: Actor = createLocalOperator('test', 'localhost');

/** What a request was answered. */
export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  /** Parsed JSON, or text; null without content. */
  readonly body: Record<string, unknown>;
}

/** The API in the process of the test, on stores of its own. */
export class RunningApi {
  readonly stores: WorkerStores;
  readonly accounts: AccountStores;
  readonly url: string;
  /** As its setting has it. */
  readonly keyRing: string;
  readonly #resources: ResourceStack;
  readonly #log: readonly string[];

  constructor(
    { stores, accounts, url, keyRing }: Pick<RunningApi, 'stores' | 'accounts' | 'url' | 'keyRing'>,
    resources: ResourceStack,
    log: readonly string[],
  ) {
    this.stores = stores;
    this.accounts = accounts;
    this.url = url;
    this.keyRing = keyRing;
    this.#resources = resources;
    this.#log = log;
  }

  /** Everything that the API has logged so far. */
  get log(): string {
    return this.#log.join('');
  }

  async ask(method: string, path: string, { token, body, headers }: AskOptions = {}): Promise<Answer> {
    plantPasswords(body);
    const response = await fetch(`${this.url}${path}`, {
      method,
      headers: {
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...headers,
      },
      ...(body !== undefined && { body: typeof body === 'string' ? body : JSON.stringify(body) }),
    });
    const text = await response.text();
    const isJson = /[/+]json/.test(response.headers.get('content-type') ?? '');
    return {
      status: response.status,
      headers: response.headers,
      body: (isJson ? JSON.parse(text) : text === '' ? null : text) as Answer['body'],
    };
  }

  /** A new account, signed in as a program: its access token. */
  async signInAs(account: Partial<NewAccount> & Pick<NewAccount, 'handle'>): Promise<string> {
    const { value: added } = expectOk(
      await addAccount(this.accounts, operator, { email: null, role: 'viewer', zones: null, ...account }),
    );
    const session = await this.signInByLink(added.handle);
    return String(session.body['access_token']);
  }

  async signInByLink(handle: string, client: 'browser' | 'script' = 'script'): Promise<Answer> {
    const body = { method: 'link', client, code: await this.createLink(handle) };
    return await this.ask('POST', '/v1/sessions', { body });
  }

  /** The code of a link that signs in once. */
  async createLink(handle: string): Promise<string> {
    return expectOk(await createSignInLink(this.accounts, operator, handle)).value.code;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.close();
    const requests = await readRequestLog(this.stores.database);
    await this.stores[Symbol.asyncDispose]();
    assertNoSecrets('api', this.#log);
    assertNoSecrets('requests', requests);
  }
}

/** Whatever a test is about: what somebody types as a password is in no log afterwards. */
function plantPasswords(body: unknown): void {
  if (typeof body !== 'object' || body === null) return;
  for (const [name, value] of Object.entries(body)) {
    if (['password', 'current'].includes(name) && typeof value === 'string' && value.length > 8) plantSecret(value);
  }
}

interface AskOptions {
  readonly token?: string;
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

export function expectOk<T>(outcome: { ok: true; value: T } | { ok: false; error: { detail: string } }): { value: T } {
  if (!outcome.ok) throw new Error(outcome.error.detail);
  return outcome;
}

/** Starts the API on empty stores. @param pausesMs shorter pauses for its loops */
export async function openApi(
  settings: ServiceSettings = {},
  pausesMs: Readonly<Record<string, number>> = {},
): Promise<RunningApi> {
  return await startApiOn(await openWorkerStores(), settings, pausesMs);
}

/** Starts the API on a copy of a scene. */
export async function openApiOnScene(scene: Scene, settings: ServiceSettings = {}): Promise<RunningApi> {
  return await startApiOn(await openScene(scene), { TELLTALE_API_KEY_RING: SCENE_KEY_RING, ...settings }, {});
}

async function startApiOn(
  stores: WorkerStores,
  settings: ServiceSettings,
  pausesMs: Readonly<Record<string, number>>,
): Promise<RunningApi> {
  const [port, adminPort] = [settings['TELLTALE_API_PORT'] ?? (await findFreePort()), await findFreePort()];
  const log: string[] = [];
  const logger = createLogger('api', 'debug', { write: (line: string) => void log.push(line) });
  const resources = new ResourceStack(logger);
  const config = loadApiConfig({
    REDIS_URL: stores.server.url,
    DATABASE_URL: stores.databaseUrl,
    TELLTALE_API_PORT: String(port),
    TELLTALE_API_ADMIN_PORT: String(adminPort),
    TELLTALE_API_KEY_RING: KeyRing.createKey('test'),
    TELLTALE_API_TOKENS_DIR: mkdtempSync(join(tmpdir(), 'telltale-api-')),
    TELLTALE_API_SIGN_INS_PER_MINUTE: '1000',
    // The default is a fixed port, on which another platform may be listening.
    TELLTALE_API_ALERTS_URL: `http://127.0.0.1:${await findFreePort()}`,
    ...settings,
  });
  try {
    await startApi({
      config,
      log: logger,
      resources,
      fail: (error) => {
        throw error;
      },
      pausesMs,
    });
  } catch (error) {
    await resources.close();
    await stores[Symbol.asyncDispose]();
    throw error;
  }
  const keyRing = config.TELLTALE_API_KEY_RING;
  const accounts = { database: stores.database, keyRing: KeyRing.parse(keyRing) };
  return new RunningApi({ stores, accounts, url: `http://127.0.0.1:${port}`, keyRing }, resources, log);
}
