import { auditIntegritySchema, type AuditIntegrity } from '../../../contracts/api/security.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import type { Stores } from '../../stores.ts';
import { verifyAudit } from './verify-audit.ts';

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
