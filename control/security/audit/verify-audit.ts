import type { Pool } from 'pg';
import { accept } from '../../../core/result.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { Stores } from '../../stores.ts';
import { chainHash } from './audit-entry.ts';
import { loadNewestHash } from './newest-hash.ts';

/** What is wrong at the first entry that does not follow from those before it. */
export interface AuditBreak {
  readonly seq: number;
  readonly reason: string;
}

export interface AuditCheck {
  /** How many were read, from `first` on: what is older was dropped. */
  readonly entries: number;
  readonly first: number;
  readonly broken: AuditBreak | null;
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

/** A page is read within some milliseconds: whoever else needs the embedded database comes in between. */
const READ_AT_ONCE = 1000;

/**
 * Reads the whole chain and finds the first break. Whoever can write the database can also write the whole chain anew: that shows in the
 * newest hash that Redis has.
 */
export async function verifyAudit(
  { database, redis }: Pick<Stores, 'database'> & Partial<Stores>,
  actor: Actor,
): Promise<Outcome<AuditCheck>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  for (;;) {
    const ends = await loadEnds(database);
    const known = redis === undefined ? undefined : await loadNewestHash(redis);
    const check = await followChain(database, ends, known);
    // Somebody has dropped a partition while it was read.
    const isSame = (await loadEnds(database)).anchorSeq === ends.anchorSeq;
    if (check.broken === null || isSame) return accept(check);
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
  known: { readonly seq: number; readonly hash: string } | undefined,
): Promise<AuditCheck> {
  let [seq, hash] = [anchorSeq, anchorHash];
  const stop = (at: number, reason: string): AuditCheck => {
    return { entries: seq - anchorSeq, first: anchorSeq + 1, broken: { seq: at, reason } };
  };
  for (let after = -1; ;) {
    const rows = await loadPage(database, after);
    for (const row of rows) {
      if (row.seq !== seq + 1) return stop(seq + 1, `${seq + 1} should come, and it is ${row.seq}`);
      const reason = findMistake(row, hash);
      if (reason !== undefined) return stop(row.seq, reason);
      if (row.seq === known?.seq && row.hash !== known.hash) {
        return stop(row.seq, 'Redis knows another one: the entries up to it were written anew');
      }
      [seq, hash] = [row.seq, row.hash];
    }
    after = seq;
    if (rows.length < READ_AT_ONCE) break;
  }
  if (seq < last || (seq === last && hash !== lastHash))
    return stop(seq + 1, `the newest entry is ${last}, and it is not there`);
  if (known !== undefined && known.seq > seq)
    return stop(seq + 1, `Redis knows entry ${known.seq}: the end is missing`);
  return { entries: seq - anchorSeq, first: anchorSeq + 1, broken: null };
}

/** From the last one on, which is left out: another one with its number is not. */
async function loadPage(database: Pool, after: number): Promise<readonly AuditRow[]> {
  const { rows } = await database.query<AuditRow>(
    `SELECT seq::float8 AS seq, to_char(at AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.MS"Z"') AS at, actor, action, subject, entry, hash
     FROM audit_entries WHERE seq >= $1 ORDER BY seq, at OFFSET $2 LIMIT $3`,
    [after, after < 0 ? 0 : 1, READ_AT_ONCE],
  );
  return rows;
}

/** The text is what was hashed; the other columns have to say the same. */
function findMistake({ entry, hash, ...columns }: AuditRow, previous: string): string | undefined {
  if (chainHash(previous, entry) !== hash) return 'its text or its hash was altered, or an entry before it';
  const said = JSON.parse(entry) as Readonly<Record<string, unknown>>;
  const other = Object.entries(columns).find(([name, value]) => said[name] !== value);
  return other === undefined ? undefined : `the column ${other[0]} was altered`;
}
