import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import { readSettingValues } from '../../platform/config/read-values.ts';
import type { LocalRuntimeInfo } from '../../platform/config/run-file.ts';
import { loadOrCreateSigningKeys } from '../../platform/crypto/signing-keys.ts';
import { serviceSettings, type StackConnections } from './environment.ts';

export interface AlertStreamAccess {
  /** What a subscriber without a token receives. */
  readonly anonymous: 'everything' | 'earthquakes' | 'nothing';
  /** Set if a token is needed and the broadcaster trusts this installation's signing key. */
  readonly tokens?: LocalRuntimeInfo['alert_tokens'];
}

/** How local tools can subscribe to the broadcaster that was started with this environment. */
export async function resolveAlertStreamAccess(
  env: NodeJS.ProcessEnv,
  stores: StackConnections,
): Promise<AlertStreamAccess> {
  const settings = serviceSettings('broadcaster', env, stores);
  const read = (name: string): string | undefined => readSettingValues([name], settings).values[name];
  const mode = read('TELLTALE_BROADCASTER_PUBLIC');
  if (z.stringbool().safeParse(mode).data === true) return { anonymous: 'everything' };
  const anonymous = mode === 'earthquakes' ? mode : 'nothing';
  const [folder, jwksPath] = [stores.people?.tokensFolder, read('TELLTALE_BROADCASTER_JWKS_PATH')];
  if (folder === undefined || jwksPath === undefined) return { anonymous };
  const { keyId } = await loadOrCreateSigningKeys(folder, false);
  if (!(await readFile(jwksPath, 'utf8')).includes(keyId)) return { anonymous };
  const audience = read('TELLTALE_BROADCASTER_TOKEN_AUDIENCE') ?? 'telltale-alerts';
  return { anonymous, tokens: { folder, audience, issuer: read('TELLTALE_BROADCASTER_TOKEN_ISSUER') } };
}
