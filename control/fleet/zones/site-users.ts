import type { PoolClient } from 'pg';

const SELECT_USERS = `
  SELECT 'the route ' || id AS object FROM routes WHERE definition->'zones' ? $1
  UNION ALL SELECT 'the channel ' || id FROM channels WHERE $1 = ANY(zones)
  UNION ALL SELECT 'the account ' || handle FROM accounts WHERE $1 = ANY(zones)
  UNION ALL SELECT 'the API token ' || id FROM machine_tokens
    WHERE $1 = ANY(zones) AND revoked_at IS NULL AND (expires_at <= now()) IS NOT TRUE
  UNION ALL SELECT 'the invitation ' || id FROM invitations WHERE $1 = ANY(zones) AND expires_at > now()
  UNION ALL SELECT 'the report schedule ' || id FROM report_schedules WHERE $1 = ANY(sites)
  ORDER BY object`;

/**
 * Describes everything but rules that names a site. Once the site is deleted, these would silently select nothing, and a
 * later site with the same id would inherit them.
 */
export async function listSiteUsers(client: PoolClient, id: string): Promise<readonly string[]> {
  const { rows } = await client.query<{ object: string }>(SELECT_USERS, [id]);
  return rows.map(({ object }) => object);
}
