import type { Pool } from 'pg';
import type { Redis } from '../platform/redis/open-redis.ts';

/** Open connections to the data stores. Each operation declares only those that it uses. */
export interface Stores {
  readonly database: Pool;
  readonly redis: Redis;
}

export type DatabaseStore = Pick<Stores, 'database'>;
