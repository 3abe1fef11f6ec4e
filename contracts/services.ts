type ServiceDependency = 'redis' | 'database' | 'broker';

interface ServiceEntry {
  readonly port?: number;
  readonly adminPort: number;
  /** Container user id. Each service has its own, so that it can read only its own secrets. */
  readonly user: number;
  readonly needs: readonly ServiceDependency[];
  /** `data`: required for readings and alerts. `people`: user-facing; its outage delays no reading or alert. */
  readonly plane: 'data' | 'people';
}

/**
 * All services, in the order of a reading's path, which is also the shutdown order. Each has a folder `services/<name>`
 * with its settings (`config.ts`), metrics (`metrics.ts`) and entry point (`main.ts`).
 */
const ENTRIES = {
  ingest: { port: 8080, adminPort: 9101, user: 10_001, needs: ['redis', 'broker'], plane: 'data' },
  worker: { adminPort: 9102, user: 10_002, needs: ['redis', 'database'], plane: 'data' },
  broadcaster: { port: 8081, adminPort: 9103, user: 10_003, needs: ['redis'], plane: 'data' },
  api: { port: 8082, adminPort: 9105, user: 10_005, needs: ['redis', 'database'], plane: 'people' },
  jobs: { adminPort: 9107, user: 10_007, needs: ['redis', 'database'], plane: 'people' },
  notifier: { adminPort: 9106, user: 10_006, needs: ['redis', 'database'], plane: 'people' },
} as const satisfies Readonly<Record<string, ServiceEntry>>;

export type ServiceName = keyof typeof ENTRIES;

export interface ServiceDescriptor extends ServiceEntry {
  readonly name: ServiceName;
  /** Path of the entry point in the build output. */
  readonly program: string;
  readonly settingsPrefix: string;
}

export const SERVICE_NAMES = Object.keys(ENTRIES) as readonly ServiceName[];

export const SERVICES = Object.fromEntries(
  SERVICE_NAMES.map((name): [ServiceName, ServiceDescriptor] => [
    name,
    {
      ...ENTRIES[name],
      name,
      program: `services/${name}/main.js`,
      settingsPrefix: `TELLTALE_${name.toUpperCase()}_`,
    },
  ]),
) as { readonly [Name in ServiceName]: ServiceDescriptor & Omit<(typeof ENTRIES)[Name], 'needs'> };

export function mapServices<Value>(map: (service: ServiceDescriptor) => Value): Readonly<Record<ServiceName, Value>> {
  return Object.fromEntries(SERVICE_NAMES.map((name) => [name, map(SERVICES[name])])) as Record<ServiceName, Value>;
}

/** Default of every listening port, by the name of its setting. */
export const SERVICE_PORTS: Readonly<Record<string, number>> = Object.fromEntries(
  Object.values<ServiceDescriptor>(SERVICES).flatMap(({ settingsPrefix, port, adminPort }) => [
    ...(port === undefined ? [] : [[`${settingsPrefix}PORT`, port] as const]),
    [`${settingsPrefix}ADMIN_PORT`, adminPort] as const,
  ]),
);
