import { z } from 'zod';
import { SERVICES } from '../../contracts/services.ts';

export const ALL_INTERFACES = '0.0.0.0';

export const lanHostSchema = z
  .string()
  .toLowerCase()
  .refine(
    (host) =>
      /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(host) &&
      URL.parse(`http://${host}`)?.hostname === host &&
      !['true', 'false', ALL_INTERFACES].includes(host),
    "must be this machine's name or IPv4 address on the LAN, without scheme or port, such as 192.168.1.20",
  );

/** Adds the settings that `TELLTALE_DEV_LAN_HOST` implies. Explicit settings take precedence. */
export function withLanDefaults(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const host = lanHostSchema.safeParse(env['TELLTALE_DEV_LAN_HOST']).data;
  if (host === undefined) return env;
  const isSet = (name: string): boolean => Boolean(env[name] || env[`${name}_FILE`]);
  const defaults = {
    TELLTALE_INGEST_HOST: ALL_INTERFACES,
    TELLTALE_BROADCASTER_HOST: ALL_INTERFACES,
    TELLTALE_API_HOST: ALL_INTERFACES,
    TELLTALE_API_PUBLIC_URL: `http://${host}:${env['TELLTALE_API_PORT'] || SERVICES.api.port}`,
    TELLTALE_BROADCASTER_PUBLIC_URL: `http://${host}:${env['TELLTALE_BROADCASTER_PORT'] || SERVICES.broadcaster.port}`,
    ...(!isSet('TELLTALE_BROADCASTER_JWKS_PATH') && { TELLTALE_BROADCASTER_PUBLIC: 'earthquakes' }),
  };
  return { ...env, ...Object.fromEntries(Object.entries(defaults).filter(([name]) => !isSet(name))) };
}
