import type { Pool } from 'pg';

/** An entry of the API request log. Request parameters and bodies are never logged. */
export interface RequestLogEntry {
  readonly atMs: number;
  /** Tie-breaker that orders requests with the same timestamp. */
  readonly id: number;
  /** The client's IPv4 address, or the /64 prefix of its IPv6 address. */
  readonly address: string | null;
  readonly method: string;
  /** The matched route pattern, such as `/v1/devices/:id`; null if no route matched. */
  readonly route: string | null;
  /** The kind of vulnerability scan that the path suggests; see core/access/attack-patterns.ts. */
  readonly probe: string | null;
  readonly status: number;
  readonly refused: boolean;
  /** The authenticated caller: `operator:<username>` or `token:<id>`. */
  readonly who: string | null;
  /** The username of a failed sign-in; empty if no such account exists. */
  readonly tried: string | null;
  readonly country: string | null;
  readonly city: string | null;
  /** Number of identical requests merged into this entry. */
  readonly times: number;
}

/**
 * Inserts requests and updates the hourly per-client counts in one statement. The caller must have created the
 * partitions.
 */
export async function insertRequestLogEntries(database: Pool, requests: readonly RequestLogEntry[]): Promise<void> {
  if (requests.length === 0) return;
  const column = <Name extends keyof RequestLogEntry>(name: Name): RequestLogEntry[Name][] =>
    requests.map((request) => request[name]);
  await database.query(
    `WITH given AS MATERIALIZED (
       SELECT to_timestamp(at_ms / 1000) AS time, r.* FROM unnest($1::float8[], $2::int[], $3::inet[], $4::text[], $5::text[], $6::text[],
         $7::smallint[], $8::boolean[], $9::text[], $10::text[], $11::text[], $12::text[], $13::int[])
         AS r (at_ms, id, address, method, route, probe, status, refused, who, tried, country, city, times)),
     visits AS (
       INSERT INTO api_visits AS v (time, address, who, answered, refused, country, city)
       SELECT date_trunc('hour', time, 'UTC'), address, coalesce(who, ''), coalesce(sum(times) FILTER (WHERE NOT refused), 0),
         coalesce(sum(times) FILTER (WHERE refused), 0), max(country), max(city)
       FROM given WHERE address IS NOT NULL GROUP BY 1, 2, 3 ORDER BY 1, 2, 3
       ON CONFLICT (time, address, who) DO UPDATE SET answered = v.answered + excluded.answered,
         refused = v.refused + excluded.refused, country = coalesce(excluded.country, v.country), city = coalesce(excluded.city, v.city))
     INSERT INTO api_requests (time, id, address, method, route, probe, status, refused, who, tried, country, city, times)
     SELECT time, id, address, method, route, probe, status, refused, who, tried, country, city, times FROM given`,
    [
      column('atMs'),
      column('id'),
      column('address'),
      column('method'),
      column('route'),
      column('probe'),
      column('status'),
      column('refused'),
      column('who'),
      column('tried'),
      column('country'),
      column('city'),
      column('times'),
    ],
  );
}
