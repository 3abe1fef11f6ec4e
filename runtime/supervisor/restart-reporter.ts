import { withRedis } from '../../cli/stores/with-stores.ts';
import { redisKeys } from '../../contracts/redis/redis-keys.ts';
import { restartField } from '../../contracts/redis/restart-record.ts';
import { RESTART_SHOWN_MS, type PartExit, type PartName, type PartRestart } from '../../core/health/restarts.ts';

/** Writes each restart to Redis, where health shows it and the notifier finds it. */
export class RestartReporter {
  readonly #redisUrl: string;
  readonly #exitTimesMs = new Map<PartName, readonly number[]>();
  readonly #unwritten = new Map<PartName, PartRestart>();

  constructor(redisUrl: string) {
    this.#redisUrl = redisUrl;
  }

  add(exit: PartExit & Pick<PartRestart, 'isFailing'>, atMs: number): void {
    const timesMs = [...(this.#exitTimesMs.get(exit.part) ?? []).filter((ms) => atMs - ms < RESTART_SHOWN_MS), atMs];
    this.#exitTimesMs.set(exit.part, timesMs);
    this.#unwritten.set(exit.part, { ...exit, atMs, count: timesMs.length });
  }

  /** Never rejects. Redis may be down too, and then the next call writes what is left. */
  async flush(): Promise<void> {
    if (this.#unwritten.size === 0) return;
    await withRedis(this.#redisUrl, async (redis) => {
      for (const [part, restart] of this.#unwritten) {
        await redis.hset(redisKeys.installation, restartField(part), JSON.stringify(restart));
        if (this.#unwritten.get(part) === restart) this.#unwritten.delete(part);
      }
    }).catch(() => undefined);
  }
}
