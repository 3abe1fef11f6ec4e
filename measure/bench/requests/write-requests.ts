import type { Pool } from 'pg';
import { PartitionCreator } from '../../../platform/postgres/partitions.ts';

const DAY_MS = 86_400_000;

/**
 * Writes realistic traffic: one office address with half the requests, a few hundred other addresses, and rejected
 * anonymous clients.
 */
export async function writeRequests(
  database: Pool,
  { requests, days }: { readonly requests: number; readonly days: number },
  stop: AbortSignal,
): Promise<number> {
  const firstMs = Math.floor(Date.now() / DAY_MS) * DAY_MS - (days - 1) * DAY_MS;
  const starts = Array.from({ length: days }, (_, day) => firstMs + day * DAY_MS);
  await new PartitionCreator(database).ensureFor(
    'api_requests',
    starts.map((ms) => ms * 1000),
  );
  const perDay = Math.ceil(requests / days);
  for (const [day, startMs] of starts.entries()) {
    stop.throwIfAborted();
    const count = Math.min(perDay, requests - day * perDay);
    // Today's requests stop at the current time.
    const lengthMs = Math.min(DAY_MS, Date.now() - startMs);
    await database.query(
      `INSERT INTO api_requests (time, id, address, method, route, probe, status, refused, who, tried, country, city, times)
       SELECT to_timestamp($1::float8 / 1000) + n * $2::float8 / $3::int * interval '1 millisecond', n,
         CASE WHEN is_anonymous THEN '203.0.113.0'::inet + n % 200 WHEN n % 2 = 0 THEN '10.0.0.1' ELSE '10.1.0.0'::inet + n % 400 END, 'GET',
         CASE WHEN is_anonymous AND n % 3 = 0 THEN NULL WHEN n % 50021 = 0 THEN '/v1/rare' WHEN n % 4 = 0 THEN '/v1/alerts' ELSE '/v1/route-' || n % 90 END,
         NULL, CASE WHEN is_anonymous THEN 401 ELSE 200 END, is_anonymous,
         CASE WHEN NOT is_anonymous THEN 'operator:person-' || n % 60 END, CASE WHEN n % 5000 = 0 THEN 'ana' END,
         CASE WHEN n % 1000 = 7 THEN 'GT' ELSE 'MX' END, NULL, 1
       FROM (SELECT n, n % 25 = 0 AS is_anonymous FROM generate_series(0, $3::int - 1) n) made`,
      [startMs, lengthMs, count],
    );
  }
  await database.query(
    `INSERT INTO api_visits (time, address, who, answered, refused, country, city)
     SELECT date_trunc('hour', time, 'UTC'), address, coalesce(who, ''), count(*) FILTER (WHERE NOT refused), count(*) FILTER (WHERE refused),
       max(country), NULL FROM api_requests WHERE time > now() - interval '3 days' GROUP BY 1, 2, 3`,
  );
  await database.query('VACUUM ANALYZE api_requests, api_visits');
  const { rows } = await database.query<{ count: number }>('SELECT count(*)::float8 AS count FROM api_requests');
  return rows[0]?.count ?? 0;
}
