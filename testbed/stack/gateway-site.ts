import assert from 'node:assert/strict';
import { join } from 'node:path';
import { Redis } from 'ioredis';
import { connectAsync } from 'mqtt';
import type { z } from 'zod';
import { waitForProjection } from '../../cli/stores/with-stores.ts';
import { publishedTransitionSchema } from '../../contracts/alerts/alert-transition.ts';
import type { GatewayDetails } from '../../contracts/api/gateways.ts';
import { adoptSensorSchema } from '../../contracts/operations/gateways.ts';
import { redisChannels } from '../../contracts/redis/redis-keys.ts';
import { adoptSensor } from '../../control/fleet/gateways/adopt-sensor.ts';
import { addGateway } from '../../control/fleet/gateways/change-gateways.ts';
import { loadGatewayDetails } from '../../control/fleet/gateways/list-gateways.ts';
import type { Stores } from '../../control/stores.ts';
import { databaseScopedChannel } from '../../platform/redis/scoped-channel.ts';
import { findFreePort } from '../../runtime/process/free-port.ts';
import type { OrphanProcessGuard } from '../../runtime/process/guard.ts';
import { startProcess, type RunningProcess } from '../../runtime/process/running-process.ts';
import { compiledProgramPath } from '../../runtime/settings/compiled.ts';
import { withoutTelltaleSettings } from '../../runtime/settings/environment.ts';
import { sumMetric } from '../../runtime/terminal/read-metrics.ts';
import { eventually } from '../eventually.ts';
import { ADMIN, valueOf } from '../registry/control.ts';

const STOP_DEADLINE_MS = 10_000;

export interface GatewayPlatform {
  readonly stores: Stores;
  readonly redisUrl: string;
  readonly consoleUrl: string;
  readonly folder: string;
  /** Ends the gateway's processes if the caller dies. */
  readonly guard?: OrphanProcessGuard;
  readonly onStart?: (running: RunningProcess) => void;
}

/** A gateway as a process of its own, and an operator's actions on it. For tests and the benchmark. */
export class GatewaySite implements AsyncDisposable {
  readonly id: string;
  readonly directory: string;
  /** The arguments of the first start, with the one-time token. */
  readonly setupArgs: readonly string[];
  readonly #platform: GatewayPlatform;
  readonly #metricsPort: number;
  #running: RunningProcess | undefined;

  private constructor(platform: GatewayPlatform, id: string, metricsPort: number, args: readonly string[]) {
    this.id = id;
    this.directory = join(platform.folder, id);
    this.#platform = platform;
    this.#metricsPort = metricsPort;
    this.setupArgs = [
      '--url',
      platform.consoleUrl,
      '--listen',
      '127.0.0.1',
      '--metrics-port',
      `${metricsPort}`,
      ...args,
    ];
  }

  static async open(platform: GatewayPlatform, id: string, args: readonly string[]): Promise<GatewaySite> {
    const { token } = valueOf(await addGateway(platform.stores, ADMIN, { id }));
    const site = new GatewaySite(platform, id, await findFreePort(), ['--token', token, ...args]);
    await site.start(site.setupArgs);
    return site;
  }

  get running(): RunningProcess {
    return this.#running ?? assert.fail('the gateway has not been started');
  }

  async spawn(args: readonly string[] = []): Promise<RunningProcess> {
    const program = compiledProgramPath('services/gateway/main.js');
    const env = { ...withoutTelltaleSettings(process.env), NODE_EXTRA_CA_CERTS: undefined };
    const spec = { name: this.id, command: process.execPath, args: [program, '--data', this.directory, ...args], env };
    const running = await startProcess(spec, this.#platform.guard);
    this.#platform.onStart?.(running);
    return running;
  }

  /** Resolves when it is connected to its inputs. */
  async start(args: readonly string[] = []): Promise<void> {
    const running = (this.#running = await this.spawn(args));
    await eventually(async () => {
      if (running.hasExited) return;
      assert.ok(
        running.lastLines(Infinity).some((line) => line.includes(' ready ')),
        'not ready',
      );
      assert.equal(await this.metric('gateway_inputs_down'), 0, running.lastLines().join('\n'));
    });
    if (running.hasExited) throw running.failure('has exited');
  }

  async kill9(): Promise<void> {
    this.running.kill('SIGKILL');
    await this.running.exited;
  }

  /** Sum over all labels. */
  async metric(name: string): Promise<number> {
    return sumMetric(await (await fetch(`http://127.0.0.1:${this.#metricsPort}/metrics`)).text(), name);
  }

  async reaches(metric: string, value: number, deadlineMs?: number): Promise<void> {
    await eventually(async () => {
      const now = await this.metric(metric);
      assert.ok(value === 0 ? now === 0 : now >= value, `${metric} is ${now}, not ${value}`);
    }, deadlineMs);
  }

  /** What the console shows. */
  async details(): Promise<GatewayDetails> {
    return valueOf(await loadGatewayDetails(this.#platform.stores, ADMIN, this.id));
  }

  /** Calls `announce` until the console lists all sensors, adopts them, and waits until ingest has their keys. */
  async adopt(sensors: readonly z.input<typeof adoptSensorSchema>[], announce: () => Promise<unknown>): Promise<void> {
    const { stores, redisUrl } = this.#platform;
    await eventually(async () => {
      const heard = new Set((await this.details()).sensors.map(({ sensor }) => sensor));
      const missing = sensors.filter(({ sensor }) => !heard.has(sensor));
      if (missing.length > 0 && (await this.metric('gateway_messages_total')) < sensors.length) await announce();
      assert.deepEqual(missing, []);
    });
    for (const sensor of sensors) valueOf(await adoptSensor(stores, ADMIN, this.id, adoptSensorSchema.parse(sensor)));
    await this.reaches('gateway_devices_adopted', sensors.length);
    const { rows } = await stores.database.query<{ version: string }>(
      'SELECT max(registry_version)::text AS version FROM devices',
    );
    await waitForProjection(redisUrl, rows[0]?.version ?? '0');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#running?.stop(STOP_DEADLINE_MS);
  }
}

/** Publishes with QoS 1 on a connection of its own, and resolves when the broker has acknowledged everything. */
export async function publish(brokerUrl: string, messages: readonly (readonly [string, unknown])[]): Promise<void> {
  const client = await connectAsync(brokerUrl, { reconnectPeriod: 0 });
  const encode = (payload: unknown) => (typeof payload === 'string' ? payload : JSON.stringify(payload));
  await Promise.all(messages.map(([topic, payload]) => client.publishAsync(topic, encode(payload), { qos: 1 })));
  await client.endAsync();
}

export interface RaisedAlert {
  readonly rule: string;
  readonly devices: readonly string[];
  /** `performance.now()` of its publication. */
  readonly atMs: number;
}

/** Collects the alerts that are raised from now on. */
export async function watchAlerts(redisUrl: string): Promise<Disposable & { readonly raised: readonly RaisedAlert[] }> {
  const subscriber = new Redis(redisUrl);
  const raised: RaisedAlert[] = [];
  subscriber.on('message', (_channel: string, message: string) => {
    const { kind, rule, evidence } = publishedTransitionSchema.parse(JSON.parse(message));
    const devices = evidence.readings.map(({ device }) => device);
    if (kind === 'raised') raised.push({ rule, devices, atMs: performance.now() });
  });
  await subscriber.subscribe(databaseScopedChannel(subscriber, redisChannels.alerts));
  return { raised, [Symbol.dispose]: () => subscriber.disconnect() };
}
