import { randomUUID } from 'node:crypto';
import type { PoolClient } from 'pg';
import type { SecurityEvent } from '../../../contracts/redis/security-event.ts';
import {
  detectClientAnomaly,
  type ClientAnomalyKind,
  type AnomalyThresholds,
  type ClientRejections,
} from '../../../core/access/client-anomalies.ts';
import { nextBlockPeriod, type BlockBackoffPolicy, type BlockPeriod } from '../../../core/limits/block-period.ts';
import { successResult } from '../../../core/result.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { nameBasedUuid } from '../../../platform/crypto/name-based-uuid.ts';
import { insertSecurityEvents } from '../../../platform/postgres/security-event-store.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import type { AuditEvent } from '../audit/audit-entry.ts';
import { changeWithAudit } from '../../change-with-audit.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';

export interface AutoBlockOptions {
  readonly limits: AnomalyThresholds;
  readonly terms: BlockBackoffPolicy;
}

interface Suspect extends ClientRejections {
  readonly address: string;
  readonly before: BlockPeriod | undefined;
}

/** An address counts as shared if an authenticated user was served from it within this interval. */
const SHARED_ADDRESS_WINDOW_MS = 600_000;

/**
 * Blocks clients that exceeded a rejection limit in the last hour; the duration doubles with each offence. A block
 * covers an account or token at one address, or an entire address unless users are signed in there. Returns the number
 * of blocks.
 */
export async function blockAbusiveClients(
  { database }: DatabaseStore,
  { limits, terms }: AutoBlockOptions,
  nowMs: number,
): Promise<Outcome<number>> {
  return await changeWithAudit(database, SYSTEM_ACTOR, 'admin', async (client) => {
    const audit: AuditEvent[] = [];
    for (const suspect of await findSuspects(client, limits, nowMs)) {
      const anomaly = detectClientAnomaly(suspect, limits);
      if (anomaly === undefined) continue;
      // Only report the anomaly: blocking a shared address would lock out its legitimate users.
      if (suspect.isShared) await insertSecurityEvents(client, [eventOf(suspect, anomaly, undefined, nowMs)]);
      else audit.push(await block(client, suspect, anomaly, nextBlockPeriod(suspect.before, terms, nowMs), nowMs));
    }
    return successResult({ result: audit.length, audit });
  });
}

interface SuspectRow {
  readonly address: string;
  readonly who: string | null;
  readonly refused: number;
  readonly missing: number;
  readonly probes: number;
  readonly wrong_passwords: number;
  readonly accounts: number;
  readonly is_shared: boolean;
  readonly offence: number | null;
  readonly until: Date | null;
}

/**
 * Finds clients with more rejections than the lowest limit since their last block ended. Loopback addresses are exempt.
 */
async function findSuspects(client: PoolClient, limits: AnomalyThresholds, nowMs: number): Promise<readonly Suspect[]> {
  const { rows } = await client.query<SuspectRow>(
    `WITH blocked AS (
       SELECT DISTINCT ON (address, who) address, who, offence, coalesce(ended_at, expires_at, 'infinity') AS until
       FROM api_blocks WHERE address IS NOT NULL AND created_at > to_timestamp($1::float8 / 1000) - interval '30 days'
       ORDER BY address, who, created_at DESC),
     suspects AS (
       SELECT r.address, r.who, sum(times)::float8 AS refused, coalesce(sum(times) FILTER (WHERE route IS NULL), 0)::float8 AS missing,
         coalesce(sum(times) FILTER (WHERE probe IS NOT NULL), 0)::float8 AS probes,
         max(b.offence) AS offence, max(b.until) AS until
       FROM api_requests r LEFT JOIN blocked b ON b.address = r.address AND b.who IS NOT DISTINCT FROM r.who
       WHERE refused AND r.time > $3 AND r.time > coalesce(b.until, '-infinity')
         AND NOT r.address <<= '127.0.0.0/8' AND r.address <> '::/64'
       GROUP BY r.address, r.who HAVING sum(times) > $2)
     SELECT address::text AS address, who, refused, missing, probes, wrong_passwords, offence, CASE WHEN isfinite(until) THEN until END AS until,
       guessed.wrong_passwords, guessed.accounts,
       EXISTS (SELECT FROM api_requests a WHERE a.address = s.address AND a.who IS NOT NULL AND NOT a.refused
         AND a.time > $4) AS is_shared
     FROM suspects s CROSS JOIN LATERAL (
       SELECT coalesce(sum(times), 0)::float8 AS wrong_passwords, count(DISTINCT tried) FILTER (WHERE tried <> '')::int AS accounts
       FROM api_requests r WHERE r.address = s.address AND s.who IS NULL AND r.tried IS NOT NULL
         AND r.time > $3 AND r.time > coalesce(s.until, '-infinity')
         AND NOT EXISTS (SELECT FROM api_requests a WHERE a.address = s.address AND a.who = 'operator:' || r.tried AND NOT a.refused
           AND a.time > $3)) guessed`,
    [
      nowMs,
      Math.min(...Object.values<number>({ ...limits })),
      new Date(nowMs - 3_600_000),
      new Date(nowMs - SHARED_ADDRESS_WINDOW_MS),
    ],
  );
  return rows.map(({ who, wrong_passwords: wrongPasswords, is_shared: isShared, offence, until, ...row }) => ({
    ...row,
    who: who ?? undefined,
    wrongPasswords,
    isShared: who === null && isShared,
    before: offence === null || until === null ? undefined : { offence, untilMs: until.getTime() },
  }));
}

async function block(
  client: PoolClient,
  suspect: Suspect,
  anomaly: ClientAnomalyKind,
  { offence, untilMs }: BlockPeriod,
  nowMs: number,
): Promise<AuditEvent> {
  const { address, who } = suspect;
  await client.query(
    `INSERT INTO api_blocks (id, address, who, reason, made_by, offence, expires_at) VALUES ($1, $2, $3, $4, 'system', $5, $6)`,
    [randomUUID(), address, who ?? null, anomaly, offence, new Date(untilMs)],
  );
  await insertSecurityEvents(client, [eventOf(suspect, anomaly, untilMs, nowMs)]);
  const after = { reason: anomaly, who: who ?? null, expires_at: new Date(untilMs).toISOString() };
  return { action: 'visitor.block', subject: `visitor:${address.replace(/\/(32|128)$/, '')}`, before: null, after };
}

/** An anomaly without a block gets a deterministic id, so that it is reported once per hour. */
function eventOf(
  suspect: Suspect,
  anomaly: ClientAnomalyKind,
  untilMs: number | undefined,
  nowMs: number,
): SecurityEvent {
  const { address, who, refused, missing, wrongPasswords, accounts } = suspect;
  const counts: Readonly<Record<ClientAnomalyKind, number>> = {
    'many-accounts': accounts,
    'wrong-passwords': wrongPasswords,
    'weak-spots': missing,
    'unknown-pages': missing,
    'refused-often': refused,
  };
  const detail = {
    count: counts[anomaly],
    ...(untilMs !== undefined && { seconds: Math.round((untilMs - nowMs) / 1000) }),
  };
  return {
    id: untilMs === undefined ? nameBasedUuid(`${anomaly}\n${address}\n${Math.floor(nowMs / HOUR_MS)}`) : randomUUID(),
    at_ms: nowMs,
    kind: anomaly,
    device: null,
    address,
    who: who ?? null,
    code: null,
    actor: 'api',
    detail,
  };
}
