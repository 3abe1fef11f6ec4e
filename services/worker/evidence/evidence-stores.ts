import type { Pool } from 'pg';
import type { Redis } from '../../../platform/redis/open-redis.ts';

export interface EvidenceStores {
  readonly redis: Redis;
  readonly read: Pool;
  readonly write: Pool;
}
