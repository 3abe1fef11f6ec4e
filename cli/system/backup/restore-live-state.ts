import { Cluster } from 'ioredis';
import type { Pool } from 'pg';
import { parseTransition, TRANSITION_FIELD } from '../../../contracts/alerts/alert-transition.ts';
import { RESTORED_NOTE } from '../../../core/alerts/end-cause.ts';
import { CHECKPOINT_CURSOR_FIELD } from '../../../contracts/redis/detect-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { SERIES_POSITION_FIELD } from '../../../contracts/redis/series-checkpoint.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { AlertStore } from '../../../control/alerting/alerts/alert-store.ts';
import { CommandFailure } from '../../../platform/lifecycle/command-failure.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { scanTelltaleKeys } from '../../../platform/redis/scan-keys.ts';
import type { BackupRecord } from './records.ts';

/** Without its name, "docker compose stop" skips a demo that was started with --profile. */
const STOP_THE_DEMO = ', including the demo. With Docker Compose, run "docker compose stop demo"';

/** Services name their connections. The command line's own are `telltale-telltale`. */
export async function requireStoppedServices(redis: Redis): Promise<void> {
  for (const node of redis instanceof Cluster ? redis.nodes('master') : [redis]) {
    const clients = String(await node.client('LIST')).split('\n');
    const own = clients.filter((client) => client.includes(` db=${node.options.db ?? 0} `));
    const name = /name=(telltale-(?!telltale )\S+)/.exec(own.join('\n'))?.[1];
    if (name === undefined) continue;
    const advice = own.some((client) => client.includes(' name=telltale-demo')) ? STOP_THE_DEMO : '';
    throw new CommandFailure(
      `Telltale is running on this Redis (connection ${name}): stop all its services first${advice}`,
    );
  }
}

export async function resetProofsAndRollouts(database: Pool): Promise<void> {
  // Old probe results would show a notifier that is just starting as stopped.
  await database.query('DELETE FROM proofs');
  // The rollout may have been cancelled since the backup.
  await database.query(`UPDATE rollouts SET state = 'paused', waiting_for = NULL WHERE state = 'running'`);
}

/** Replaces Telltale's keys, except the shard count and the backup schedule. Alert transitions go to the database, where nobody is told of them. */
export async function loadRedis(redis: Redis, database: Pool, records: AsyncIterable<BackupRecord>): Promise<void> {
  // The backup schedule belongs to this installation, and goes on after a restore.
  const schedule = await redis.hget(redisKeys.installation, 'backup');
  for await (const keys of scanTelltaleKeys(redis))
    await Promise.all(keys.filter((key) => key !== redisKeys.shardCount).map((key) => redis.unlink(key)));
  if (schedule !== null) await redis.hset(redisKeys.installation, 'backup', schedule);
  let shards = 0;
  for await (const record of records) {
    if (record.type === 'start') shards = record.shards ?? 0;
    if (record.type === 'schema') break;
    if (record.type !== 'redis') continue;
    const others = record.commands.filter(([, key]) => key !== redisKeys.alerts);
    await Promise.all(others.map(([command, key, ...values]) => redis.call(command, key, ...values)));
    const transitions = record.commands.flatMap(([, key, id, ...fields]) => {
      const json = key === redisKeys.alerts ? streamFieldValue(fields.map(String), TRANSITION_FIELD) : undefined;
      const transition = parseTransition(json ?? '');
      return transition === undefined ? [] : [{ cursor: String(id), transition }];
    });
    await new AlertStore(database).store(transitions);
  }
  // The restored log is stored, but not evaluated: its alerts would be announced as live.
  for (let shard = 0; shard < shards; shard += 1) {
    const [[last] = []] = await redis.xrevrange(redisKeys.readings(shard), '+', '-', 'COUNT', 1);
    // Series start empty and are not filled, because their values may have changed since the backup.
    if (last !== undefined)
      await redis.hset(redisKeys.detect(shard), CHECKPOINT_CURSOR_FIELD, last, SERIES_POSITION_FIELD, last);
  }
}

/** Receivers may have seen later versions than the backup has, and would drop an end that repeats one of them or its id. */
const SKIPPED_VERSIONS = 100_000;

/**
 * Ends the active alerts at the time of the backup, and skips their waiting messages. Quorums are cleared, because a
 * cancelled one is a false alarm. The new `updated_at` makes the notifier send the ends that receivers need.
 */
export async function endActiveAlerts(database: Pool, createdMs: number): Promise<number> {
  const { rowCount } = await database.query(
    `WITH skipped AS (
       UPDATE deliveries SET state = 'skipped', reason = 'a backup was restored', queued_at = NULL, done_at = now()
       WHERE state = 'waiting' AND coalesce(kind, '') NOT IN ('cleared', 'cancelled')),
     ended AS (
       UPDATE alerts SET state = CASE WHEN rule_kind = 'quorum' THEN 'cleared' ELSE 'cancelled' END, version = version + $3,
         ended_at = greatest($1, updated_at), updated_at = now(), end_reason = 'lost'
       WHERE state = 'active' RETURNING *)
     INSERT INTO alert_transitions (alert_id, version, cursor, kind, actor, at, decided_at, evidence, note, severity, acknowledged_by)
     SELECT id, ended.version, 'restore:' || id, state, 'operator:telltale', CASE WHEN state = 'cleared' THEN last.at ELSE ended_at END,
       ended_at, last.evidence, $2, ended.severity, ended.acknowledged_by
     FROM ended, LATERAL (SELECT at, evidence FROM alert_transitions WHERE alert_id = id ORDER BY version DESC LIMIT 1) last`,
    [new Date(createdMs), RESTORED_NOTE, SKIPPED_VERSIONS],
  );
  return rowCount ?? 0;
}
