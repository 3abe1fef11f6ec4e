import type { Pool, PoolClient } from 'pg';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { firstDueMsOf, type Delivery } from '../../../core/notifications/delivery.ts';
import { inTransaction } from '../../../platform/postgres/transaction.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { DeliveryDetails, DeliveryHistoryBatch } from './history-entry.ts';

const ENTRY_BATCH_SIZE = 200;
const ROW_BATCH_SIZE = 1000;

const timeOf = (column: string): string => `to_timestamp(${column} / 1000)`;

/** A waiting row gets a `queued_at`, because rows without one are imported as new deliveries. */
const UPSERT_DELIVERIES = `
  INSERT INTO deliveries AS old (id, purpose, alert_id, alert_version, kind, severity, route_id, channel_id, recipient, about, state,
    reason, attempts, next_channels, instead_of, told_as, created_at, wanted_at, due_at, queued_at, done_at, repeated_at)
  SELECT id, purpose, alert, version, kind, severity, route, channel, recipient, about, state, note, attempts, fallbacks,
    instead_of, group_id, ${timeOf('created_ms')}, ${timeOf('due_ms')}, ${timeOf('next_ms')},
    CASE WHEN state = 'waiting' THEN ${timeOf('next_ms')} + interval '10 seconds' END, ${timeOf('done_ms')}, ${timeOf('repeated_ms')}
  FROM json_to_recordset($1) AS d (id uuid, purpose text, alert uuid, version integer, kind text, severity text, route text,
    channel text, recipient text, about jsonb, state text, note text, attempts integer, fallbacks text[], instead_of uuid,
    group_id uuid, created_ms float8, due_ms float8, next_ms float8, done_ms float8, repeated_ms float8)
  WHERE EXISTS (SELECT FROM channels c WHERE c.id = d.channel FOR KEY SHARE) ORDER BY id
  ON CONFLICT (id) DO UPDATE SET purpose = excluded.purpose, kind = excluded.kind, severity = excluded.severity,
    channel_id = excluded.channel_id, about = excluded.about, state = excluded.state, reason = excluded.reason,
    attempts = greatest(old.attempts, excluded.attempts), told_as = excluded.told_as, wanted_at = excluded.wanted_at,
    due_at = excluded.due_at, queued_at = excluded.queued_at, done_at = excluded.done_at
  WHERE (old.state <> 'delivered' OR excluded.state = 'delivered')
    AND (old.repeated_at IS NULL OR old.repeated_at < excluded.repeated_at + interval '2 milliseconds')`;

const INSERT_ATTEMPTS = `
  INSERT INTO delivery_attempts (delivery_id, attempt, channel_id, at, took_ms, failure)
  SELECT delivery, attempt, channel, ${timeOf('"atMs"')}, "tookMs", failure
  FROM json_to_recordset($1) AS a (delivery uuid, attempt integer, channel text, "atMs" float8, "tookMs" integer, failure text)
  WHERE EXISTS (SELECT FROM deliveries d WHERE d.id = a.delivery FOR KEY SHARE) ON CONFLICT DO NOTHING`;

/** Moves the history from Redis to PostgreSQL. Idempotent. */
export async function flushDeliveryHistory(redis: Redis, database: Pool): Promise<void> {
  for (;;) {
    const entries = await redis.xrange(redisKeys.notifyHistory, '-', '+', 'COUNT', ENTRY_BATCH_SIZE);
    if (entries.length === 0) return;
    await write(
      database,
      entries.map(([, fields]) => JSON.parse(streamFieldValue(fields, 'history') ?? '') as DeliveryHistoryBatch),
    );
    await redis.xdel(redisKeys.notifyHistory, ...entries.map(([id]) => id));
    if (entries.length < ENTRY_BATCH_SIZE) return;
  }
}

async function write(database: Pool, entries: readonly DeliveryHistoryBatch[]): Promise<void> {
  const latest = new Map<string, { readonly delivery: Delivery; readonly createdMs: number }>();
  for (const { atMs, deliveries } of entries) {
    for (const delivery of deliveries) {
      latest.set(delivery.id, { delivery, createdMs: latest.get(delivery.id)?.createdMs ?? atMs });
    }
  }
  for (const channel of entries.flatMap(({ channels }) => channels)) await writeChannel(database, channel);
  const rows = [...latest.values()].map(({ delivery, createdMs }) => toRow(delivery, createdMs));
  const attempts = entries.flatMap((entry) => entry.attempts);
  // One transaction, so that a reader never sees a delivery's state without the attempt that led to it.
  await inTransaction(database, async (client) => {
    await inBatches(client, UPSERT_DELIVERIES, rows);
    await inBatches(client, INSERT_ATTEMPTS, attempts);
  });
  await inBatches(
    database,
    `UPDATE drills SET ends_at = ${timeOf('a."atMs"')}, ended_by = a.id FROM json_to_recordset($1) AS a (id uuid, "atMs" float8)
     WHERE starts_at <= ${timeOf('a."atMs"')} AND ends_at > ${timeOf('a."atMs"')}`,
    entries.flatMap(({ realAlerts }) => realAlerts),
  );
}

async function inBatches(database: Pool | PoolClient, statement: string, rows: readonly object[]): Promise<void> {
  for (let start = 0; start < rows.length; start += ROW_BATCH_SIZE) {
    await database.query(statement, [JSON.stringify(rows.slice(start, start + ROW_BATCH_SIZE))]);
  }
}

/** Stores a channel's health, unless the channel has been edited since. */
async function writeChannel(
  database: Pool,
  { id, version, failure }: DeliveryHistoryBatch['channels'][number],
): Promise<void> {
  await database.query(
    'UPDATE channels SET failing_since = $3, failure = $4, disabled = disabled OR $5 WHERE id = $1 AND version = $2',
    [id, version, failure && new Date(failure.sinceMs), failure?.reason ?? null, failure?.isGone ?? false],
  );
  if (failure !== null) return;
  await database.query(
    `UPDATE deliveries SET due_at = now()
     WHERE channel_id = $1 AND alert_id IS NULL AND state = 'waiting' AND attempts > 0 AND due_at > now()`,
    [id],
  );
}

function toRow(delivery: Delivery, createdMs: number): object {
  const { id, purpose, alert, version, kind, severity, route, channel, recipient, state, note, attempts, fallbacks } =
    delivery;
  const { step, status, reason, intensity, sentVersion, arrived, isCovered, addresses, dueMs, retryMs = 0 } = delivery;
  const { placeIntensities, cause, coveredBy } = delivery;
  const about: DeliveryDetails = {
    step,
    status,
    reason,
    intensity,
    placeIntensities,
    sentVersion,
    arrived,
    isCovered,
    cause,
    coveredBy,
    addresses,
  };
  return {
    id,
    purpose,
    alert,
    version,
    kind,
    severity,
    route,
    channel,
    recipient,
    state,
    note,
    attempts,
    fallbacks,
    about,
    instead_of: delivery.insteadOf,
    group_id: delivery.groupId,
    created_ms: createdMs,
    due_ms: firstDueMsOf(delivery),
    next_ms: Math.max(dueMs, retryMs),
    done_ms: delivery.doneMs,
    repeated_ms: delivery.repeatedMs,
  };
}
