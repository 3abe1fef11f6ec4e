import { readCpuMs } from '../process-cost.ts';
import { runConcurrentRequests, type ApiTarget } from './concurrent-requests.ts';

export const CONCURRENT = 500;
const REQUESTS_EACH = 10;
/** What the console loads when it opens. */
const PATHS = ['/v1/platform', '/v1/devices?limit=100', '/v1/devices/map', '/v1/alerts', '/v1/troubles', '/v1/rules'];

export type CrowdResult = Awaited<ReturnType<typeof measureCrowd>>;

/**
 * Connects all clients at once, and lets each send its requests back to back.
 * @param isDistinct gives every client its own URLs, by padding them with empty parameters, so that no two share a query
 */
export async function measureCrowd(api: ApiTarget & { readonly pid: number }, isDistinct = false) {
  const requests = CONCURRENT * REQUESTS_EACH;
  const cpuBeforeMs = readCpuMs(api.pid);
  const { latencies, failures, perS } = await runConcurrentRequests(api, {
    clients: CONCURRENT,
    requestsEach: REQUESTS_EACH,
    paths: PATHS,
    ...(isDistinct && { vary: (path, id) => `${path}${path.includes('?') ? '&' : '?'}${'&'.repeat(id)}` }),
  });
  return {
    requests,
    failures,
    perS,
    p50Ms: latencies.percentileMs(50),
    p99Ms: latencies.percentileMs(99),
    /** CPU time of the API process per request. */
    cpuUs: ((readCpuMs(api.pid) - cpuBeforeMs) * 1000) / requests,
  };
}
