import type { Pool } from 'pg';
import { auditIntegritySchema, type AuditIntegrity } from '../../../contracts/api/security.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { successResult } from '../../../core/result.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { checkRole, type Actor, SYSTEM_ACTOR } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { loadAuditCheckpoint } from './audit-checkpoint.ts';
import { chainHash } from './audit-entry.ts';

export interface AuditChainBreak {
  readonly seq: number;
  readonly reason: string;
}

interface AuditCheck {
  /** Number of entries verified, starting at `first`. Older entries were dropped by retention. */
  readonly entries: number;
  readonly first: number;
  readonly broken: AuditChainBreak | null;
}

interface AuditRow {
  readonly seq: number;
  readonly at: string;
  readonly actor: string;
  readonly action: string;
  readonly subject: string;
  readonly entry: string;
  readonly hash: string;
}

interface AuditEnds {
  readonly seq: number;
  readonly hash: string;
  readonly anchorSeq: number;
  readonly anchorHash: string;
}

/** Small pages let other queries run in between on the embedded database. */
const PAGE_SIZE = 1000;

/**
 * Verifies the entire hash chain and reports the first break. A chain that was rewritten from scratch is detected by
 * the checkpoint in Redis.
 */
export async function verifyAudit(
  { database, redis }: Pick<Stores, 'database'> & Partial<Stores>,
  actor: Actor,
): Promise<Outcome<AuditCheck>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  for (;;) {
    const ends = await loadEnds(database);
    const checkpoint = redis === undefined ? undefined : await loadAuditCheckpoint(redis);
    const check = await followChain(database, ends, checkpoint);
    // If a partition was dropped during the scan, a break may be spurious: retry.
    const isSame = (await loadEnds(database)).anchorSeq === ends.anchorSeq;
    if (check.broken === null || isSame) return successResult(check);
  }
}

async function loadEnds(database: Pool): Promise<AuditEnds> {
  const { rows } = await database.query<AuditEnds>(
    `SELECT seq::float8 AS seq, hash, anchor_seq::float8 AS "anchorSeq", anchor_hash AS "anchorHash" FROM audit_head`,
  );
  return rows[0] ?? { seq: 0, hash: '', anchorSeq: 0, anchorHash: '' };
}

async function followChain(
  database: Pool,
  { seq: last, hash: lastHash, anchorSeq, anchorHash }: AuditEnds,
  checkpoint: { readonly seq: number; readonly hash: string } | undefined,
): Promise<AuditCheck> {
  let [seq, hash] = [anchorSeq, anchorHash];
  const stop = (at: number, reason: string): AuditCheck => {
    return { entries: seq - anchorSeq, first: anchorSeq + 1, broken: { seq: at, reason } };
  };
  for (let after = -1; ;) {
    const rows = await loadPage(database, after);
    for (const row of rows) {
      if (row.seq !== seq + 1) return stop(seq + 1, `expected entry ${seq + 1} but found ${row.seq}`);
      const reason = checkEntry(row, hash);
      if (reason !== undefined) return stop(row.seq, reason);
      if (row.seq === checkpoint?.seq && row.hash !== checkpoint.hash) {
        return stop(row.seq, 'the checkpoint in Redis differs: the entries up to this one were rewritten');
      }
      [seq, hash] = [row.seq, row.hash];
    }
    after = seq;
    if (rows.length < PAGE_SIZE) break;
  }
  if (seq < last || (seq === last && hash !== lastHash)) return stop(seq + 1, `the newest entry, ${last}, is missing`);
  if (checkpoint !== undefined && checkpoint.seq > seq)
    return stop(seq + 1, `the checkpoint in Redis is entry ${checkpoint.seq}: the end is missing`);
  return { entries: seq - anchorSeq, first: anchorSeq + 1, broken: null };
}

/** Starts at `after` and skips one row, so that a duplicate sequence number is still detected. */
async function loadPage(database: Pool, after: number): Promise<readonly AuditRow[]> {
  const { rows } = await database.query<AuditRow>(
    `SELECT seq::float8 AS seq, to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') AS at, actor, action, subject, entry, hash
     FROM audit_entries WHERE seq >= $1 ORDER BY seq, at OFFSET $2 LIMIT $3`,
    [after, after < 0 ? 0 : 1, PAGE_SIZE],
  );
  return rows;
}

/** Checks the entry's hash, and that the indexed columns match the hashed text. */
function checkEntry({ entry, hash, ...columns }: AuditRow, previous: string): string | undefined {
  if (chainHash(previous, entry) !== hash) return 'its text or its hash was altered, or an entry before it';
  const hashed = JSON.parse(entry) as Readonly<Record<string, unknown>>;
  const other = Object.entries(columns).find(([name, value]) => hashed[name] !== value);
  return other === undefined ? undefined : `the column ${other[0]} was altered`;
}

const CHECK_INTERVAL_MS = 3_600_000;

/** Verifies the audit chain at most once an hour and caches the result in Redis. */
export async function refreshAuditIntegrity(stores: Stores, nowMs: number): Promise<void> {
  const last = await loadAuditIntegrity(stores.redis);
  if (last !== null && nowMs - Date.parse(last.proved_at) < CHECK_INTERVAL_MS) return;
  const checked = await verifyAudit(stores, SYSTEM_ACTOR);
  if (!checked.ok) return;
  const { entries, broken } = checked.value;
  const result: AuditIntegrity = { entries, proved_at: new Date(nowMs).toISOString(), broken };
  await stores.redis.set(redisKeys.auditVerification, JSON.stringify(result));
}

/** Returns the cached result, or null before the first check. */
export async function loadAuditIntegrity(redis: Redis): Promise<AuditIntegrity | null> {
  const json = await redis.get(redisKeys.auditVerification);
  return json === null ? null : auditIntegritySchema.parse(JSON.parse(json));
}
