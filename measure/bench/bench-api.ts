import { randomBytes } from 'node:crypto';
import { createLocalOperator } from '../../control/actor.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { addToken } from '../../control/identity/tokens/change-tokens.ts';
import { round } from '../../testbed/report/statistics.ts';
import type { ServiceOptions } from '../../testbed/stack/service.ts';
import type { Stack, StackService } from '../../testbed/stack/stack.ts';
import { valueOf } from '../../testbed/registry/control.ts';
import { readPeakResidentBytes } from './process-cost.ts';

const SCOPE_OF_ROLE = { viewer: 'read', operator: 'operate', admin: 'administer' } as const;
type BenchRole = keyof typeof SCOPE_OF_ROLE;

export type BenchApi = StackService & {
  /** API token with read access to everything. */
  readonly token: string;
  /** GETs a path and returns the parsed JSON; rejects on an error status. */
  readonly get: (path: string) => Promise<unknown>;
  /** The same for a body that is too long to keep. */
  readonly download: (path: string, signal: AbortSignal) => Promise<AsyncIterable<Uint8Array>>;
  /** Sends a JSON body; rejects on an error status. */
  readonly send: (method: string, path: string, body: object) => Promise<unknown>;
  /** The peak never falls, so each measurement needs a new process. */
  readonly readPeakMb: () => number;
};

export async function startBenchApi(
  stack: Stack,
  options?: ServiceOptions,
  role: BenchRole = 'viewer',
): Promise<BenchApi> {
  const api = await stack.start('api', options);
  const token = await createToken(stack, role);
  const request = async (path: string, init: RequestInit = {}): Promise<Response> => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const response = await fetch(`${api.url}${path}`, { ...init, headers });
    if (!response.ok) throw new Error(`${path} was answered ${response.status}: ${await response.text()}`);
    return response;
  };
  return Object.assign(api, {
    token,
    get: async (path: string): Promise<unknown> => await (await request(path)).json(),
    download: async (path: string, signal: AbortSignal) =>
      (await request(path, { signal })).body ?? new ReadableStream(),
    send: async (method: string, path: string, body: object): Promise<unknown> =>
      await (await request(path, { method, body: JSON.stringify(body) })).json(),
    readPeakMb: () => round(readPeakResidentBytes(api.pid) / 2 ** 20, 2),
  });
}

async function createToken({ database, keyRing }: Stack, role: BenchRole): Promise<string> {
  const actor = createLocalOperator('bench', 'localhost');
  const handle = `bench-${randomBytes(4).toString('hex')}`;
  valueOf(await addAccount({ database, keyRing }, actor, { handle, email: null, role, zones: null }));
  const token = { name: 'bench', scopes: [SCOPE_OF_ROLE[role]], zones: null, expires_at: null, account: handle };
  return valueOf(await addToken({ database }, actor, token)).secret;
}
