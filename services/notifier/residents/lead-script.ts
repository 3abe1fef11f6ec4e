import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineTransientScript, type RedisScript } from '../../../platform/redis/script.ts';

/** In its own module, because the bundler points `import.meta.url` of a module that starts a thread at the bundles. */
export const defineLeadScript = (redis: Redis): RedisScript =>
  defineTransientScript(redis, 'ttLeadPush', 'lead.lua', import.meta.url);
