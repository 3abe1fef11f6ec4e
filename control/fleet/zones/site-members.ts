/** Who may move a device between sites, and how the audit log records it. */
import type { PoolClient } from 'pg';
import type { Actor } from '../../actor.ts';
import { errorOutcome, type OperationError } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';

/** A device's `site`, which may be a mere label. */
type SiteName = string | null | undefined;

/** Gives the id of the site with a name; null if there is none. */
export type SiteIdLookup = (name: SiteName) => string | null;

export async function loadSiteIds(
  client: Pick<PoolClient, 'query'>,
  names: readonly SiteName[],
): Promise<SiteIdLookup> {
  const wanted = [...new Set(names.filter((name) => typeof name === 'string'))];
  if (wanted.length === 0) return () => null;
  const { rows } = await client.query<{ id: string; name: string }>(
    'SELECT id, name FROM zones WHERE is_site AND name = ANY($1)',
    [wanted],
  );
  const ids = new Map<SiteName, string>(rows.map(({ id, name }) => [name, id]));
  return (name) => ids.get(name) ?? null;
}

/** Moving a device needs access to both the site that it leaves and the one that it joins. */
export function checkSiteMove(
  { name: actor, zones }: Actor,
  siteIdOf: SiteIdLookup,
  { device, from, to }: { readonly device: string; readonly from: SiteName; readonly to: SiteName },
): OperationError | undefined {
  if (zones === null || from === to) return undefined;
  for (const [verb, name] of [
    ['leave', from],
    ['join', to],
  ]) {
    const id = siteIdOf(name);
    if (id === null || zones.includes(id)) continue;
    const detail = `${device} would ${verb} the site "${name}", to which ${actor} has no access: ask a global admin`;
    return errorOutcome('forbidden', detail, [{ pointer: '/site', detail }]).error;
  }
  return undefined;
}

/** The entry of a device that joins or leaves a site because the site itself was added, renamed or deleted. */
export function membershipEvent(device: string, from: string | null, to: string | null): AuditEvent {
  return {
    action: 'device.change',
    subject: deviceAuditSubject(device),
    before: { site_id: from },
    after: { site_id: to },
  };
}
