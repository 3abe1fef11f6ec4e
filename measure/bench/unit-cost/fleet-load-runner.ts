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
import { mapValues, sum } from '../../../testbed/report/statistics.ts';
import type { StackService } from '../../../testbed/stack/stack.ts';
import { readResidentBytes } from '../process-cost.ts';
import { readCpuTimeByComponent, type ComponentPids, type CpuTimeByComponent } from './part-times.ts';

const CONNECTIONS = 100;
const IDLE_MS = 10_000;
const STORED_WITHIN_MS = 120_000;
/** Allows for stream trimming, which follows storage and detection. */
const SETTLE_MS = 3000;
const OVERLOADED = 503;
const IDLE_SOCKETS = 2000;

export interface LoadRoundOptions {
  readonly devices: readonly FleetDevice[];
  readonly packs: number;
  readonly readings: number;
  readonly perS: number;
  /** Reading timestamps; see `SigningOptions`. */
  readonly spacingMs?: number;
  readonly ageS?: number;
}

export interface LoadRoundResult {
  readonly accepted: number;
  /** CPU time per pack in microseconds, excluding idle CPU use. */
  readonly usPerPack: CpuTimeByComponent;
}

interface Parts {
  readonly ingest: StackService;
  readonly worker: StackService;
  readonly pids: ComponentPids;
  readonly shards: number;
  readonly stop: AbortSignal;
}

export class FleetLoadRunner {
  readonly problems: string[] = [];
  /** The problems that only say that the load was too high. */
  readonly overloads: string[] = [];
  readonly #parts: Parts;
  #idle: CpuTimeByComponent | undefined;
  /** Total readings acknowledged so far. */
  #acknowledged = 0;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** Measures idle CPU milliseconds per second, which later rounds subtract. */
  async measureIdle(): Promise<CpuTimeByComponent> {
    const { pids, stop } = this.#parts;
    const [before, beganMs] = [readCpuTimeByComponent(pids), performance.now()];
    await delay(IDLE_MS, undefined, { signal: stop });
    const [after, tookS] = [readCpuTimeByComponent(pids), (performance.now() - beganMs) / 1000];
    this.#idle = mapValues(after, (ms, part) => (ms - before[part]) / tookS);
    return this.#idle;
  }

  /** Measures a round until all of it is stored and evaluated. */
  async measureEndToEnd(plan: LoadRoundOptions): Promise<LoadRoundResult> {
    return await this.#measure(plan, () => this.#untilStored());
  }

  /** Measures ingest and Redis only; accepted packs stay in the streams. */
  async measureAdmission(plan: LoadRoundOptions): Promise<LoadRoundResult> {
    return await this.#measure(plan);
  }

  /** Resumes the worker and measures it draining the packs of these rounds. */
  async measureStorage(rounds: readonly LoadRoundResult[]): Promise<CpuTimeByComponent> {
    const accepted = sum(rounds.map((round) => round.accepted));
    const [before, beganMs] = [readCpuTimeByComponent(this.#parts.pids), performance.now()];
    this.resumeWorker();
    await this.#untilStored();
    return this.#perPack(before, accepted, beganMs);
  }

  /** Suspends the worker instead of stopping it, so that it stays JIT-warm. */
  pauseWorker(): void {
    void this.#parts.worker.freeze();
  }

  resumeWorker(): void {
    this.#parts.worker.resume();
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
    const [{ pids, stop }, { port }] = [this.#parts, this.#parts.ingest];
    const supply = { connections: CONNECTIONS, requests: devices.length * packs, port, stop };
    const requests = await createSignedRequests(devices, { ...plan, ...supply });
    const [before, beganMs] = [readCpuTimeByComponent(pids), performance.now()];
    const { accepted, rejected } = await runPacedLoad({ connect: overHttp(port), requests, perS, stop });
    // Status 0 is a request that a busy machine could not send in time; it costs nothing and is ignored.
    for (const [status, count] of rejected) {
      const problem = `${count} packs got status ${status} at ${perS} a second`;
      if (status !== 0) this.problems.push(problem);
      if (status === OVERLOADED) this.overloads.push(problem);
    }
    this.#acknowledged += accepted * readings;
    await finish?.();
    return { accepted, usPerPack: this.#perPack(before, accepted, beganMs) };
  }

  #perPack(before: CpuTimeByComponent, accepted: number, beganMs: number): CpuTimeByComponent {
    const [after, tookS] = [readCpuTimeByComponent(this.#parts.pids), (performance.now() - beganMs) / 1000];
    return mapValues(after, (ms, part) => ((ms - before[part] - (this.#idle?.[part] ?? 0) * tookS) * 1000) / accepted);
  }

  async #untilStored(): Promise<void> {
    const { worker, stop } = this.#parts;
    let stored = 0;
    const isStored = async (): Promise<boolean> => {
      const metrics = await scrapeMetricsText(worker.adminPort).catch(() => '');
      stored = sumMetric(metrics, 'persist_rows_total');
      // The lag is summed over shards; a shard that has caught up lags less than one second.
      return stored >= this.#acknowledged && sumMetric(metrics, 'detect_lag_seconds') < this.#parts.shards;
    };
    if (!(await waitUntil(isStored, { withinMs: STORED_WITHIN_MS, everyMs: 100, stop }))) {
      if (stored >= this.#acknowledged) throw new Error('all readings are stored, but the rules have not caught up');
      throw new Error(`${stored} of ${this.#acknowledged} readings are stored`);
    }
    await delay(SETTLE_MS);
  }
}
