import { createHash } from 'node:crypto';
import { CALL_MUST_WAIT } from '../../../contracts/operations/channel-types/twilio.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';

const CALL_GAP_MS = 120_000;

/** Places a call, unless any channel or process has just called that number. */
export type CallLimiter = (number: string, place: () => Promise<Sent>) => Promise<Sent>;

export function createCallLimiter(redis: Redis): CallLimiter {
  return async (number, place) => {
    const key = redisKeys.notifyCall(createHash('sha256').update(number).digest('base64url'));
    // If Redis rejects the write, a second call is better than none.
    if ((await redis.set(key, '1', 'PX', CALL_GAP_MS, 'NX').catch(() => 'OK')) === null) {
      const retryAfterS = Math.max(1, Math.ceil((await redis.pttl(key)) / 1000));
      return sendFailure(CALL_MUST_WAIT, 'recipient', { retryAfterS });
    }
    const sent = await place();
    if (!sent.ok && sent.mayHaveArrived !== true) await redis.del(key).catch(() => undefined);
    return sent;
  };
}
