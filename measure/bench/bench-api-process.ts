import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { Pool } from 'pg';
import { createLocalOperator } from '../../control/actor.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import type { Outcome } from '../../control/outcome.ts';
import { addToken } from '../../control/identity/tokens/change-tokens.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { StackConnections } from '../../runtime/settings/environment.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startBenchService } from './bench-service-process.ts';

export interface BenchApiProcess extends AsyncDisposable {
  readonly port: number;
  readonly pid: number;
  /** API token with read access to everything. */
  readonly token: string;
  /** GETs a path and returns the parsed JSON; rejects on an error status. */
  readonly get: (path: string) => Promise<unknown>;
}

/** Starts only the API service, waits until it is ready and creates a read token. */
export async function startBenchApi(
  { databaseUrl, redisUrl }: StackConnections,
  database: Pool,
  folder: string,
  guard: OrphanProcessGuard,
  tree?: string,
): Promise<BenchApiProcess> {
  const ring = KeyRing.createKey('bench');
  const people = { keyRing: ring, tokensFolder: join(folder, 'tokens'), hasOwnDatabase: true };
  const port = await findFreePort();
  const stores = { databaseUrl, redisUrl, people };
  const api = await startBenchService({ name: 'api', stores, folder, guard, port, tree });
  try {
    await api.untilReady();
    const token = await createToken(database, KeyRing.parse(ring));
    const get = async (path: string): Promise<unknown> => {
      const headers = { authorization: `Bearer ${token}` };
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { headers });
      if (!response.ok) throw new Error(`${path} was answered ${response.status}: ${await response.text()}`);
      return await response.json();
    };
    return { port, pid: api.pid, token, get, [Symbol.asyncDispose]: () => api[Symbol.asyncDispose]() };
  } catch (error) {
    await api[Symbol.asyncDispose]();
    throw error;
  }
}

async function createToken(database: Pool, keyRing: KeyRing): Promise<string> {
  const actor = createLocalOperator('bench', 'localhost');
  const handle = `bench-${randomBytes(4).toString('hex')}`;
  const account = { handle, email: null, role: 'viewer', zones: null } as const;
  unwrap(await addAccount({ database, keyRing }, actor, account));
  const token = { name: 'bench', scopes: ['read' as const], zones: null, expires_at: null, account: handle };
  return unwrap(await addToken({ database }, actor, token)).secret;
}

function unwrap<T>(outcome: Outcome<T>): T {
  if (outcome.ok) return outcome.value;
  throw new Error(outcome.error.detail);
}
