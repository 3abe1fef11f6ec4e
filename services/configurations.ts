import { extname } from 'node:path';
import type { z } from 'zod';
import { SERVICE_NAMES, type ServiceName } from '../contracts/services.ts';
import type { EnvironmentVariables } from '../platform/config/read-values.ts';

/** What `config.ts` of every service exports as `configuration`. */
export interface ServiceConfigDefinition {
  readonly name: ServiceName;
  readonly settings: z.core.$ZodLooseShape;
  /** Throws what the service would refuse to start with. */
  readonly load: (environment: EnvironmentVariables) => unknown;
}

/** For who judges or describes the settings of all services, in the order of the manifest. */
export const configurations: readonly ServiceConfigDefinition[] = await Promise.all(
  SERVICE_NAMES.map(async (name) => {
    const { href } = new URL(`${name}/config${extname(import.meta.filename)}`, import.meta.url);
    const module = (await import(href)) as { readonly configuration: Omit<ServiceConfigDefinition, 'name'> };
    return { name, ...module.configuration };
  }),
);
