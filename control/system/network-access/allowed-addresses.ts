import type { Pool } from 'pg';
import { formatServerAddress, type ServerAddress } from '../../../core/health/address-failure.ts';
import { failureResult, successResult } from '../../../core/result.ts';
import type { Supervisor } from '../../../platform/lifecycle/supervisor.ts';
import { canonicalAddressOf, explainUnallowable } from '../../../platform/sending/web/allowed-addresses.ts';
import { checkAllZonesAccess, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

const MAX_ADDRESSES = 100;

export const ALLOWED_ADDRESSES_SQL = 'SELECT host(address) AS address, port FROM allowed_addresses ORDER BY 1, 2';

export async function loadAllowedAddresses(database: Pick<Pool, 'query'>): Promise<ServerAddress[]> {
  return (await database.query<ServerAddress>(ALLOWED_ADDRESSES_SQL)).rows;
}

const auditSubjectOf = (server: ServerAddress): string => `address:${formatServerAddress(server)}`;

/** @param networks the private networks that a setting allows */
export async function allowAddress(
  { database }: DatabaseStore,
  actor: Actor,
  given: ServerAddress,
  { supervisor, networks }: { readonly supervisor: Supervisor | undefined; readonly networks: readonly string[] },
): Promise<Outcome<null>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const obstacle = explainUnallowable(given, supervisor);
    if (obstacle !== undefined) return errorOutcome('schema-invalid', obstacle);
    if (supervisor === undefined || networks.length > 0) {
      const fix = 'add the address to TELLTALE_NOTIFIER_ALLOWED_NETWORKS (Docker Compose: NOTIFY_NETWORKS) and restart';
      return errorOutcome('decided-by-setting', `a setting decides which private servers are allowed: ${fix}`);
    }
    const server = { address: canonicalAddressOf(given.address) ?? '', port: given.port };
    const insert = 'INSERT INTO allowed_addresses VALUES ($1, $2) ON CONFLICT DO NOTHING';
    const { rowCount } = await client.query(insert, [server.address, server.port]);
    if ((await loadAllowedAddresses(client)).length > MAX_ADDRESSES)
      return errorOutcome('payload-too-large', `at most ${MAX_ADDRESSES} addresses can be allowed: remove one first`);
    const event = { action: 'address.add', subject: auditSubjectOf(server), before: null, after: server } as const;
    return successResult({ result: null, audit: rowCount === 0 ? [] : [event] });
  });
}

export async function withdrawAddress(
  { database }: DatabaseStore,
  actor: Actor,
  server: ServerAddress,
): Promise<Outcome<null>> {
  const forbidden = checkAllZonesAccess(actor);
  if (forbidden !== undefined) return failureResult(forbidden);
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const deletion = 'DELETE FROM allowed_addresses WHERE address = $1 AND port = $2';
    const { rowCount } = await client.query(deletion, [canonicalAddressOf(server.address), server.port]);
    if (rowCount === 0) return errorOutcome('not-found', `${formatServerAddress(server)} is not an allowed address`);
    return successResult({
      result: null,
      audit: [{ action: 'address.remove', subject: auditSubjectOf(server), before: { ...server }, after: null }],
    });
  });
}
