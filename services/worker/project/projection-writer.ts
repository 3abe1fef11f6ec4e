import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import type { RedisScript } from '../../../platform/redis/script.ts';

export const PROJECTION_HASH_KEYS = [
  redisKeys.devices,
  redisKeys.apiKeys,
  redisKeys.rules,
  redisKeys.zones,
  redisKeys.enrolmentTokens,
  redisKeys.ipBlocks,
  redisKeys.places,
  redisKeys.ruleExtensions,
  redisKeys.maintenance,
] as const;

/** Larger batches would block Redis for more than a few milliseconds. */
const UPDATES_PER_BATCH = 500;

/** One field update: the 1-based index into `PROJECTION_HASH_KEYS`, the field, and its value ("" deletes it). */
export type HashFieldUpdate = readonly [hash: number, field: string, value: string];

/**
 * One attempt to update the projection to a new version, in batches. Methods return false if another projector has
 * taken over.
 */
export class ProjectionWriter {
  readonly #script: RedisScript;
  readonly #channel: string;
  readonly #writer: string;
  readonly #from: string;
  #begun = false;
  #changes = 0;

  /**
   * @param channel the channel on which new versions are published
   * @param from the projection's current version; empty if there is none
   */
  constructor(script: RedisScript, channel: string, writer: string, from: string) {
    this.#script = script;
    this.#channel = channel;
    this.#writer = writer;
    this.#from = from;
  }

  get changes(): number {
    return this.#changes;
  }

  async apply(updates: readonly HashFieldUpdate[]): Promise<boolean> {
    for (let start = 0; start < updates.length; start += UPDATES_PER_BATCH) {
      if (!(await this.#send('', updates.slice(start, start + UPDATES_PER_BATCH)))) return false;
    }
    return true;
  }

  /** Sets the projection's new version and publishes it. */
  async finish(version: string): Promise<boolean> {
    return await this.#send(version, []);
  }

  async #send(to: string, updates: readonly HashFieldUpdate[]): Promise<boolean> {
    const step = this.#begun ? 'next' : 'first';
    this.#begun = true;
    this.#changes += updates.length;
    const reply = await this.#script(
      [redisKeys.registryVersion, redisKeys.registryWriter, ...PROJECTION_HASH_KEYS],
      [this.#from, to, this.#channel, this.#writer, step, ...updates.flat()],
    );
    return reply === 1;
  }
}
