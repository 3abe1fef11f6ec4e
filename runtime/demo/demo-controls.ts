import { DEMO_STATUS_TTL_S, SHAKE_NOW, STOP_DEMO, type DemoStatus } from '../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { scopedChannel } from '../../platform/redis/scoped-channel.ts';
import { openRedis, openSubscriber, type Redis, type RedisConnection } from '../../platform/redis/open-redis.ts';

const HEARTBEAT_INTERVAL_MS = (DEMO_STATUS_TTL_S * 1000) / 3;

interface Simulator {
  readonly shake: () => void;
  readonly stop: () => Promise<unknown>;
}

/** Advertises the running simulator in Redis and forwards demo commands (quake, stop) to it. */
export class DemoControls implements AsyncDisposable {
  readonly #redis: Redis;
  readonly #subscriber: RedisConnection;
  readonly #heartbeatTimer: NodeJS.Timeout;

  constructor(redisUrl: string, demo: DemoStatus, simulator: Simulator) {
    const log = createLogger('demo', 'silent');
    this.#redis = openRedis({ url: redisUrl, name: 'demo', mode: 'offline-queue' }, log);
    this.#subscriber = openSubscriber({ url: redisUrl, name: 'demo-requests' }, log);
    this.#subscriber.on('message', (_channel: string, message: string) => {
      if (message === SHAKE_NOW) simulator.shake();
      const close = (): Promise<void> => this[Symbol.asyncDispose]();
      if (message === STOP_DEMO) void simulator.stop().then(close, close);
    });
    // The client resubscribes automatically after a reconnect.
    this.#subscriber.subscribe(scopedChannel(this.#subscriber, redisChannels.demo)).catch(() => undefined);
    const heartbeat = (): void => {
      this.#redis.set(redisKeys.demo, JSON.stringify(demo), 'EX', DEMO_STATUS_TTL_S).catch(() => undefined);
    };
    heartbeat();
    this.#heartbeatTimer = setInterval(heartbeat, HEARTBEAT_INTERVAL_MS);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#heartbeatTimer);
    await this.#redis.del(redisKeys.demo).catch(() => undefined);
    this.#subscriber.disconnect();
    this.#redis.disconnect();
  }
}
