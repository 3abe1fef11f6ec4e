import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { readSettingValues } from '../../../platform/config/read-values.ts';
import { loadUwsBinding } from '../../../platform/http/load-binding.ts';
import { withRedis } from '../../stores/with-stores.ts';
import { commandEnvironment } from '../../terminal.ts';
import { okFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

/** Reports the HTTP server of ingest and the broadcaster or, if neither has reported one, what they would use here. */
export async function checkHttpServer(redisUrl: string | undefined): Promise<readonly DoctorFinding[]> {
  const reports = Object.entries(await readReports(redisUrl)).sort(([a], [b]) => a.localeCompare(b));
  if (reports.length === 0) {
    const { values } = readSettingValues(['TELLTALE_HTTP_SERVER'], commandEnvironment());
    // The settings check reports an invalid value.
    const { description } = loadUwsBinding(values['TELLTALE_HTTP_SERVER'] === 'node' ? 'node' : 'auto');
    return [assess(`on this machine, ingest and broadcaster would use ${description}`)];
  }
  return [...new Set(reports.map(([, description]) => description))].map((description) => {
    const services = reports.filter(([, each]) => each === description).map(([service]) => service);
    return assess(`${services.join(' and ')} last started with ${description}`);
  });
}

function assess(found: string): DoctorFinding {
  const fix = 'in production, install the upstream release or set TELLTALE_HTTP_SERVER=node; see docs/security.md';
  return found.includes('unverified copy') ? warningFinding('binding', found, fix) : okFinding('binding', found);
}

async function readReports(redisUrl: string | undefined): Promise<Readonly<Record<string, string>>> {
  if (redisUrl === undefined) return {};
  // The Redis check reports an outage.
  return await withRedis(redisUrl, (redis) => redis.hgetall(redisKeys.httpServers)).catch(() => ({}));
}
