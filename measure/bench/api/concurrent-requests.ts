import { Agent, request } from 'node:http';
import { Latencies } from '../../../testbed/report/statistics.ts';

export interface ApiTarget {
  readonly port: number;
  readonly token: string;
}

export interface ConcurrentRequestOptions {
  /** Number of clients; each sends its requests back to back. */
  readonly clients: number;
  readonly requestsEach: number;
  readonly paths: readonly string[];
  /** Rewrites a path for one client. */
  readonly vary?: (path: string, client: number) => string;
}

export const formatRange = (fromMs: number, toMs: number): string =>
  `from=${new Date(fromMs).toISOString()}&to=${new Date(toMs).toISOString()}`;

/** Closed-loop load: concurrent clients, each on its own connection. */
export async function runConcurrentRequests(
  target: ApiTarget,
  { clients, requestsEach, paths, vary = (path) => path }: ConcurrentRequestOptions,
) {
  const agent = new Agent({ keepAlive: true, maxSockets: clients });
  const latencies = new Latencies();
  const failures: string[] = [];
  const beganMs = performance.now();
  const runClient = async (client: number): Promise<void> => {
    for (let count = 0; count < requestsEach; count += 1) {
      const path = paths[(client + count) % paths.length] ?? '/v1/platform';
      const sentMs = performance.now();
      const status = await statusOf(target, vary(path, client), agent);
      latencies.record(performance.now() - sentMs);
      if (status !== '200') failures.push(`${path}: ${status}`);
    }
  };
  try {
    await Promise.all(Array.from({ length: clients }, (_, client) => runClient(client)));
  } finally {
    agent.destroy();
  }
  return {
    latencies,
    /** Path and status or error of each request that did not return 200. */
    failures,
    perS: (clients * requestsEach) / ((performance.now() - beganMs) / 1000),
  };
}

async function statusOf({ port, token }: ApiTarget, path: string, agent: Agent): Promise<string> {
  return await new Promise((resolve) => {
    const headers = { authorization: `Bearer ${token}` };
    request({ host: '127.0.0.1', port, path, agent, headers }, (response) => {
      response.resume();
      response.on('end', () => resolve(String(response.statusCode)));
      response.on('error', (error) => resolve(error.message));
    })
      .on('error', (error) => resolve(error.message))
      .end();
  });
}
