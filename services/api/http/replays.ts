import { createHash } from 'node:crypto';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { z } from 'zod';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { Actor } from '../../../control/actor.ts';
import { rejectWith, type Outcome } from '../../../control/outcome.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

/** Longer than anybody tries again. */
const KEPT_S = 86_400;
/** Whoever creates something answers by then, or never. */
const LONGEST_S = 60;
const KEY = /^[\x21-\x7e]{1,200}$/;

const recordSchema = z.object({
  /** Of what was asked for. */
  asked: z.string(),
  /** Sealed, because it may hold secrets; null while it is being done. */
  answer: z.string().nullable(),
});
type ReplayRecord = z.infer<typeof recordSchema>;

/**
 * `Idempotency-Key`: who asks again for a creation, because no answer came, gets the first one. Only what was created is kept: a
 * refusal changes nothing, and may be another one the next time.
 */
export class Replays {
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;

  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async once<T>(
    request: FastifyRequest,
    reply: FastifyReply,
    { name }: Actor,
    create: () => Promise<Outcome<T>>,
  ): Promise<Outcome<T>> {
    const given = request.headers['idempotency-key'];
    if (given === undefined) return await create();
    if (typeof given !== 'string' || !KEY.test(given)) {
      return rejectWith('schema-invalid', 'Idempotency-Key is one word of at most 200 characters');
    }
    const asked = digest(`${request.method} ${request.url}\n${JSON.stringify(request.body)}`);
    const row = digest(`${name}\n${given}`);
    const key = redisKeys.idempotentResponse(row);
    const begun = await this.#redis.set(key, JSON.stringify({ asked, answer: null }), 'EX', LONGEST_S, 'NX');
    if (begun === null) {
      // It was made by the same function.
      return this.#replay(await this.#redis.get(key), asked, row, reply) as Outcome<T>;
    }
    try {
      const created = await create();
      if (!created.ok) await this.#redis.del(key);
      else {
        const answer = this.#keyRing.seal(JSON.stringify(created.value), placeOf(row));
        await this.#redis.set(key, JSON.stringify({ asked, answer } satisfies ReplayRecord), 'EX', KEPT_S);
      }
      return created;
    } catch (error) {
      await this.#redis.del(key);
      throw error;
    }
  }

  #replay(json: string | null, asked: string, row: string, reply: FastifyReply): Outcome<unknown> {
    const record = json === null ? undefined : recordSchema.parse(JSON.parse(json));
    if (record !== undefined && record.asked !== asked) {
      return rejectWith('idempotency-key-used', 'this Idempotency-Key was used for another request: choose a new one');
    }
    if (record === undefined || record.answer === null) {
      return rejectWith(
        'idempotency-key-used',
        'the first request with this Idempotency-Key is still being done: ask again in a moment',
      );
    }
    void reply.header('cache-control', 'no-store').header('idempotency-replayed', 'true');
    return { ok: true, value: JSON.parse(this.#keyRing.open(record.answer, placeOf(row))) };
  }
}

const digest = (text: string): string => createHash('sha256').update(text).digest('base64url');
const placeOf = (row: string) => ({ table: 'replays', column: 'answer', row });
