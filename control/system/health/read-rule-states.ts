import { parseDetectionCheckpoint, ruleStateField } from '../../../contracts/redis/detect-checkpoint.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { shardOf } from '../../../contracts/redis/shard.ts';
import { parseRuleStateKey } from '../../../core/detection/engine/rule-state-store.ts';
import type { DeviceStates, RuleStates } from '../../../core/health/device-states.ts';
import type { RuleCoverageAnalyser } from '../../../core/health/rule-coverage-analyser.ts';
import type { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Bounds the states of each kind that one check reads. */
const MAX_STATES = 2000;

const keyOf = (rule: string, device: string): string => `${rule}|${device}`;

/** Reads, from the workers' checkpoints, the states of cancelled alerts and of absence rules for devices without a last contact. */
export async function readRuleStates(
  redis: Redis,
  alerts: AlertLog,
  model: RuleCoverageAnalyser,
  devices: DeviceStates,
): Promise<RuleStates> {
  const rules = model.alerting.filter((rule) => rule.kind !== 'quorum');
  const ids = new Set(rules.map(({ id }) => id));
  const statuses = await alerts.readStatuses();
  const cancelled = [...statuses.cancelled].filter((key) => ids.has(parseRuleStateKey(key).rule));
  // A worker starts the timer of every device whose last contact it knows, though its checkpoint shows that only later.
  const hasContact = (device: string): boolean => devices.lastSeenMs(device) !== undefined;
  const unseen = rules
    .filter(({ kind }) => kind === 'absence')
    .flatMap((rule) =>
      model
        .eligibleDevicesOf(rule)
        .filter(({ id }) => !hasContact(id))
        .map(({ id }) => keyOf(rule.id, id)),
    );
  const states = await readCheckpointStates(redis, [...cancelled.slice(0, MAX_STATES), ...unseen.slice(0, MAX_STATES)]);
  const suppressed = new Map<string, Set<string>>();
  for (const key of cancelled) {
    const state = states.get(key);
    if (state?.raised !== true || state.held === true) continue;
    const { rule, device } = parseRuleStateKey(key);
    suppressed.set(rule, (suppressed.get(rule) ?? new Set<string>()).add(device));
  }
  const unread = new Set(unseen.slice(MAX_STATES));
  return {
    suppressed,
    active: statuses.active,
    ends: statuses.ends,
    countsSilence: (rule, device) => {
      if (hasContact(device)) return true;
      const state = states.get(keyOf(rule, device));
      return (state?.kind === 'absence' && state.heardUs !== undefined) || unread.has(keyOf(rule, device));
    },
  };
}

async function readCheckpointStates(redis: Redis, keys: readonly string[]) {
  const shards = keys.length === 0 ? 0 : Number((await redis.get(redisKeys.shardCount)) ?? 0);
  const found = await Promise.all(
    Array.from({ length: shards }, async (_, shard) => {
      const fields = keys.filter((key) => shardOf(parseRuleStateKey(key).device, shards) === shard).map(ruleStateField);
      const values = fields.length === 0 ? [] : await redis.hmget(redisKeys.detect(shard), ...fields);
      return fields.flatMap((field, index) => (values[index] ? [[field, values[index]] as const] : []));
    }),
  );
  return parseDetectionCheckpoint(Object.fromEntries(found.flat())).states;
}
