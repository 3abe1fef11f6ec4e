import { sessionSchema } from '../../../contracts/api/sessions.ts';
import { DAY_MS } from '../../../core/time/units.ts';
import { repeatDuring } from '../repeat-during.ts';
import { formatRange, runConcurrentRequests, type ApiTarget } from './concurrent-requests.ts';

/** Concurrent browser tabs, each loading the heaviest queries. */
export const TABS = 4;

export async function signIn(welcome: URL): Promise<string> {
  const code = welcome.hash.replace('#welcome=', '');
  const response = await fetch(new URL('/v1/sessions', welcome), {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ method: 'link', code }),
  });
  return sessionSchema.parse(await response.json()).access_token;
}

export interface ApiLoad {
  readonly clients: number;
  /** Called for each round, in which a client sends `requestsEach` requests: by default, one for each path. */
  readonly paths: () => readonly string[];
  readonly requestsEach?: number;
}

/** Loads the API until the measurement has ended. Returns its result and the requests that failed. */
export async function keepBusy<Measured>(api: ApiTarget, load: ApiLoad, measurement: Promise<Measured>) {
  if (load.clients === 0) return { measured: await measurement, failures: [] };
  const [measured, failures] = await repeatDuring(measurement, async () => {
    const paths = load.paths();
    return (await runConcurrentRequests(api, { requestsEach: paths.length, ...load, paths })).failures;
  });
  return { measured, failures: failures.flat() };
}

/** Uses a random range on each call to avoid cache hits. */
export function heaviestPaths(): readonly string[] {
  const nowMs = Date.now();
  const range = (days: number): string => formatRange(nowMs - (days + Math.random()) * DAY_MS, nowMs);
  return [
    `/v1/statistics?time_zone=Asia/Kolkata&${range(398)}`,
    `/v1/statistics?time_zone=America/Mexico_City&${range(6)}`,
    '/v1/devices?limit=2000',
    '/v1/devices/map?limit=2000',
    '/v1/alerts?limit=2000&text=quake',
    `/v1/alerts/days?${range(30)}`,
    '/v1/troubles',
    '/v1/places?limit=2000',
  ];
}
