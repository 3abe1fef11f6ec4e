import { otherServiceEnvPrefixes } from '../../platform/config/fragments.ts';
import { loadConfig } from '../../platform/config/load-config.ts';
import type { EnvironmentVariables } from '../../platform/config/read-values.ts';
import type { TlsFiles } from '../../platform/http/tls-files.ts';
import { StartupError } from '../../platform/lifecycle/startup-error.ts';
import type { DurabilityRequirement } from '../../platform/redis/durability-waiter.ts';
import type { AdmitOptions } from './admit/admit-script.ts';
import type { SourceBlockerOptions } from './blocking/source-blocker.ts';
import type { TarpitOptions } from './http/tarpit.ts';
import type { FreshnessWindow } from './identify/check-claim.ts';
import type { RequestRatesPerS } from './limit/create-rate-limits.ts';
import type { MqttConsumerOptions } from './mqtt/mqtt-consumer.ts';
import { ingestSettings, type IngestSettings } from './settings.ts';
import type { VerifierThreadPoolOptions } from './verify/verify-pool.ts';

/** Decay time of a failure score at the limit, and the time after a block until the offence count resets. */
const FAILURE_DECAY_MS = 120_000;
const OFFENCE_RESET_MS = 86_400_000;

/** Ingest settings, grouped by the component that uses them. */
export interface IngestConfig {
  readonly redisUrl: string;
  readonly shardCount: number;
  readonly TELLTALE_MACHINE: string | undefined;
  readonly public: { readonly host: string; readonly port: number; readonly tls: PartialTlsFiles };
  readonly httpServer: IngestSettings['TELLTALE_HTTP_SERVER'];
  readonly admin: { readonly host: string; readonly port: number };
  readonly trustedProxies: IngestSettings['TELLTALE_INGEST_TRUSTED_PROXIES'];
  readonly lingerMs: number;
  readonly verify: VerifierThreadPoolOptions;
  readonly freshness: FreshnessWindow;
  readonly admission: AdmitOptions;
  readonly ratesPerS: RequestRatesPerS;
  readonly blocking: Pick<SourceBlockerOptions, 'failures' | 'terms'>;
  readonly tarpit: Omit<TarpitOptions, 'observe'>;
  /** How long an enrolment or key request waits for the registry update before it gets 202. */
  readonly registryWaitMs: number;
  /** Undefined if MQTT is not configured. */
  readonly broker:
    | (Pick<MqttConsumerOptions, 'url' | 'clientId' | 'connections'> & { readonly group: string | undefined })
    | undefined;
}

type PartialTlsFiles = { readonly [Name in keyof TlsFiles]: string | undefined };

export function tlsFilesFromSettings(
  settings: Pick<
    IngestSettings,
    'TELLTALE_INGEST_TLS_CERT_PATH' | 'TELLTALE_INGEST_TLS_KEY_PATH' | 'TELLTALE_INGEST_TLS_CLIENT_CA_PATH'
  >,
): PartialTlsFiles {
  return {
    certPath: settings.TELLTALE_INGEST_TLS_CERT_PATH,
    keyPath: settings.TELLTALE_INGEST_TLS_KEY_PATH,
    clientCaPath: settings.TELLTALE_INGEST_TLS_CLIENT_CA_PATH,
  };
}

/** Returns the public port's TLS files, or undefined for plain HTTP. Throws if they are only partly configured. */
export function requireCompleteTls({ certPath, keyPath, clientCaPath }: PartialTlsFiles): TlsFiles | undefined {
  if (certPath !== undefined && keyPath !== undefined) return { certPath, keyPath, clientCaPath };
  if (certPath === undefined && keyPath === undefined && clientCaPath === undefined) return undefined;
  throw new StartupError(
    'TLS needs TELLTALE_INGEST_TLS_CERT_PATH and TELLTALE_INGEST_TLS_KEY_PATH together; set both or none.',
  );
}

export function loadIngestConfig(environment: EnvironmentVariables): IngestConfig {
  const source = { shape: ingestSettings, foreignPrefixes: otherServiceEnvPrefixes('ingest') };
  return configOf(loadConfig(source, environment));
}

