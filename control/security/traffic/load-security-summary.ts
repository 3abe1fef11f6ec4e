import type { SecurityAnomaly, SecuritySummary, ClientTraffic, ClientBlock } from '../../../contracts/api/security.ts';
import { CLIENT_ANOMALY_KINDS } from '../../../core/access/client-anomalies.ts';
import { successResult } from '../../../core/result.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { checkRole, type Actor } from '../../actor.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadClientBlocks, formatIpAddressSql } from './block-client.ts';

const HOURS = 24;
const MAX_ANOMALIES = 50;
const MAX_CLIENTS = 20;
const MAX_NAMES = 5;

/** Summarises the last 24 hours of API traffic: clients, rejections and anomalies. */
export async function loadSecuritySummary(
  { database }: DatabaseStore,
  actor: Actor,
): Promise<Outcome<Omit<SecuritySummary, 'knows_countries' | 'audit'>>> {
  const forbidden = checkRole('admin', actor);
  if (forbidden !== undefined) return { ok: false, error: forbidden };
  const nowMs = Date.now();
  const firstHourMs = Math.floor(nowMs / HOUR_MS) * HOUR_MS - (HOURS - 1) * HOUR_MS;
  const since = new Date(firstHourMs);
  const hours = await loadHours({ database }, since);
  const blocks = await loadClientBlocks(database);
  return successResult({
    now: new Date(nowMs).toISOString(),
    anomalies: [...(await loadAnomalies({ database }, since))],
    hours: Array.from({ length: HOURS }, (_, index) => {
      const fromMs = firstHourMs + index * HOUR_MS;
      const { answered = 0, refused = 0 } = hours.get(fromMs) ?? {};
      return { from: new Date(fromMs).toISOString(), answered, refused };
    }),
    visitors: [...(await loadClients({ database }, since, blocks))],
  });
}

interface Hour {
  readonly at: Date;
  readonly answered: number;
  readonly refused: number;
}

async function loadHours({ database }: DatabaseStore, since: Date): Promise<ReadonlyMap<number, Hour>> {
  const { rows } = await database.query<Hour>(
    `SELECT time AS at, sum(answered)::float8 AS answered, sum(refused)::float8 AS refused FROM api_visits WHERE time >= $1 GROUP BY time`,
    [since],
  );
  return new Map(rows.map((row) => [row.at.getTime(), row]));
}

type ClientRow = Omit<ClientTraffic, 'block'>;

async function loadClients(
  { database }: DatabaseStore,
  since: Date,
  blocks: readonly ClientBlock[],
): Promise<readonly ClientTraffic[]> {
  const { rows } = await database.query<ClientRow>(
    `WITH came AS (
       SELECT address, max(country) AS country, max(city) AS city, sum(answered + refused)::float8 AS requests, sum(refused)::float8 AS refused,
         array_agg(DISTINCT split_part(who, ':', 2)) FILTER (WHERE who LIKE 'operator:%' AND answered > 0) AS people
       FROM api_visits WHERE time >= $1 GROUP BY address ORDER BY sum(refused) DESC, sum(answered) DESC, address LIMIT ${MAX_CLIENTS})
     SELECT ${formatIpAddressSql('came.address')} AS address, country, city, requests, refused,
       coalesce(people[:${MAX_NAMES}], '{}') AS people, coalesce(cardinality(people), 0) AS people_count,
       ARRAY(SELECT DISTINCT tried FROM api_requests r WHERE r.address = came.address AND r.time >= $1 AND r.tried IS NOT NULL AND r.tried <> ''
             ORDER BY tried LIMIT ${MAX_NAMES}) AS tried
     FROM came ORDER BY refused DESC, requests DESC, came.address`,
    [since],
  );
  return rows.map((row) => ({ ...row, block: blocks.find(({ address }) => address === row.address) ?? null }));
}

interface AnomalyRow extends Omit<SecurityAnomaly, 'at'> {
  readonly at: Date;
}

/** Loads the detected anomalies, sign-ins from new countries, and stolen sessions. */
async function loadAnomalies({ database }: DatabaseStore, since: Date): Promise<readonly SecurityAnomaly[]> {
  const { rows } = await database.query<AnomalyRow>(
    `WITH found AS (
       SELECT kind, at, address, who, (detail->>'count')::float8 AS count, detail ? 'seconds' AS stopped, NULL::text AS country, '{}'::text[] AS before
       FROM security_events WHERE kind = ANY($2) AND at >= $1 AND actor = 'api'
       UNION ALL
       SELECT 'new-country', c.first_at, NULL, 'operator:' || a.handle, NULL, false, c.country,
         ARRAY(SELECT o.country FROM account_countries o WHERE o.account_id = c.account_id AND o.first_at < c.first_at ORDER BY o.first_at LIMIT 3)
       FROM account_countries c JOIN accounts a ON a.id = c.account_id WHERE c.is_other AND c.first_at >= $1
       UNION ALL
       SELECT 'session-stolen', s.ended_at, NULL, 'operator:' || a.handle, NULL, true, NULL, '{}'
       FROM sessions s JOIN accounts a ON a.id = s.account_id WHERE s.ended_why = 'stolen' AND s.ended_at >= $1
       ORDER BY at DESC LIMIT ${MAX_ANOMALIES})
     SELECT kind, at, ${formatIpAddressSql('address')} AS address, who, count, stopped, country, before,
       (SELECT name FROM machine_tokens t WHERE who = 'token:' || t.id) AS name,
       CASE WHEN kind IN ('wrong-passwords', 'many-accounts') THEN ARRAY(
         SELECT DISTINCT tried FROM api_requests r WHERE r.address = found.address AND r.time >= $1 AND r.tried <> '' ORDER BY tried LIMIT ${MAX_NAMES})
       WHEN kind = 'weak-spots' THEN ARRAY(
         SELECT DISTINCT probe FROM api_requests r WHERE r.address = found.address AND r.time >= $1 AND r.probe IS NOT NULL ORDER BY probe LIMIT ${MAX_NAMES})
       ELSE '{}' END AS tried
     FROM found ORDER BY at DESC`,
    [since, [...CLIENT_ANOMALY_KINDS]],
  );
  return rows.map((row) => ({ ...row, at: row.at.toISOString() }));
}
