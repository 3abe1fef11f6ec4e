import { limitsApi } from '../../../../contracts/api/endpoints/rules.ts';
import type { Limit } from '../../../../contracts/api/limits.ts';
import { callApi } from '../../../api/api.ts';
import { useResource } from '../../../api/use-resource.ts';
import type { Zones } from '../../../components/use-zones.ts';
import type { InboxRow } from './drafts.ts';

const REFRESH_INTERVAL_MS = 30_000;

async function loadLimitsOf(site: string, signal: AbortSignal): Promise<readonly [string, readonly Limit[]]> {
  return [site, (await callApi(limitsApi.list, { query: { site, limit: 1000 }, signal })).items];
}

/** Returns a function that gives the limits that a row will inherit, or undefined while they load. */
export function useLimits(rows: readonly InboxRow[], zones: Zones, withoutSite: readonly Limit[]) {
  const siteIdOf = ({ draft }: InboxRow): string | undefined => zones.sites.find(({ name }) => name === draft.site)?.id;
  const chosen = [...new Set(rows.flatMap((row) => siteIdOf(row) ?? []))].sort();
  const bySite = useResource(
    chosen.length === 0 ? undefined : chosen.join(' '),
    async (signal) => new Map(await Promise.all(chosen.map((site) => loadLimitsOf(site, signal)))),
    REFRESH_INTERVAL_MS,
  );
  return (row: InboxRow): readonly Limit[] | undefined => {
    const site = siteIdOf(row);
    return site === undefined ? withoutSite : bySite.data.value?.get(site);
  };
}
