import type { PoolClient } from 'pg';
import type { Actor } from '../../actor.ts';
import { chainHash, formatAuditEntry, type AuditEvent } from './audit-entry.ts';

/** The end of the hash chain, locked until the transaction ends. */
interface AuditHead {
  readonly seq: string;
  readonly hash: string;
  readonly at: string;
  readonly month: string;
  readonly hasPartition: boolean;
}

/** Entry times never decrease, even if the clock does, because partitions are dropped by time. */
const LOCK_HEAD = `
  WITH head AS (
    INSERT INTO audit_head (seq, at, hash) VALUES (0, date_trunc('milliseconds', clock_timestamp()), '')
    ON CONFLICT (singleton) DO UPDATE SET at = greatest(audit_head.at, excluded.at)
    RETURNING seq, hash, at AT TIME ZONE 'UTC' AS at
  )
  SELECT seq::text, hash, to_char(at, 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') AS at, to_char(at, 'YYYY-MM') AS month,
         to_regclass('audit_entries_p' || to_char(at, 'YYYYMM')) IS NOT NULL AS "hasPartition" FROM head`;

/**
 * Appends audit events. Call last in a transaction, because it locks the chain head until the commit. Lock order:
 * registry, then audit.
 */
export async function appendAudit(client: PoolClient, actor: Actor, audit: readonly AuditEvent[]): Promise<void> {
  if (audit.length === 0) return;
  const { rows } = await client.query<AuditHead>(LOCK_HEAD);
  const [head] = rows;
  if (head === undefined) throw new Error('INSERT ... RETURNING returned no row');
  if (!head.hasPartition) await createPartition(client, head.month);
  let [seq, hash] = [Number(head.seq), head.hash];
  const entries = audit.map((event) => {
    seq += 1;
    const entry = formatAuditEntry(seq, head.at, actor, event);
    hash = chainHash(hash, entry);
    return { seq, hash, entry, event };
  });
  await client.query(
    `INSERT INTO audit_entries (seq, at, actor, action, subject, entry, hash)
     SELECT seq, $1, $2, action, subject, entry, hash
     FROM unnest($3::bigint[], $4::text[], $5::text[], $6::text[], $7::text[]) AS e (seq, action, subject, entry, hash)`,
    [
      head.at,
      actor.name,
      entries.map((each) => each.seq),
      entries.map((each) => each.event.action),
      entries.map((each) => each.event.subject),
      entries.map((each) => each.entry),
      entries.map((each) => each.hash),
    ],
  );
  await client.query('UPDATE audit_head SET seq = $1, hash = $2', [seq, hash]);
}

/**
 * Creates the table and then attaches it: `CREATE TABLE ... PARTITION OF` would wait for all readers of the audit log.
 * @param month such as `2026-12`
 */
async function createPartition(client: PoolClient, month: string): Promise<void> {
  const name = `audit_entries_p${month.replace('-', '')}`;
  const from = new Date(`${month}-01T00:00:00Z`);
  const to = new Date(Date.UTC(from.getUTCFullYear(), from.getUTCMonth() + 1));
  await client.query(`CREATE TABLE ${name} (LIKE audit_entries INCLUDING ALL)`);
  await client.query(
    `ALTER TABLE audit_entries ATTACH PARTITION ${name} FOR VALUES FROM ('${from.toISOString()}') TO ('${to.toISOString()}')`,
  );
}
