import { SERVICES, type ServiceDescriptor } from '../../contracts/services.ts';
import type { Supervisor } from '../../platform/lifecycle/supervisor.ts';
import { CommandFailure } from '../process/failure.ts';
import { isPortFree } from '../process/free-port.ts';
import type { StackSettings } from '../settings/settings.ts';
import { shouldStartBroker } from './starts-broker.ts';

const LOOPBACK = '127.0.0.1';
const POSTGRES_PORT = 5432;
const REDIS_PORT = 6379;

interface RequiredPort {
  readonly variable: string;
  readonly host: string;
  readonly port: number;
}

function listPorts(settings: StackSettings): readonly RequiredPort[] {
  const ofServices = Object.values<ServiceDescriptor>(SERVICES).flatMap(({ name, settingsPrefix }) => {
    const { host, port, adminPort } = settings.services[name];
    return [
      ...(port === undefined ? [] : [{ variable: `${settingsPrefix}PORT`, host, port }]),
      { variable: `${settingsPrefix}ADMIN_PORT`, host: LOOPBACK, port: adminPort },
    ];
  });
  const own = (variable: 'TELLTALE_DEV_REDIS_PORT' | 'TELLTALE_DEV_POSTGRES_PORT' | 'TELLTALE_DEV_MQTT_PORT') => {
    return { variable, host: LOOPBACK, port: settings[variable] };
  };
  return [
    ...ofServices,
    ...(settings.REDIS_URL === undefined ? [own('TELLTALE_DEV_REDIS_PORT')] : []),
    ...(settings.DATABASE_URL === undefined ? [own('TELLTALE_DEV_POSTGRES_PORT')] : []),
    ...(shouldStartBroker(settings) ? [own('TELLTALE_DEV_MQTT_PORT')] : []),
  ];
}

const PORT_IN_URL = /:(\d+)(?=[,/?]|$)/g;
const portsIn = (url: string): number[] => [...url.matchAll(PORT_IN_URL)].map(([, port]) => Number(port));

/** @param brokerUrl where ingest connects to the broker, which the embedded one serves on a port of its own */
export function listOwnPorts(settings: StackSettings, brokerUrl = ''): Pick<Supervisor, 'localPorts' | 'storePorts'> {
  const { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl } = settings;
  return {
    localPorts: [
      ...listPorts(settings).map(({ port }) => port),
      settings.TELLTALE_DEV_GATEWAY_PORT,
      ...(settings.MQTT_URL === undefined ? portsIn(brokerUrl) : []),
    ],
    storePorts: [
      ...(databaseUrl === undefined ? [] : [POSTGRES_PORT, ...portsIn(databaseUrl)]),
      ...(redisUrl === undefined ? [] : [REDIS_PORT, ...portsIn(redisUrl)]),
    ],
  };
}

/** Checks ports up front, because uWebSockets.js would silently share a port with another process. */
export async function requireFreePorts(settings: StackSettings, variables = /^/): Promise<void> {
  for (const each of listPorts(settings)) if (variables.test(each.variable)) await requireFreePort(each);
}

export async function requireFreePort({ variable, host, port }: RequiredPort): Promise<void> {
  if (await isPortFree(host, port)) return;
  throw new CommandFailure(
    `Port ${port} (${variable}) is in use: is another Telltale running? Stop it or set ${variable} to another port. If a backup, restore or rollback is running, wait for it instead.`,
  );
}
