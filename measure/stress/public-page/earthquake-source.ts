import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { quorumRuleSchema } from '../../../core/detection/rules/rule.ts';
import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const RULE = quorumRuleSchema.parse({
  ...{
    kind: 'quorum',
    id: 'earthquake',
    version: 1,
    headline: 'Earthquake',
    severity: 'Severe',
    triggers: ['shaking'],
  },
  ...{ k: 4, within_m: 40_000, window_s: 1, wave: { fast_m_s: 6000, slow_m_s: 3500 } },
});
/** Near Puebla: the many towns around it make the response large. */
const EPICENTRE = { lat: 18.9, lon: -98.6 };

/** Writes an earthquake and its rule to Redis as a worker does, and returns the alert id. */
export async function raiseEarthquake(redis: Redis): Promise<string> {
  await redis.hset(redisKeys.rules, RULE.id, JSON.stringify(RULE));
  const nowMs = Date.now();
  const origin = { ...EPICENTRE, depth_m: 10_000, time_us: nowMs * 1000, error_m: 2000 };
  const raised = await new AlertLog(redis).append(
    {
      cause: { entryMs: nowMs, entrySeq: 0, index: 0 },
      transition: {
        ...{ rule: RULE.id, rule_kind: RULE.kind, headline: RULE.headline, severity: RULE.severity, status: 'Actual' },
        ...{ subject: `${nowMs}-0`, kind: 'raised', actor: 'detection', at_us: origin.time_us, position: EPICENTRE },
        zones: [],
        evidence: { rule_version: 1, limit: 4, measure: 4, origin, readings: [] },
      },
    },
    { lease: 'operator', token: 0 },
  );
  if (raised === undefined) throw new Error('the earthquake was not raised');
  return raised.alert_id;
}
