import { loadIngestConfig, type IngestConfig } from '../../../services/ingest/config.ts';
import { serviceEnvironment } from '../../../runtime/settings/environment.ts';
import { findFreePort } from '../../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../../runtime/process/guard.ts';
import { startBenchService } from '../bench-service-process.ts';

export interface BenchIngestProcess extends AsyncDisposable {
  readonly port: number;
  readonly pid: number;
}

export function loadBenchIngestConfig(): IngestConfig {
  return loadIngestConfig(
    serviceEnvironment('ingest', process.env, { redisUrl: 'redis://127.0.0.1', databaseUrl: '' }),
  );
}

export async function startBenchIngest(
  redisUrl: string,
  folder: string,
  guard: OrphanProcessGuard,
  { mqttUrl, tree }: { readonly mqttUrl?: string; readonly tree?: string | undefined } = {},
): Promise<BenchIngestProcess> {
  const port = await findFreePort();
  const broker = mqttUrl === undefined ? undefined : { url: mqttUrl };
  const stores = { redisUrl, databaseUrl: '', broker };
  const ingest = await startBenchService({ name: 'ingest', stores, folder, guard, port, tree });
  try {
    await ingest.untilReady();
  } catch (error) {
    await ingest[Symbol.asyncDispose]();
    throw error;
  }
  return { port, pid: ingest.pid, [Symbol.asyncDispose]: () => ingest[Symbol.asyncDispose]() };
}
