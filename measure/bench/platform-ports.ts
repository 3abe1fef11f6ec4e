import { SERVICE_PORTS } from '../../contracts/services.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';

const DEV_PORTS = ['TELLTALE_DEV_REDIS_PORT', 'TELLTALE_DEV_POSTGRES_PORT', 'TELLTALE_DEV_MQTT_PORT'];

/** Settings that move every port of `telltale start` to a free one. */
export async function freePortSettings(): Promise<Record<string, string>> {
  const settings: Record<string, string> = {};
  for (const name of [...Object.keys(SERVICE_PORTS), ...DEV_PORTS]) settings[name] = String(await findFreePort());
  return settings;
}
