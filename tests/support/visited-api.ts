import { PasswordHasher } from '../../platform/crypto/password-hashes.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import { openApi, type Answer, type RunningApi } from './running-api.ts';
import type { ServiceSettings } from './process.ts';

interface Visit {
  readonly method?: string;
  readonly token?: string;
  readonly body?: unknown;
}

/** The API behind a proxy that says where visitors come from: the test is the proxy. */
export class VisitedApi implements AsyncDisposable {
  readonly running: RunningApi;

  constructor(running: RunningApi) {
    this.running = running;
  }

  async visit(from: string, path: string, { method = 'GET', ...options }: Visit = {}): Promise<Answer> {
    return await this.running.ask(method, path, { ...options, headers: { 'x-forwarded-for': from } });
  }

  /** An admin has a password, without which nobody may do anything as one from another machine. */
  async signInAs(account: Parameters<RunningApi['signInAs']>[0]): Promise<string> {
    const token = await this.running.signInAs(account);
    if (account.role !== 'admin') return token;
    const { database } = this.running.stores;
    const hash = await new PasswordHasher().hash('correct horse battery staple');
    await database.query('UPDATE accounts SET password_hash = $2 WHERE handle = $1', [account.handle, hash]);
    return String((await this.running.signInByLink(account.handle)).body['access_token']);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.running[Symbol.asyncDispose]();
  }
}

/** By default a block takes up to 18 s to follow the requests that cause it, and some tests wait for several. */
const PAUSES_MS = { 'store requests': 250, 'watch visitors': 1000, 'refresh blocks': 250, 'refresh places': 250 };

export async function openVisitedApi(settings: ServiceSettings = {}): Promise<VisitedApi> {
  const port = await findFreePort();
  const ours = {
    TELLTALE_API_PORT: String(port),
    TELLTALE_API_PUBLIC_URL: `http://127.0.0.1:${port}`,
    TELLTALE_API_TRUSTED_PROXIES: '127.0.0.1',
    TELLTALE_API_ADMINS_NEED_TWO_FACTORS: 'false',
  };
  const api = await openApi({ ...ours, ...settings }, PAUSES_MS);
  return new VisitedApi(api);
}
