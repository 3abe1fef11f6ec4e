import { randomUUID } from 'node:crypto';
import type { Pool } from 'pg';
import type { NewClientBlock, ClientBlock } from '../../../contracts/api/security.ts';
import { successResult } from '../../../core/result.ts';
import { insertSecurityEvents } from '../../../platform/postgres/security-event-store.ts';
import { checkRole, type Actor } from '../../actor.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import { errorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { parseBlockedNetwork, operatorBlockEvent } from '../blocks/block-network.ts';
import { networkContains, isWideNetwork, type IpNetwork } from '../blocks/ip-network.ts';

type BlockTarget = { readonly network: IpNetwork } | { readonly country: string };

/** Blocks an address, network or country from the API and console. Device ingest is not affected. */
export async function blockClient(
  { database }: DatabaseStore,
  actor: Actor,
  { whom, reason, for_s: forS }: NewClientBlock,
): Promise<Outcome<ClientBlock>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const parsed = parseTarget(whom, actor);
  if (!parsed.ok) return parsed;
  const address = 'network' in parsed.value ? parsed.value.network.text.replace(/\/(32|128)$/, '') : null;
  const country = 'country' in parsed.value ? parsed.value.country : null;
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    await client.query(
      'UPDATE api_blocks SET ended_at = now() WHERE ended_at IS NULL AND (address = $1 OR country = $2)',
      [address, country],
    );
    const { rows } = await client.query<{ id: string; created: Date; expires: Date | null }>(
      `INSERT INTO api_blocks (id, address, country, reason, made_by, expires_at) VALUES ($1, $2, $3, $4, $5, now() + $6 * interval '1 second')
       RETURNING id, created_at AS created, expires_at AS expires`,
      [randomUUID(), address, country, reason, actor.name, forS],
    );
    const [row] = rows;
    if (row === undefined) throw new Error('INSERT ... RETURNING returned no row');
    const { id, created, expires } = row;
    const detail = forS === null ? {} : { seconds: forS };
    if (address !== null)
      await insertSecurityEvents(client, [operatorBlockEvent('operator-blocked', address, null, detail)]);
    const after = { reason, expires_at: expires?.toISOString() ?? null };
    return successResult({
      result: { id, address, country, who: null, made_by: actor.name, created_at: created.toISOString(), ...after },
      audit: [{ action: 'visitor.block', subject: `visitor:${address ?? country ?? ''}`, before: null, after }],
    });
  });
}

export async function unblockClient({ database }: DatabaseStore, actor: Actor, id: string): Promise<Outcome<null>> {
  return await changeWithAudit(database, actor, 'admin', async (client) => {
    const { rows } = await client.query<{ address: string | null; country: string | null; reason: string | null }>(
      `UPDATE api_blocks SET ended_at = now() WHERE id = $1 AND ended_at IS NULL AND (expires_at IS NULL OR expires_at > now())
       RETURNING address::text AS address, country, reason`,
      [id],
    );
    const [ended] = rows;
    if (ended === undefined) return errorOutcome('not-found', `there is no block ${id}`);
    const { address, country, reason } = ended;
    if (address !== null) await insertSecurityEvents(client, [operatorBlockEvent('operator-unblocked', address)]);
    const subject = `visitor:${address ?? country ?? ''}`;
    return successResult({
      result: null,
      audit: [{ action: 'visitor.unblock', subject, before: { reason }, after: null }],
    });
  });
}

/** Lifts the automatic blocks of an address after a user has authenticated from it. */
export async function liftAutomaticBlocks(
  { database }: DatabaseStore,
  actor: Actor,
  address: string,
): Promise<Outcome<number>> {
  return await changeWithAudit(database, actor, 'viewer', async (client) => {
    const { rows } = await client.query<{ reason: string | null }>(
      `UPDATE api_blocks SET ended_at = now() WHERE address = $1 AND made_by = 'system' AND ended_at IS NULL AND expires_at > now()
       RETURNING reason`,
      [address],
    );
    const subject = `visitor:${address}`;
    const audit = rows.map(
      ({ reason }) => ({ action: 'visitor.unblock', subject, before: { reason }, after: null }) as const,
    );
    return successResult({ result: rows.length, audit });
  });
}

function parseTarget(whom: string, { from }: Actor): Outcome<BlockTarget> {
  const invalid = (detail: string) => errorOutcome('schema-invalid', detail, [{ pointer: '/whom', detail }]);
  if (/^[A-Za-z]{2}$/.test(whom)) return successResult({ country: whom.toUpperCase() });
  const network = parseBlockedNetwork(whom);
  if (!network.ok) return invalid(network.error.detail);
  if (isWideNetwork(network.value))
    return errorOutcome('network-too-wide', `${whom} is very wide and may lock out your own users`);
  if (from !== null && networkContains(network.value, from)) return invalid(`${whom} includes your own address`);
  return successResult({ network: network.value });
}

type Row = Omit<ClientBlock, 'created_at' | 'expires_at'> & {
  readonly created_at: Date;
  readonly expires_at: Date | null;
};

/** SQL expression that formats an address or network, omitting the prefix length of a single address. */
export const formatIpAddressSql = (column: string): string =>
  `CASE WHEN masklen(${column}) = CASE family(${column}) WHEN 4 THEN 32 ELSE 128 END THEN host(${column}) ELSE ${column}::text END`;

/** Lists the active API blocks, newest first. Ingest has a separate list; see control/security/blocks. */
export async function listClientBlocks(stores: DatabaseStore, actor: Actor): Promise<Outcome<readonly ClientBlock[]>> {
  const forbidden = checkRole('admin', actor);
  return forbidden === undefined
    ? successResult(await loadClientBlocks(stores.database))
    : { ok: false, error: forbidden };
}

/** Loads the active API blocks without a role check, for enforcement. */
export async function loadClientBlocks(database: Pick<Pool, 'query'>): Promise<readonly ClientBlock[]> {
  const { rows } = await database.query<Row>(
    `SELECT id, ${formatIpAddressSql('address')} AS address, country, who, reason, made_by, created_at, expires_at FROM api_blocks
     WHERE ended_at IS NULL AND (expires_at IS NULL OR expires_at > now()) ORDER BY created_at DESC, id`,
  );
  return rows.map(toClientBlock);
}

function toClientBlock({ created_at: createdAt, expires_at: expiresAt, ...block }: Row): ClientBlock {
  return { ...block, created_at: createdAt.toISOString(), expires_at: expiresAt?.toISOString() ?? null };
}
