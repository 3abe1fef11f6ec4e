import { ServiceHmacKeyStore } from '../crypto/service-keys.ts';
import { ServiceCertificate } from '../http/service-certificate.ts';
import type { Logger } from '../log/logger.ts';
import type { ResourceStack } from './resource-stack.ts';
import { repeat } from './ticks.ts';

const RELOAD_INTERVAL_MS = 5000;

interface TrustContext {
  readonly config: {
    readonly TELLTALE_API_SERVICE_KEYS_DIR?: string | undefined;
    readonly TELLTALE_API_SERVICE_TLS_DIR?: string | undefined;
  };
  readonly log: Logger;
  readonly resources: ResourceStack;
  /** Overrides of loop pauses by loop name. */
  readonly pausesMs?: Readonly<Record<string, number>> | undefined;
}

/** Credentials for service-to-service authentication; each is undefined if not configured. */
export interface ServiceCredentials {
  readonly keys: ServiceHmacKeyStore | undefined;
  readonly certificate: ServiceCertificate | undefined;
}

/** Loads the credentials and reloads them periodically until the service stops. */
export function loadServiceCredentials({ config, log, resources, pausesMs }: TrustContext): ServiceCredentials {
  const { TELLTALE_API_SERVICE_KEYS_DIR: keysFolder, TELLTALE_API_SERVICE_TLS_DIR: tlsFolder } = config;
  const keys = keysFolder === undefined ? undefined : new ServiceHmacKeyStore(keysFolder, log);
  const certificate = tlsFolder === undefined ? undefined : new ServiceCertificate(tlsFolder, log);
  const stop = repeat({ pauseMs: pausesMs?.['reload credentials'] ?? RELOAD_INTERVAL_MS }, () => {
    keys?.reload();
    certificate?.reload();
  });
  resources.defer('service keys', stop);
  return { keys, certificate };
}
