import { serialiseTriggerLogEntry, type TriggerLogEntry } from '../../../contracts/redis/trigger.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { ReadingLogPosition } from '../../../core/alerts/alert-state.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { defineLuaScript, type RedisScript } from '../../../platform/redis/script.ts';
import { StaleFencingTokenError, type LeaseFence } from '../../../platform/redis/alert-log/alert-log.ts';

export interface TriggerAppendRequest {
  readonly cause: ReadingLogPosition;
  readonly logged: TriggerLogEntry;
}

/** Appends to the trigger stream. Each cause is appended once, however often the log is replayed. */
export class TriggerLog {
  readonly #append: RedisScript;
  readonly #raiseFence: RedisScript;

  constructor(redis: Redis) {
    this.#append = defineLuaScript(redis, 'ttAppendTrigger', 'append-trigger.lua', import.meta.url);
    this.#raiseFence = defineLuaScript(
      redis,
      'ttRaiseFence',
      '../../../platform/redis/raise-fence.lua',
      import.meta.url,
    );
  }

  /** Fences writers with older tokens. Rejects with a StaleFencingTokenError if a newer token has already taken over. */
  async takeOver(fence: LeaseFence): Promise<void> {
    if ((await this.#raiseFence([redisKeys.triggerFence], [fence.lease, fence.token])) !== 1)
      throw new StaleFencingTokenError(fence);
  }

  /** Returns whether the trigger was new. Rejects with a StaleFencingTokenError if a newer token has taken over. */
  async append({ cause, logged }: TriggerAppendRequest, fence: LeaseFence): Promise<boolean> {
    const { rule, device } = logged.news.trigger;
    const reply = await this.#append(
      [redisKeys.triggers, redisKeys.triggerCauses, redisKeys.triggerFence],
      [
        `${rule}|${device}`,
        cause.entryMs,
        cause.entrySeq,
        cause.index,
        serialiseTriggerLogEntry(logged),
        fence.lease,
        fence.token,
      ],
    );
    const [outcome] = Array.isArray(reply) ? (reply as readonly unknown[]) : [];
    if (outcome === 'fenced') throw new StaleFencingTokenError(fence);
    return outcome === 'appended';
  }
}