function configOf(settings: IngestSettings): IngestConfig {
  const earlyS = settings.TELLTALE_INGEST_FRESHNESS_EARLY_S;
  return {
    redisUrl: settings.REDIS_URL,
    shardCount: settings.TELLTALE_SHARDS,
    TELLTALE_MACHINE: settings.TELLTALE_MACHINE,
    public: {
      host: settings.TELLTALE_INGEST_HOST,
      port: settings.TELLTALE_INGEST_PORT,
      tls: tlsFilesFromSettings(settings),
    },
    httpServer: settings.TELLTALE_HTTP_SERVER,
    admin: { host: settings.TELLTALE_INGEST_ADMIN_HOST, port: settings.TELLTALE_INGEST_ADMIN_PORT },
    trustedProxies: settings.TELLTALE_INGEST_TRUSTED_PROXIES,
    lingerMs: settings.TELLTALE_INGEST_LINGER_MS,
    verify: {
      verifier: settings.TELLTALE_INGEST_VERIFIER,
      threads: settings.TELLTALE_INGEST_VERIFY_THREADS,
      maxReadingAgeUs: settings.TELLTALE_INGEST_MAX_READING_AGE_S * 1e6,
      maxReadingAheadUs: earlyS * 1e6,
    },
    freshness: {
      lateMs: settings.TELLTALE_INGEST_FRESHNESS_LATE_S * 1000,
      earlyMs: earlyS * 1000,
      holdMs: settings.TELLTALE_INGEST_MAX_HOLD_S * 1000,
    },
    admission: {
      replayWindow: settings.TELLTALE_INGEST_REPLAY_WINDOW,
      maxBacklog: settings.TELLTALE_INGEST_MAX_BACKLOG,
      safety: durabilityOf(settings),
    },
    ratesPerS: {
      device: settings.TELLTALE_INGEST_LIMIT_DEVICE_PER_S,
      byClass: settings.TELLTALE_INGEST_LIMIT_CLASSES,
      address: settings.TELLTALE_INGEST_LIMIT_ADDRESS_PER_S,
      overall: settings.TELLTALE_INGEST_LIMIT_OVERALL_PER_S,
    },
    blocking: {
      failures: { limit: settings.TELLTALE_INGEST_BLOCK_AFTER, forgetMs: FAILURE_DECAY_MS },
      terms: {
        firstMs: settings.TELLTALE_INGEST_BLOCK_FIRST_S * 1000,
        longestMs: settings.TELLTALE_INGEST_BLOCK_LONGEST_S * 1000,
        quietMs: OFFENCE_RESET_MS,
      },
    },
    tarpit: { maxDelayMs: settings.TELLTALE_INGEST_MAX_REJECTION_DELAY_MS },
    registryWaitMs: settings.TELLTALE_INGEST_REQUEST_WAIT_S * 1000,
    broker: brokerOf(settings),
  };
}

/** Returns undefined if acknowledgements wait for neither replicas nor fsync. */
function durabilityOf(settings: IngestSettings): DurabilityRequirement | undefined {
  const { TELLTALE_INGEST_WAIT_REPLICAS: replicas, TELLTALE_INGEST_WAIT_MS: timeoutMs } = settings;
  const onDisk = settings.TELLTALE_INGEST_WAIT_FOR === 'disk';
  return replicas === 0 && !onDisk ? undefined : { replicas, onDisk, timeoutMs };
}

function brokerOf(settings: IngestSettings): IngestConfig['broker'] {
  if (settings.MQTT_URL === undefined) return undefined;
  return {
    url: settings.MQTT_URL,
    clientId: settings.TELLTALE_INGEST_MQTT_CLIENT_ID,
    group: settings.TELLTALE_INGEST_MQTT_GROUP,
    connections: settings.TELLTALE_INGEST_MQTT_CONNECTIONS,
  };
}

export const configuration = { settings: ingestSettings, load: loadIngestConfig };
