import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  DEMO_STATUS_TTL_S,
  OPEN_DEMO_DOOR_COMMAND,
  OPEN_DOOR_SIGNAL,
  START_DEMO_QUAKE_COMMAND,
  STOP_DEMO_COMMAND,
  SYNC_DEMO_COMMAND,
  type DemoStatus,
} from '../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { APPLIANCE_PLACEMENTS } from '../../firmware-sim/appliances/appliances.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { openRedis, openSubscriber, type Redis, type RedisConnection } from '../../platform/redis/open-redis.ts';
import { databaseScopedChannel } from '../../platform/redis/scoped-channel.ts';
import { compiledProgramPath } from '../settings/compiled.ts';

const DEMO_STATIONS = 50;
/** Simulator options that select the demo's devices. */
export const DEMO_FLEET_ARGS = ['--devices', String(DEMO_STATIONS), '--scenario', 'demo', '--appliances'];
const FIRST_QUAKE_S = 15;
/** The largest earthquake's alert stays active for up to 170 s and must clear before the next quake. */
const QUAKE_INTERVAL_S = 180;
const HEARTBEAT_INTERVAL_MS = (DEMO_STATUS_TTL_S * 1000) / 3;

/** The stations send nothing while this file exists. It outlasts a restart, as their retirement does. */
const pauseFileIn = (fleetFolder: string): string => join(fleetFolder, 'stations-paused');

/**
 * Node's arguments that run the demo's simulator until it is stopped.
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
  ...['--quake-after', String(FIRST_QUAKE_S), '--quake-every', String(QUAKE_INTERVAL_S)],
  ...['--history-since', String(historySinceMs), '--pause-file', pauseFileIn(fleetFolder)],
];

interface Simulator {
  readonly signal: (signal: NodeJS.Signals) => void;
  readonly stop: () => Promise<unknown>;
}

/** Advertises the running simulator in Redis, pauses its stations on request, and forwards demo commands (quake, door, stop) to it. */
export class DemoControls implements AsyncDisposable {
  readonly #redis: Redis;
  readonly #subscriber: RedisConnection;
  readonly #heartbeatTimer: NodeJS.Timeout;
  readonly #firstQuakeMs = Date.now() + FIRST_QUAKE_S * 1000;
  #isClosed = false;

  constructor(redisUrl: string, fleetFolder: string, simulator: Simulator) {
    const heartbeat = (): void => void this.#heartbeat(pauseFileIn(fleetFolder)).catch(() => undefined);
    const log = createLogger('demo', 'silent');
    this.#redis = openRedis({ url: redisUrl, name: 'demo', mode: 'offline-queue' }, log);
    this.#subscriber = openSubscriber({ url: redisUrl, name: 'demo-requests' }, log);
    this.#subscriber.on('message', (_channel: string, message: string) => {
      if (message === START_DEMO_QUAKE_COMMAND) simulator.signal('SIGUSR2');
      if (message === OPEN_DEMO_DOOR_COMMAND) simulator.signal(OPEN_DOOR_SIGNAL);
      if (message === SYNC_DEMO_COMMAND) heartbeat();
      const close = (): Promise<void> => this[Symbol.asyncDispose]();
      if (message === STOP_DEMO_COMMAND) void simulator.stop().then(close, close);
    });
    // The client resubscribes automatically after a reconnect.
    this.#subscriber.subscribe(databaseScopedChannel(this.#subscriber, redisChannels.demo)).catch(() => undefined);
    heartbeat();
    this.#heartbeatTimer = setInterval(heartbeat, HEARTBEAT_INTERVAL_MS);
  }

  async #heartbeat(pauseFile: string): Promise<void> {
    const isPaused = (await this.#redis.exists(redisKeys.demoStationsPaused)) === 1;
    if (this.#isClosed) return;
    if (isPaused) writeFileSync(pauseFile, '');
    else rmSync(pauseFile, { force: true });
    const status: DemoStatus = {
      devices: APPLIANCE_PLACEMENTS.length + (isPaused ? 0 : DEMO_STATIONS),
      first_quake_ms: this.#firstQuakeMs,
      quake_every_ms: QUAKE_INTERVAL_S * 1000,
      stations_paused: isPaused,
    };
    await this.#redis.set(redisKeys.demo, JSON.stringify(status), 'EX', DEMO_STATUS_TTL_S);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#heartbeatTimer);
    this.#isClosed = true;
    await this.#redis.del(redisKeys.demo).catch(() => undefined);
    this.#subscriber.disconnect();
    this.#redis.disconnect();
  }
}
