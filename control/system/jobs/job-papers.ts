import { gunzipSync, gzipSync } from 'node:zlib';
import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';

const KEPT_S = 86_400;

const PAPERS = ['input', 'result', 'plan'] as const;
export type Paper = (typeof PAPERS)[number];

/**
 * What a job is given and what it answers. Jobs themselves hold ids alone, because whoever looks after queues reads them; papers are
 * sealed, and gone after a day.
 */
export class JobPapers {
  readonly #redis: Redis;
  readonly #keyRing: KeyRing;

  /** @param redis that of the jobs */
  constructor(redis: Redis, keyRing: KeyRing) {
    this.#redis = redis;
    this.#keyRing = keyRing;
  }

  async write(paper: Paper, job: string, content: unknown): Promise<void> {
    const packed = gzipSync(JSON.stringify(content)).toString('base64');
    const sealed = this.#keyRing.seal(packed, placeOf(paper, job));
    await this.#redis.set(redisKeys.jobPayload(paper, job), sealed, 'EX', KEPT_S);
  }

  /** Undefined once it is gone. */
  async read(paper: Paper, job: string): Promise<unknown> {
    const sealed = await this.#redis.get(redisKeys.jobPayload(paper, job));
    if (sealed === null) return undefined;
    const packed = this.#keyRing.open(sealed, placeOf(paper, job));
    return JSON.parse(gunzipSync(Buffer.from(packed, 'base64')).toString());
  }

  /** With the newest key. Answers how many had an older one. */
  async reseal(job: string): Promise<number> {
    let count = 0;
    for (const paper of PAPERS) {
      const [key, place] = [redisKeys.jobPayload(paper, job), placeOf(paper, job)];
      const sealed = await this.#redis.get(key);
      if (sealed === null || !this.#keyRing.isOutdated(sealed)) continue;
      // One that was dropped meanwhile stays away.
      await this.#redis.set(key, this.#keyRing.seal(this.#keyRing.open(sealed, place), place), 'KEEPTTL', 'XX');
      count += 1;
    }
    return count;
  }

  async drop(paper: Paper, job: string): Promise<void> {
    await this.#redis.del(redisKeys.jobPayload(paper, job));
  }
}

const placeOf = (paper: Paper, job: string) => ({ table: 'jobs', column: paper, row: job });
