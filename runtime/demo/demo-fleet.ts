import { z } from 'zod';
import {
  DEMO_STATUS_TTL_S,
  START_DEMO_QUAKE_COMMAND,
  STOP_DEMO_COMMAND,
  type DemoStatus,
} from '../../contracts/redis/demo.ts';
import { redisChannels, redisKeys } from '../../contracts/redis/redis-keys.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { openRedis, openSubscriber, type Redis, type RedisConnection } from '../../platform/redis/open-redis.ts';
import { databaseScopedChannel } from '../../platform/redis/scoped-channel.ts';
import { ZERO_READING_COUNTS, DataLossChecker, type ReadingCounts } from '../audit/rolling-audit.ts';
import { startProcess, type RunningProcess } from '../process/running-process.ts';
import { compiledProgramPath } from '../settings/compiled.ts';
import { withoutTelltaleSettings, type StackConnections } from '../settings/environment.ts';
import type { LocalStack } from '../stack.ts';

const HEARTBEAT_INTERVAL_MS = (DEMO_STATUS_TTL_S * 1000) / 3;

interface Simulator {
  readonly shake: () => void;
  readonly stop: () => Promise<unknown>;
}

/** Advertises the running simulator in Redis and forwards demo commands (quake, stop) to it. */
class DemoControls implements AsyncDisposable {
  readonly #redis: Redis;
  readonly #subscriber: RedisConnection;
  readonly #heartbeatTimer: NodeJS.Timeout;

  constructor(redisUrl: string, demo: DemoStatus, simulator: Simulator) {
    const log = createLogger('demo', 'silent');
    this.#redis = openRedis({ url: redisUrl, name: 'demo', mode: 'offline-queue' }, log);
    this.#subscriber = openSubscriber({ url: redisUrl, name: 'demo-requests' }, log);
    this.#subscriber.on('message', (_channel: string, message: string) => {
      if (message === START_DEMO_QUAKE_COMMAND) simulator.shake();
      const close = (): Promise<void> => this[Symbol.asyncDispose]();
      if (message === STOP_DEMO_COMMAND) void simulator.stop().then(close, close);
    });
    // The client resubscribes automatically after a reconnect.
    this.#subscriber.subscribe(databaseScopedChannel(this.#subscriber, redisChannels.demo)).catch(() => undefined);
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

const DEMO_DEVICES = 50;
/** Simulator options that select the demo's stations. */
export const DEMO_FLEET_ARGS = ['--devices', String(DEMO_DEVICES), '--scenario', 'demo'];
const FIRST_QUAKE_S = 15;
/** The largest earthquake's alert stays active for up to 170 s and must clear before the next quake. */
const QUAKE_INTERVAL_S = 180;
const DRAIN_DEADLINE_MS = 30_000;

export interface DemoFleetOptions {
  readonly fleetFolder: string;
  readonly ingestUrl: string;
  readonly stores: StackConnections;
  /** Whether to check that every acknowledged reading is stored. */
  readonly counted: boolean;
}

const simSummarySchema = z.object({ rejected: z.int() });
type FleetCounts = ReadingCounts & z.infer<typeof simSummarySchema>;

export class DemoFleet {
  readonly #running: RunningProcess;
  readonly #audit: DataLossChecker | undefined;
  #stopped: Promise<FleetCounts> | undefined;

  constructor(running: RunningProcess, audit: DataLossChecker | undefined) {
    this.#running = running;
    this.#audit = audit;
  }

  get isRunning(): boolean {
    return this.#stopped === undefined;
  }

  /** Resolves when every reading in flight has its outcome. Idempotent. */
  stop(): Promise<FleetCounts> {
    return (this.#stopped ??= this.#drain());
  }

  async #drain(): Promise<FleetCounts> {
    await this.#running.stop(DRAIN_DEADLINE_MS);
    const counts = (await this.#audit?.finish()) ?? ZERO_READING_COUNTS;
    try {
      return { ...counts, ...simSummarySchema.parse(JSON.parse(this.#running.result)) };
    } catch {
      throw this.#running.failure('ended without its summary');
    }
  }
}

export async function startDemoFleet(stack: LocalStack, options: DemoFleetOptions): Promise<DemoFleet> {
  const audit = options.counted ? new DataLossChecker(options.stores.databaseUrl) : undefined;
  if (audit !== undefined) stack.onClose(audit);
  const running = await stack.startSupervised((guard) =>
    startProcess(
      {
        name: 'firmware-sim',
        command: process.execPath,
        args: [
          compiledProgramPath('firmware-sim/main.js'),
          ...['run', '--json', '--url', options.ingestUrl, '--fleet', options.fleetFolder],
          ...[...DEMO_FLEET_ARGS, '--rate', '1', '--duration', '0'],
          ...['--quake-after', String(FIRST_QUAKE_S), '--quake-every', String(QUAKE_INTERVAL_S)],
          ...(audit === undefined ? [] : ['--ledger', '/dev/fd/3']),
        ],
        env: withoutTelltaleSettings(process.env),
        logPath: stack.logPath('firmware-sim'),
        ...(audit !== undefined && { onDataLine: (line: string) => audit.add(line) }),
      },
      guard,
    ),
  );
  const fleet = new DemoFleet(running, audit);
  const demo = {
    devices: DEMO_DEVICES,
    first_quake_ms: Date.now() + FIRST_QUAKE_S * 1000,
    quake_every_ms: QUAKE_INTERVAL_S * 1000,
  };
  const simulator = { shake: () => running.signal('SIGUSR2'), stop: () => fleet.stop() };
  stack.onClose(new DemoControls(options.stores.redisUrl, demo, simulator));
  return fleet;
}
