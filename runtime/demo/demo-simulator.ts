import {
  DEMO_STATUS_TTL_S,
  nextSimulatedQuakeMs,
  OPEN_DEMO_DOOR_COMMAND,
  OPEN_DOOR_SIGNAL,
  START_DEMO_QUAKE_COMMAND,
  STOP_DEMO_COMMAND,
  type DemoStatus,
} from '../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { APPLIANCE_PLACEMENTS } from '../../firmware-sim/appliances/appliances.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { openRedis, openSubscriber, type Redis, type RedisConnection } from '../../platform/redis/open-redis.ts';
import { databaseScopedChannel } from '../../platform/redis/scoped-channel.ts';
import { compiledProgramPath } from '../settings/compiled.ts';

const DEMO_STATIONS = 50;
const DEMO_DEVICES = DEMO_STATIONS + APPLIANCE_PLACEMENTS.length;
/** Simulator options that select the demo's devices. */
export const DEMO_FLEET_ARGS = ['--devices', String(DEMO_STATIONS), '--scenario', 'demo', '--appliances'];
const FIRST_QUAKE_S = 15;
/** The largest earthquake's alert stays active for up to 170 s and must clear before the next quake. */
const QUAKE_INTERVAL_S = 180;
const HEARTBEAT_INTERVAL_MS = (DEMO_STATUS_TTL_S * 1000) / 3;

/**
 * Node's arguments that run the demo's simulator until it is stopped. `DemoControls` starts every earthquake but the first.
 * @param historySinceMs when its sensors last reported
 */
export const demoSimulatorArgs = (
  ingestUrl: string,
  fleetFolder: string,
  historySinceMs: number,
): readonly string[] => [
  compiledProgramPath('firmware-sim/main.js'),
  ...['run', '--json', '--url', ingestUrl, '--fleet', fleetFolder],
  ...[...DEMO_FLEET_ARGS, '--rate', '1', '--duration', '0'],
  ...['--quake-after', String(FIRST_QUAKE_S), '--history-since', String(historySinceMs)],
];

interface Simulator {
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly stop: () => Promise<unknown>;
}

/** Advertises the running simulator in Redis, repeats its earthquake, and forwards demo commands (quake, door, stop) to it. */
export class DemoControls implements AsyncDisposable {
  readonly #redis: Redis;
  readonly #subscriber: RedisConnection;
  readonly #heartbeatTimer: NodeJS.Timeout;
  #quakeTimer: NodeJS.Timeout | undefined;
  #isOnRequest = false;

  constructor(redisUrl: string, simulator: Simulator) {
    const demo: DemoStatus = {
      devices: DEMO_DEVICES,
      first_quake_ms: Date.now() + FIRST_QUAKE_S * 1000,
      quake_every_ms: QUAKE_INTERVAL_S * 1000,
    };
    const log = createLogger('demo', 'silent');
    this.#redis = openRedis({ url: redisUrl, name: 'demo', mode: 'offline-queue' }, log);
    this.#subscriber = openSubscriber({ url: redisUrl, name: 'demo-requests' }, log);
    this.#subscriber.on('message', (_channel: string, message: string) => {
      if (message === START_DEMO_QUAKE_COMMAND) simulator.signal('SIGUSR2');
      if (message === OPEN_DEMO_DOOR_COMMAND) simulator.signal(OPEN_DOOR_SIGNAL);
      const close = (): Promise<void> => this[Symbol.asyncDispose]();
      if (message === STOP_DEMO_COMMAND) void simulator.stop().then(close, close);
    });
    // The client resubscribes automatically after a reconnect.
    this.#subscriber.subscribe(databaseScopedChannel(this.#subscriber, redisChannels.demo)).catch(() => undefined);
    const heartbeat = (): void => {
      const status = JSON.stringify({ ...demo, ...(this.#isOnRequest && { on_request: true }) });
      this.#redis.set(redisKeys.demo, status, 'EX', DEMO_STATUS_TTL_S).catch(() => undefined);
      this.#redis.exists(redisKeys.demoOnRequest).then(
        (count) => (this.#isOnRequest = count === 1),
        () => undefined,
      );
    };
    heartbeat();
    this.#heartbeatTimer = setInterval(heartbeat, HEARTBEAT_INTERVAL_MS);
    this.#repeatQuake(demo, demo.first_quake_ms, simulator);
  }

  #repeatQuake(demo: DemoStatus, lastMs: number, simulator: Simulator): void {
    const nextMs = nextSimulatedQuakeMs(demo, Math.max(lastMs + 1, Date.now()));
    this.#quakeTimer = setTimeout(() => {
      if (!this.#isOnRequest) simulator.signal('SIGUSR2');
      this.#repeatQuake(demo, nextMs, simulator);
    }, nextMs - Date.now());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#heartbeatTimer);
    clearTimeout(this.#quakeTimer);
    await this.#redis.del(redisKeys.demo).catch(() => undefined);
    this.#subscriber.disconnect();
    this.#redis.disconnect();
  }
}
