/** Who may move a device between sites, and how the audit log records it. */
import type { PoolClient } from 'pg';
import type { NamedRef } from '../../../contracts/api/common.ts';
import type { Actor } from '../../actor.ts';
import { errorOutcome, fieldErrorOutcome, type OperationError } from '../../outcome.ts';
import { deviceAuditSubject, type AuditEvent } from '../../security/audit/audit-entry.ts';
import { loadSites } from './site-labels.ts';

/** A device's `site`, which may be a mere label. */
type SiteName = string | null | undefined;

/** Gives the id of the site with a name; null if there is none. */
type SiteIdLookup = (name: SiteName) => string | null;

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

export interface SiteMove {
  readonly device: string;
  readonly from: SiteName;
  readonly to: SiteName;
}

/** Returns the check that every change of a device's `site` must pass. An unchanged one always passes. */
export async function loadSiteMoveCheck(
  client: Pick<PoolClient, 'query'>,
  actor: Actor,
): Promise<(move: SiteMove) => OperationError | undefined> {
  const sites = await loadSites(client, null);
  const byName = new Map<SiteName, NamedRef>(sites.map((site) => [site.name, site]));
  const byVariant = new Map<SiteName, NamedRef>([
    ...sites.map((site) => [site.id, site] as const),
    ...sites.map((site) => [site.name.toLowerCase(), site] as const),
  ]);
  return ({ device, from, to }) => {
    if (from === to) return undefined;
    const joined = byName.get(to);
    const meant = byVariant.get(to?.toLowerCase());
    const refusal =
      checkAccess(actor, `${device} would leave`, byName.get(from)) ??
      checkAccess(actor, `${device} would join`, joined);
    if (refusal !== undefined || joined !== undefined || meant === undefined) return refusal;
    const fix = hasAccess(actor, meant) ? `write "${meant.name}" to put ${device} in that site` : 'choose another';
    return fieldErrorOutcome('site', `"${to}" looks like a site, but would be only a label: ${fix}`).error;
  };
}

const hasAccess = ({ zones }: Actor, site: NamedRef): boolean => zones === null || zones.includes(site.id);

/** Moving a device needs access to both the site that it leaves and the one that it joins. */
function checkAccess(actor: Actor, move: string, site: NamedRef | undefined): OperationError | undefined {
  if (site === undefined || hasAccess(actor, site)) return undefined;
  const detail = `${move} the site "${site.name}", to which ${actor.name} has no access: ask a global admin`;
  return errorOutcome('forbidden', detail, [{ pointer: '/site', detail }]).error;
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
