import { gunzipSync, gzipSync } from 'node:zlib';
import { z } from 'zod';
import { jobKindSchema, type JobKind } from '../../../contracts/api/jobs.ts';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const TTL_S = 86_400;

const PAYLOAD_KINDS = ['input', 'result', 'plan', 'report'] as const;
type JobPayloadKind = (typeof PAYLOAD_KINDS)[number];

/**
 * Stores the input, plan and result of each job, encrypted and for one day. They are kept out of the queue, whose data
 * admins can read.
 */
export class JobPayloadStore {
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;

  /** @param redis the connection of the job queue */
  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async write(kind: JobPayloadKind, job: string, content: unknown): Promise<void> {
    const packed = gzipSync(JSON.stringify(content)).toString('base64');
    const sealed = this.#keyRing.seal(packed, sealContext(kind, job));
    await this.#redis.set(redisKeys.jobPayload(kind, job), sealed, 'EX', TTL_S);
  }

  /** Returns undefined if the payload has expired or was deleted. */
  async read(kind: JobPayloadKind, job: string): Promise<unknown> {
    const sealed = await this.#redis.get(redisKeys.jobPayload(kind, job));
    if (sealed === null) return undefined;
    const packed = this.#keyRing.open(sealed, sealContext(kind, job));
    return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString());
  }

  async readResult(job: string): Promise<unknown> {
    return (await this.read('report', job)) ?? (await this.read('result', job));
  }

  /** Re-encrypts a job's payloads with the newest key. Returns how many were re-encrypted. */
  async reseal(job: string): Promise<number> {
    let count = 0;
    for (const kind of PAYLOAD_KINDS) {
      const [key, context] = [redisKeys.jobPayload(kind, job), sealContext(kind, job)];
      const sealed = await this.#redis.get(key);
      if (sealed === null || !this.#keyRing.isOutdated(sealed)) continue;
      // XX: do not recreate a payload that was deleted in the meantime.
      await this.#redis.set(key, this.#keyRing.seal(this.#keyRing.open(sealed, context), context), 'KEEPTTL', 'XX');
      count += 1;
    }
    return count;
  }

  async drop(kind: JobPayloadKind, job: string): Promise<void> {
    await this.#redis.del(redisKeys.jobPayload(kind, job));
  }
}

const sealContext = (kind: JobPayloadKind, job: string) => ({ table: 'jobs', column: kind, row: job });

export const jobDataSchema = z.object({
  kind: jobKindSchema,
  about: z.string(),
  /** `operator:<handle>` or `token:<id>`. The owner's permissions are looked up when the job runs. */
  by: z.templateLiteral([z.enum(['operator', 'token']), ':', z.string()]),
  /** True once a user has requested that the job stop. */
  stopped: z.boolean().default(false),
});
export type JobData = z.infer<typeof jobDataSchema>;

/** Releases 0.5.0 and 0.6.0 queue `past-earthquakes` with another `data.kind`. The job's name is its true kind. */
export const kindOfJob = (job: { name: string; data: JobData }) => jobKindSchema.catch(job.data.kind).parse(job.name);

/** Remove in 0.9.0, but keep reading both keys: 0.7.0 and 0.6.0 look for this kind's result only under `report`. */
export const resultKeyOf = (kind: JobKind) => (kind === 'past-earthquakes' ? 'report' : 'result');
