import { auditIntegritySchema, type AuditIntegrity } from '../../../contracts/api/security.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { SYSTEM_ACTOR } from '../../actor.ts';
import type { Stores } from '../../stores.ts';
import { verifyAudit } from './verify-audit.ts';

const PROVED_EVERY_MS = 3_600_000;

/** Follows the whole audit, once an hour for all who want to know whether it is whole. */
export async function proveAudit(stores: Stores, nowMs: number): Promise<void> {
  const last = await loadAuditProof(stores.redis);
  if (last !== null && nowMs - Date.parse(last.proved_at) < PROVED_EVERY_MS) return;
  const checked = await verifyAudit(stores, SYSTEM_ACTOR);
  if (!checked.ok) return;
  const { entries, broken } = checked.value;
  const proof: AuditIntegrity = { entries, proved_at: new Date(nowMs).toISOString(), broken };
  await stores.redis.set(redisKeys.auditVerification, JSON.stringify(proof));
}

/** Null before the first time. */
export async function loadAuditProof(redis: Redis): Promise<AuditIntegrity | null> {
  const json = await redis.get(redisKeys.auditVerification);
  return json === null ? null : auditIntegritySchema.parse(JSON.parse(json));
}
