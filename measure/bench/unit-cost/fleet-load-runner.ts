import { connect, type Socket } from 'node:net';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { localAddressOf } from '../../../firmware-sim/transport/local-address.ts';
import { scrapeMetricsText, sumMetric } from '../../../runtime/terminal/read-metrics.ts';
import { overHttp } from '../../../testbed/load/http-connection.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { createSignedRequests } from '../../../testbed/load/sign-requests.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { mapValues } from '../../../testbed/report/statistics.ts';
import type { StackService } from '../../../testbed/stack/stack.ts';
import { loadBenchIngestConfig, type ComponentPids } from '../bench-stack.ts';
import { startCpuMeter, readCpuTimeByComponent, type CpuTimeByComponent } from '../cost-by-part.ts';
import { readResidentBytes } from '../process-cost.ts';

const CONNECTIONS = 100;
const IDLE_MS = 10_000;
const STORED_WITHIN_MS = 120_000;
/** Allows for stream trimming, which follows storage and detection. */
const SETTLE_MS = 3000;
const OVERLOADED = 503;
const IDLE_SOCKETS = 2000;

/** Each message covers a different minute of readings. */
export const MINUTE = { readings: 10, spacingMs: 6000 };
/** A device's first message costs more, so it is sent unmeasured, with timestamps older than all measured ones. */
export const FIRST = { packs: 1, readings: 1, spacingMs: 60_000, ageS: 3 * 3600 };

interface LoadRoundOptions {
  readonly devices: readonly FleetDevice[];
  readonly packs: number;
  readonly readings: number;
  readonly perS: number;
  /** Reading timestamps; see `SigningOptions`. */
  readonly spacingMs?: number;
  readonly ageS?: number;
}

interface LoadRoundResult {
  readonly accepted: number;
  /** CPU time per pack in microseconds, excluding idle CPU use. */
  readonly usPerPack: CpuTimeByComponent;
}

interface Parts {
  readonly ingest: StackService;
  readonly worker: StackService;
  readonly pids: ComponentPids;
  readonly stop: AbortSignal;
}

export class FleetLoadRunner {
  readonly problems: string[] = [];
  /** The problems that only say that the load was too high. */
  readonly overloads: string[] = [];
  readonly #parts: Parts;
  readonly #shards = loadBenchIngestConfig().shardCount;
  #idle: CpuTimeByComponent | undefined;
  /** Total readings acknowledged so far. */
  #acknowledged = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Measures idle CPU milliseconds per second, which later rounds subtract. */
  async measureIdle(): Promise<CpuTimeByComponent> {
    const { pids, stop } = this.#parts;
    const beganMs = performance.now();
    const readUsPer = startCpuMeter(() => readCpuTimeByComponent(pids));
    await delay(IDLE_MS, undefined, { signal: stop });
    this.#idle = readUsPer(performance.now() - beganMs);
    return this.#idle;
  }

  /** Measures a round until all of it is stored and evaluated. */
  async measureEndToEnd(plan: LoadRoundOptions): Promise<LoadRoundResult> {
    return await this.#measure(plan, () => this.#untilStored());
  }

  /**
   * Measures ingest and Redis in two rounds while the worker is suspended, which keeps it JIT-warm, and then the worker
   * as it catches up.
   * @param inspect reads the stores before the rounds, and again while all packs are in the streams
   */
  async measureBacklog<State>(plans: readonly [LoadRoundOptions, LoadRoundOptions], inspect: () => Promise<State>) {
    const { worker } = this.#parts;
    void worker.freeze();
    using _resume = { [Symbol.dispose]: () => worker.resume() };
    const before = await inspect();
    const first = await this.#measure(plans[0]);
    const second = await this.#measure(plans[1]);
    const logged = await inspect();
    const packs = first.accepted + second.accepted;
    const costOf = this.#startMeter();
    worker.resume();
    await this.#untilStored();
    return { first, second, packs, before, logged, storing: costOf(packs) };
  }

  /** Measures ingest's memory per idle connection, in bytes. */
  async measureSocket(): Promise<number> {
    const { pid, port } = this.#parts.ingest;
    const before = readResidentBytes(pid);
    const sockets: Socket[] = [];
    try {
      for (let index = 0; index < IDLE_SOCKETS; index += 1) {
        const socket = connect({ host: '127.0.0.1', port, localAddress: localAddressOf(index) });
        sockets.push(socket);
        await once(socket, 'connect');
      }
      return Math.max(0, readResidentBytes(pid) - before) / IDLE_SOCKETS;
    } finally {
      for (const socket of sockets) socket.destroy();
    }
  }

  async #measure(plan: LoadRoundOptions, finish?: () => Promise<void>): Promise<LoadRoundResult> {
    const { devices, packs, readings, perS } = plan;
    const { ingest, stop } = this.#parts;
    const { port } = ingest;
    const supply = { connections: CONNECTIONS, requests: devices.length * packs, port, stop };
    const requests = await createSignedRequests(devices, { ...plan, ...supply });
    const costOf = this.#startMeter();
    const { accepted, rejected } = await runPacedLoad({ connect: overHttp(port), requests, perS, stop });
    // Status 0 is a request that a busy machine could not send in time; it costs nothing and is ignored.
    for (const [status, count] of rejected) {
      const problem = `${count} packs got status ${status} at ${perS} a second`;
      if (status !== 0) this.problems.push(problem);
      if (status === OVERLOADED) this.overloads.push(problem);
    }
    this.#acknowledged += accepted * readings;
    await finish?.();
    return { accepted, usPerPack: costOf(accepted) };
  }

  /** Leaves out the idle CPU time. */
  #startMeter() {
    return startCpuMeter(() => {
      const nowS = performance.now() / 1000;
      return mapValues(readCpuTimeByComponent(this.#parts.pids), (ms, part) => ms - (this.#idle?.[part] ?? 0) * nowS);
    });
  }

  async #untilStored(): Promise<void> {
    const { worker, stop } = this.#parts;
    let stored = 0;
    const isStored = async (): Promise<boolean> => {
      const metrics = await scrapeMetricsText(worker.adminPort).catch(() => '');
      stored = sumMetric(metrics, 'persist_rows_total');
      // The lag is summed over shards; a shard that has caught up lags less than one second.
      return stored >= this.#acknowledged && sumMetric(metrics, 'detect_lag_seconds') < this.#shards;
    };
    if (!(await waitUntil(isStored, { withinMs: STORED_WITHIN_MS, everyMs: 100, stop }))) {
      if (stored >= this.#acknowledged) throw new Error('all readings are stored, but the rules have not caught up');
      throw new Error(`${stored} of ${this.#acknowledged} readings are stored`);
    }
    await delay(SETTLE_MS);
  }
}
