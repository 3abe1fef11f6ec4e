import { randomBytes } from 'node:crypto';
import { createLocalOperator } from '../../control/actor.ts';
import { addAccount } from '../../control/identity/accounts/register-account.ts';
import { addToken } from '../../control/identity/tokens/change-tokens.ts';
import type { ServiceOptions } from '../../testbed/stack/service.ts';
import type { Stack, StackService } from '../../testbed/stack/stack.ts';
import { valueOf } from '../../testbed/registry/control.ts';

export type BenchApi = StackService & {
  /** API token with read access to everything. */
  readonly token: string;
  /** GETs a path and returns the parsed JSON; rejects on an error status. */
  readonly get: (path: string) => Promise<unknown>;
};

export async function startBenchApi(stack: Stack, options?: ServiceOptions): Promise<BenchApi> {
  const api = await stack.start('api', options);
  const token = await createToken(stack);
  const get = async (path: string): Promise<unknown> => {
    const response = await fetch(`${api.url}${path}`, { headers: { authorization: `Bearer ${token}` } });
    if (!response.ok) throw new Error(`${path} was answered ${response.status}: ${await response.text()}`);
    return await response.json();
  };
  return Object.assign(api, { token, get });
}

async function createToken({ database, keyRing }: Stack): Promise<string> {
  const actor = createLocalOperator('bench', 'localhost');
  const handle = `bench-${randomBytes(4).toString('hex')}`;
  valueOf(await addAccount({ database, keyRing }, actor, { handle, email: null, role: 'viewer', zones: null }));
  const token = { name: 'bench', scopes: ['read' as const], zones: null, expires_at: null, account: handle };
  return valueOf(await addToken({ database }, actor, token)).secret;
}
