import type { PoolClient } from 'pg';

/** @param site SQL for the site's id */
export const siteUsersSql = (site: string): string => `
  SELECT 'the route ' || id AS object FROM routes WHERE definition->'zones' ? ${site}
  UNION ALL SELECT 'the channel ' || id FROM channels WHERE ${site} = ANY(zones)
  UNION ALL SELECT 'the account ' || handle FROM accounts WHERE ${site} = ANY(zones)
  UNION ALL SELECT 'the API token ' || id FROM machine_tokens
    WHERE ${site} = ANY(zones) AND revoked_at IS NULL AND (expires_at <= now()) IS NOT TRUE
  UNION ALL SELECT 'the invitation ' || id FROM invitations WHERE ${site} = ANY(zones) AND expires_at > now()
  UNION ALL SELECT 'the report schedule ' || id FROM report_schedules WHERE ${site} = ANY(sites)
  ORDER BY object`;

/**
 * Describes everything but rules that names a site. Once the site is deleted, these would silently select nothing, and a
 * later site with the same id would inherit them.
 */
export async function listSiteUsers(client: PoolClient, id: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ object: string }>(siteUsersSql('$1'), [id]);
  return rows.map(({ object }) => object);
}
