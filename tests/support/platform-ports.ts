import { SERVICE_PORTS } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { ServiceSettings } from './process.ts';

/** Every port that `npm start` takes, by the variable that sets it. */
export const PLATFORM_PORTS: readonly string[] = [
  ...Object.keys(SERVICE_PORTS),
  'TELLTALE_DEV_REDIS_PORT',
  'TELLTALE_DEV_POSTGRES_PORT',
  'TELLTALE_DEV_MQTT_PORT',
];

export async function findPlatformPorts(): Promise<ServiceSettings> {
  const entries = await Promise.all(PLATFORM_PORTS.map(async (name) => [name, String(await findFreePort())] as const));
  return Object.fromEntries(entries);
}
