import { sessionSchema } from '../../../contracts/api/sessions.ts';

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

/** Uses a random range on each call to avoid cache hits. */
export function heaviestPaths(): readonly string[] {
  const nowMs = Date.now();
  const range = (days: number): string =>
    `from=${new Date(nowMs - days * 86_400_000 - Math.random() * 86_400_000).toISOString()}&to=${new Date(nowMs).toISOString()}`;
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
