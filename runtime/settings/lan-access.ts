import { ALL_INTERFACES, lanHostSchema } from '../../contracts/api/network-access.ts';
import { SERVICES } from '../../contracts/services.ts';

const isSetIn = (env: NodeJS.ProcessEnv, name: string): boolean => Boolean(env[name] || env[`${name}_FILE`]);

/** Adds the settings that `TELLTALE_DEV_LAN_HOST` implies. Explicit settings take precedence. */
export function withLanDefaults(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const host = lanHostSchema.safeParse(env['TELLTALE_DEV_LAN_HOST']).data;
  if (host === undefined) return env;
  const defaults = {
    TELLTALE_INGEST_HOST: ALL_INTERFACES,
    TELLTALE_BROADCASTER_HOST: ALL_INTERFACES,
    TELLTALE_API_HOST: ALL_INTERFACES,
    TELLTALE_API_PUBLIC_URL: `http://${host}:${env['TELLTALE_API_PORT'] || SERVICES.api.port}`,
    TELLTALE_BROADCASTER_PUBLIC_URL: `http://${host}:${env['TELLTALE_BROADCASTER_PORT'] || SERVICES.broadcaster.port}`,
  };
  return { ...env, ...Object.fromEntries(Object.entries(defaults).filter(([name]) => !isSetIn(env, name))) };
}

/**
 * The setting that takes precedence over the host that the console saves in the settings file, if any.
 * @param given the environment without that file
 * @param merged the environment with it
 */
export function findLanOverride(given: NodeJS.ProcessEnv, merged: NodeJS.ProcessEnv): string | undefined {
  const own = ['TELLTALE_DEV_LAN_HOST', 'TELLTALE_DEV_LAN_HOST_FILE'].find((name) => given[name] !== undefined);
  return own ?? ['TELLTALE_API_PUBLIC_URL', 'TELLTALE_API_HOST'].find((name) => isSetIn(merged, name));
}
