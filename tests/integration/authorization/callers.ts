import type { Role } from '../../../control/actor.ts';
import type { Platform } from './platform.ts';

export interface Caller {
  readonly name: string;
  readonly role?: Role;
  /** Of an account with a session. */
  readonly handle?: string;
  token?: string;
}

/** Anonymous, an admin without zones, and each role and token scope limited to `north`. The tokens belong to a global admin. */
export async function createCallers({ api, succeed }: Platform): Promise<readonly Caller[]> {
  const owner = await api.signInAs({ handle: 'token-owner', role: 'admin' });
  const callers: Caller[] = [{ name: 'anonymous' }];
  for (const [role, scope] of [
    ['viewer', 'read'],
    ['operator', 'operate'],
    ['admin', 'administer'],
  ] as const) {
    const handle = `north-${role}`;
    const token =
      role === 'admin' ? await signInAgain(api, handle) : await api.signInAs({ handle, role, zones: ['north'] });
    const { secret } = await succeed(owner, 'POST /v1/tokens', { name: scope, scopes: [scope], zones: ['north'] });
    callers.push({ name: handle, handle, role, token }, { name: `${scope} token`, role, token: String(secret) });
  }
  const token = await api.signInAs({ handle: 'no-zones', role: 'admin', zones: [] });
  return [...callers, { name: 'no-zones', handle: 'no-zones', role: 'admin', token }];
}

export async function signInAgain(api: Platform['api'], handle: string): Promise<string> {
  return String((await api.signInByLink(handle)).body['access_token']);
}
