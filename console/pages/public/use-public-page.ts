import { useState } from 'preact/hooks';
import { publicPageApi } from '../../../contracts/api/endpoints/public-page.ts';
import type { PublicStatusPage } from '../../../contracts/api/public.ts';
import { now, serverNowMs } from '../../api/clock.ts';
import { request } from '../../api/request.ts';
import { useResource } from '../../api/use-resource.ts';
import { awaitFirstHealthCheck, derivePublicStatus, type PublicStatus } from './public-status.ts';

const POLL_MS = 2000;

async function load(signal: AbortSignal): Promise<{ readonly page: PublicStatusPage; readonly requestedAtMs: number }> {
  const requestedAtMs = serverNowMs();
  return { page: (await request(publicPageApi.get, { signal })).data, requestedAtMs };
}

export function usePublicStatus(): { readonly page: PublicStatusPage | undefined; readonly status: PublicStatus } {
  const [openedAtMs] = useState(serverNowMs);
  const { data, error } = useResource('public', load, POLL_MS);
  const { page, requestedAtMs = openedAtMs } = data.value ?? {};
  const status = derivePublicStatus(page, now.value - requestedAtMs, error.value !== undefined, now.value);
  return { page, status: awaitFirstHealthCheck(status, performance.now()) };
}
