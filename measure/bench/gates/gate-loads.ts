import { readFileSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { SERVICES } from '../../../contracts/services.ts';
import { LOAD_TEST_FILTERS } from '../../../testbed/load/alert-source.ts';
import { poll } from '../../../testbed/load/timing.ts';
import { median, sum } from '../../../testbed/report/statistics.ts';
import { findDescendants } from '../../../testbed/stack/process-tree.ts';
import type { StackParts } from '../../../testbed/stack/stack-parts.ts';
import { startCpuMeter } from '../cost-by-part.ts';
import { openSubscribers } from '../fan-out/subscriber-thread.ts';
import type { Figures } from '../peers/loads.ts';
import { readCpuMs, readFamilyCpuMs, readFamilyMemoryBytes, readMainThreadCpuMs } from '../process-cost.ts';
import type { Installation } from './installation.ts';

export const DEVICES = 100;
const IDLE_TURN_MS = 2000;
const BURST_PER_DEVICE = 15;
/** At a higher rate, the time to an alert is mostly the wait for one of two cores. */
const STEADY_LOAD = { devices: 20, alertEvery: 5, perS: 50 };
const FAN_OUT_LOAD = { devices: 8, alertEvery: 1, perS: 25 };
const SUBSCRIBERS = 1000;
const DELIVERED_WITHIN_MS = 20_000;

type Turn = () => Promise<Figures>;

export interface GateLoad {
  readonly name: string;
  readonly warmUpRounds: number;
  readonly rounds: number;
  /** Turns are short, because a shared machine's speed changes within seconds. */
  readonly prepare: (installation: Installation, parts: StackParts) => Turn | Promise<Turn>;
}

/** Alerts come last, because their evidence is saved up to a minute later. */
export const GATE_LOADS: readonly GateLoad[] = [
  { name: 'idle', warmUpRounds: 10, rounds: 10, prepare: prepareIdle },
  { name: 'burst', warmUpRounds: 3, rounds: 10, prepare: prepareBurst },
  { name: 'steady', warmUpRounds: 3, rounds: 30, prepare: prepareSteady },
  { name: 'fanout', warmUpRounds: 2, rounds: 12, prepare: prepareFanOut },
];

function findPid({ side }: Installation, program: string): number {
  const pid = findDescendants(side.info.pid).find((each) => readFileSync(`/proc/${each}/cmdline`).includes(program));
  if (pid === undefined) throw new Error(`${program} is not running`);
  return pid;
}

/** Each call gives the CPU time of all processes since the last, so it includes work that they defer past a turn. */
function startLapMeter({ side }: Installation) {
  const read = () => ({ cpuMs: readFamilyCpuMs(side.pids), wallMs: performance.now() });
  let last = read();
  return () => {
    const before = last;
    last = read();
    return { cpuMs: last.cpuMs - before.cpuMs, wallMs: last.wallMs - before.wallMs };
  };
}

function prepareIdle(installation: Installation): Turn {
  const takeLap = startLapMeter(installation);
  return async () => {
    await delay(IDLE_TURN_MS, undefined, { signal: installation.stop });
    const { cpuMs, wallMs } = takeLap();
    return { cpu_percent: (100 * cpuMs) / wallMs, memory_mb: readFamilyMemoryBytes(installation.side.pids) / 1e6 };
  };
}

function prepareBurst(installation: Installation): Turn {
  const ingest = findPid(installation, SERVICES.ingest.program);
  const worker = findPid(installation, SERVICES.worker.program);
  const redis = findPid(installation, 'redis-server');
  // The worker runs the rules on its main thread, and stores readings on another.
  const readMs = () => ({
    ingest_cpu_us: readCpuMs(ingest),
    redis_cpu_us: readCpuMs(redis),
    rules_cpu_us: readMainThreadCpuMs(worker),
    storage_cpu_us: readCpuMs(worker) - readMainThreadCpuMs(worker) + readFamilyCpuMs(installation.side.postgresPids),
  });
  return async () => {
    const requests = installation.signBurst(BURST_PER_DEVICE);
    const costOf = startCpuMeter(readMs);
    await installation.sendBurst(requests);
    return costOf(DEVICES * BURST_PER_DEVICE);
  };
}

function prepareSteady(installation: Installation): Turn {
  const ingest = findPid(installation, SERVICES.ingest.program);
  const takeLap = startLapMeter(installation);
  const messages = 2 * STEADY_LOAD.devices;
  return async () => {
    const costOf = startCpuMeter(() => ({ ingest_cpu_us: readCpuMs(ingest) }));
    const delaysMs = await installation.sendPaced(STEADY_LOAD);
    return { ...costOf(messages), total_cpu_us: (1000 * takeLap().cpuMs) / messages, alert_p50_ms: median(delaysMs) };
  };
}

async function prepareFanOut(installation: Installation, parts: StackParts): Promise<Turn> {
  const { side, faults, stop } = installation;
  const broadcaster = findPid(installation, SERVICES.broadcaster.program);
  const port = Number(new URL(side.info.alerts_url).port);
  const message = JSON.stringify({ type: 'subscribe', filters: LOAD_TEST_FILTERS });
  const subscribers = parts.use(await openSubscribers({ port, sockets: SUBSCRIBERS, message }));
  const transitions = 2 * FAN_OUT_LOAD.devices;
  const expected = SUBSCRIBERS * transitions;
  return async () => {
    const costOf = startCpuMeter(() => ({ delivery_cpu_us: readCpuMs(broadcaster) }));
    await installation.sendPaced(FAN_OUT_LOAD);
    const isComplete = (delivered: number) => delivered >= expected;
    await poll(() => subscribers.call('delivered'), isComplete, { withinMs: DELIVERED_WITHIN_MS, everyMs: 20, stop });
    const { delivered, alerts } = await subscribers.call('take');
    const doubled = sum(alerts.slice(transitions).map(({ sockets }) => sockets));
    faults.deliveries_doubled += doubled;
    faults.deliveries_missed += expected - (delivered - doubled);
    return costOf(expected);
  };
}
