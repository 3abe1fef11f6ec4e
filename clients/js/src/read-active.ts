import { globals } from './globals.ts';
import type { ActiveAlerts, AlertFilter } from './messages.ts';

/** Calls `GET /v1/alerts/active` on the server that `socketUrl` points to. Rejects if the request fails. */
export async function fetchActiveAlerts(
  socketUrl: string,
  filters: readonly AlertFilter[] | undefined,
  token: string | undefined,
): Promise<ActiveAlerts> {
  if (globals.fetch === undefined) throw new Error('No global fetch: this runtime needs a fetch polyfill.');
  const path = socketUrl.replace(/^ws/, 'http').replace(/\/ws\/alerts.*$/, '/v1/alerts/active');
  const url = filters === undefined ? path : `${path}?filters=${encodeURIComponent(JSON.stringify(filters))}`;
  const response = await globals.fetch(url, {
    headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
  });
  if (!response.ok) throw new Error(`${url} answered ${response.status}: ${(await response.text()).trim()}`);
  return (await response.json()) as ActiveAlerts;
}
