import { setTimeout as delay } from 'node:timers/promises';
import { DAY_MS } from '../../../core/time/units.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { uniformAt } from '../../../firmware-sim/random.ts';
import { createBenchFleet } from '../../../testbed/load/bench-fleet.ts';
import { runClosedLoop } from '../../../testbed/load/closed-loop.ts';
import type { Connect } from '../../../testbed/load/http-connection.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { poll, waitUntil, yieldOrStop } from '../../../testbed/load/timing.ts';
import { median, round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { readFamilyCpuMs } from '../process-cost.ts';
import { createPack, SHAPES, type Shape } from './messages.ts';
import type { LoadName } from './peers-options.ts';
import type { Side } from './side.ts';

/** Each sends one message a second. */
const DEVICES = 100;
/** The devices of an installation, unless its load needs more. */
const REGISTERED_DEVICES = 500;
const MANY_DEVICES = 5000;
const BURST_CONNECTIONS = 100;
/** About two alerts a second; coprime to the number of devices, so that they take turns. */
const ALERT_EVERY = 51;
/** VictoriaMetrics hides a new series from a repeated query for up to ten seconds. */
const FIRST_ALERT_S = 11;
/** Warm-up in seconds. It is long enough that the measurement includes saving the evidence of earlier alerts. */
const EVIDENCE_DUE_S = 50;
const CALM_MS = 100;
const RETRY_MS = 100;
const DEADLINE_MS = 120_000;

interface PacedLoad {
  readonly shape: Shape;
  readonly warmUpS: number;
  readonly windowS: number;
  readonly hasAlerts: boolean;
}

const STEADY_READINGS: PacedLoad = { shape: SHAPES.readings, warmUpS: EVIDENCE_DUE_S, windowS: 40, hasAlerts: true };
const STEADY_WAVEFORMS: PacedLoad = { shape: SHAPES.waveforms, warmUpS: FIRST_ALERT_S, windowS: 10, hasAlerts: true };

export type Figures = Readonly<Record<string, number>>;

export interface DeviceEvent {
  readonly id: string;
  readonly atMs: number;
}

export interface LoadContext {
  readonly side: Side;
  readonly devices: readonly FleetDevice[];
  /** The alerts so far, in the order of their arrival. */
  readonly alerts: readonly DeviceEvent[];
  /** The length of the measured window. */
  readonly seconds: number | undefined;
  readonly stop: AbortSignal;
}

interface Load {
  readonly send: (context: LoadContext) => Promise<{ readonly figures: Figures; readonly problems: readonly string[] }>;
  /** Loads that share an installation have their own devices, so that their timestamps and alerts are independent. */
  readonly devices: { readonly from: number; readonly to: number };
}

const group = (index: number) => ({ from: index * DEVICES, to: (index + 1) * DEVICES });

export const LOADS = {
  readings: { devices: group(0), send: (context) => sendPaced(context, STEADY_READINGS) },
  waveforms: { devices: group(1), send: (context) => sendPaced(context, STEADY_WAVEFORMS) },
  'readings-burst': { devices: group(2), send: (context) => sendBurst(context, SHAPES.readings, 100) },
  'waveforms-burst': { devices: group(3), send: (context) => sendBurst(context, SHAPES.waveforms, 40) },
  'one-reading-burst': {
    devices: { from: 0, to: MANY_DEVICES },
    send: (context) => sendWarmBurst(context, SHAPES.oneReading, 4),
  },
  'readings-calm': {
    devices: group(0),
    send: (context) => sendPaced(context, { ...STEADY_READINGS, hasAlerts: false }),
  },
  storage: { devices: group(4), send: storeClosedDay },
} satisfies Record<Exclude<LoadName, 'idle'>, Load>;

export type ActiveLoadName = keyof typeof LOADS;

/** The devices to register for these loads. */
export function createFleet(loads: readonly ActiveLoadName[]): FleetDevice[] {
  return createBenchFleet(Math.max(REGISTERED_DEVICES, ...loads.map((load) => LOADS[load].devices.to)));
}

/** Returns a function that waits until the side has stored this many more readings. */
async function expectStored({ side, stop }: LoadContext) {
  const before = await side.countStored();
  // Counting is expensive, so it waits while the side is busy.
  const countWhenCalm = async () => {
    const earlierCpuMs = readFamilyCpuMs(side.pids);
    await delay(CALM_MS, undefined, { signal: stop });
    const cpuMs = readFamilyCpuMs(side.pids);
    if (cpuMs - earlierCpuMs > CALM_MS / 2) return { stored: 0, atMs: NaN, cpuMs };
    return { atMs: performance.now(), stored: (await side.countStored()) - before, cpuMs };
  };
  return async (readings: number) => {
    const limits = { withinMs: DEADLINE_MS, everyMs: 0, stop };
    const { stored, ...end } = await poll(countWhenCalm, (now) => now.stored >= readings, limits);
    return { ...end, problems: unless(stored === readings, `${stored} of ${readings} readings were stored`) };
  };
}

async function sendPaced(context: LoadContext, { shape, warmUpS, hasAlerts, ...defaults }: PacedLoad) {
  const { side, devices, alerts, stop, seconds: windowS = defaults.windowS } = context;
  const { pids, postgresPids = [] } = side;
  const untilStored = await expectStored(context);
  const causes: DeviceEvent[] = [];
  const startMs = Date.now() + 500;
  // The load continues for a second after the window, so that the window sees only the steady state.
  const length = warmUpS + windowS + 1;
  const requests = devices.map((device, index) => {
    const encode = side.encoderOf(device);
    const at = (second: number): Buffer => {
      const isDue = hasAlerts && second >= FIRST_ALERT_S && (second * DEVICES + index) % ALERT_EVERY === 0;
      const timeMs = startMs + second * 1000 + (index * 1000) / DEVICES;
      const request = encode(createPack(device.id, shape, shape.readingsAt(index, timeMs), isDue));
      if (isDue) causes.push({ id: device.id, atMs: performance.now() });
      return request;
    };
    return { length, at };
  });
  const readCpuAfter = async (seconds: number) => {
    await delay(500 + seconds * 1000, undefined, { signal: stop });
    return { cpuMs: readFamilyCpuMs(pids), atMs: performance.now(), postgresMs: readFamilyCpuMs(postgresPids) };
  };
  const [load, from, to] = await Promise.all([
    runPacedLoad({ connect: side.connect, requests, perS: DEVICES, afterMs: 500, stop }),
    readCpuAfter(warmUpS),
    readCpuAfter(warmUpS + windowS),
  ]);
  /** Infinity if the alert did not arrive before the device's next turn. */
  const delayOf = (cause: DeviceEvent): number => {
    const alert = alerts.find(({ id, atMs }) => id === cause.id && atMs >= cause.atMs);
    const delayMs = (alert?.atMs ?? Infinity) - cause.atMs;
    return delayMs < (ALERT_EVERY - 1) * 1000 ? delayMs : Infinity;
  };
  const countAlerts = () => causes.map(delayOf).filter(Number.isFinite).length;
  await waitUntil(() => countAlerts() === causes.length, { withinMs: 10_000, everyMs: 50, stop });
  const unfounded = alerts.filter(
    (alert) =>
      devices.some(({ id }) => id === alert.id) &&
      !causes.some(({ id, atMs }) => id === alert.id && atMs <= alert.atMs),
  );
  const measured = causes.filter(({ atMs }) => atMs >= from.atMs);
  const toUsPerMessage = (cpuMs: number) => Math.round((1e6 * cpuMs) / (to.atMs - from.atMs) / DEVICES);
  return {
    figures: {
      cpu_us: toUsPerMessage(to.cpuMs - from.cpuMs),
      ...(postgresPids.length > 0 && { postgres_cpu_us: toUsPerMessage(to.postgresMs - from.postgresMs) }),
      ...(hasAlerts && { alert_p50_ms: round(median(measured.map(delayOf)), 2) }),
      alerts: countAlerts(),
    },
    problems: [
      ...unless(load.accepted === load.due, `${load.accepted} of ${load.due} messages were accepted`),
      ...unless(countAlerts() === causes.length, `${countAlerts()} of ${causes.length} alerts were raised`),
      ...unless(unfounded.length === 0, `${unfounded.length} alerts had no cause`),
      ...(await untilStored(load.accepted * shape.readingsAt(0, 0).length)).problems,
    ],
  };
}

/** Repeats a message that an overloaded side has deferred. */
export function withRetries(connect: Connect): Connect {
  return (index, events) => {
    let request: ReturnType<typeof events.next>;
    let state: 'new' | 'waiting' | 'due' = 'new';
    const connection = connect(index, {
      ...events,
      next: () => {
        if (state === 'waiting') return 'later';
        if (state === 'new') request = events.next();
        return request;
      },
      replied: (reply, ...times) => {
        state = reply.status === 503 ? 'waiting' : 'new';
        if (state === 'new') return events.replied(reply, ...times);
        setTimeout(() => {
          state = 'due';
          connection.resume();
        }, RETRY_MS);
      },
    });
    return connection;
  };
}

/** Sends prepared messages as fast as the side accepts them, and waits until all are stored. */
async function sendAll(context: LoadContext, requests: readonly Buffer[][], readings: number) {
  const { side, stop } = context;
  const untilStored = await expectStored(context);
  const startCpuMs = readFamilyCpuMs(side.pids);
  const startMs = performance.now();
  const limits = { warmUpMs: 0, windowMs: DEADLINE_MS, mayRunOut: true, stop };
  const { failures } = await runClosedLoop({ connect: withRetries(side.connect), requests, ...limits });
  const refused = [...failures].map(([reason, count]) => `${count} messages failed: ${reason}`);
  if (refused.length > 0) return { problems: refused, seconds: NaN, cpuMs: NaN };
  const { problems, atMs, cpuMs } = await untilStored(readings);
  return { problems, seconds: (atMs - startMs) / 1000, cpuMs: cpuMs - startCpuMs };
}

/** Returns a function that sends a burst: a message of each device for each of the `rounds` seconds before `endMs`. */
function prepareBursts(context: LoadContext, shape: Shape, rounds: number) {
  const senders = context.devices.map((device) => ({ id: device.id, encode: context.side.encoderOf(device) }));
  const messages = rounds * senders.length;
  return async (endMs: number) => {
    const requests = Array.from({ length: BURST_CONNECTIONS }, (): Buffer[] => []);
    for (let ageS = rounds; ageS > 0; ageS -= 1) {
      for (const [index, { id, encode }] of senders.entries()) {
        const pack = createPack(id, shape, shape.readingsAt(index, endMs - ageS * 1000));
        requests[index % BURST_CONNECTIONS]?.push(encode(pack));
      }
      await yieldOrStop(context.stop);
    }
    const { problems, seconds, cpuMs } = await sendAll(context, requests, messages * shape.readingsAt(0, 0).length);
    const figures = { messages_per_s: Math.round(messages / seconds), cpu_us: Math.round((1000 * cpuMs) / messages) };
    return { figures, problems };
  };
}

function sendBurst(context: LoadContext, shape: Shape, rounds: number) {
  return prepareBursts(context, shape, rounds)(Date.now());
}

/** Measures the second of two bursts. The first warms up the JIT compiler and the caches of devices and keys. */
async function sendWarmBurst(context: LoadContext, shape: Shape, rounds: number) {
  const sendUntil = prepareBursts(context, shape, rounds);
  // Dated back, so that its readings precede those of the second however fast the side is.
  const warmUp = await sendUntil(Date.now() - rounds * 1000);
  return warmUp.problems.length > 0 ? warmUp : await sendUntil(Date.now());
}

/**
 * Every tenth device is a station, and the others measure one of its metrics. Each measures every minute, up to half a
 * second late, and uploads its day in half hours.
 */
async function storeClosedDay(context: LoadContext) {
  const { side, devices } = context;
  const shape = SHAPES.readings;
  const dayMs = (Math.floor(Date.now() / DAY_MS) - 4) * DAY_MS;
  let readings = 0;
  const requests = devices.map((device, index) => {
    const encode = side.encoderOf(device);
    const readingsAt = (minute: number) =>
      shape
        .readingsAt(index, dayMs + minute * 60_000 + index * 500 + Math.floor(500 * uniformAt(index, minute)))
        .filter(([metric]) => index % 10 === 0 || metric === Math.floor(index / 10));
    return Array.from({ length: 48 }, (_, half) => {
      const own = Array.from({ length: 30 }, (__, minute) => readingsAt(30 * half + minute)).flat();
      readings += own.length;
      return encode(createPack(device.id, shape, own));
    });
  });
  const { problems } = await sendAll(context, requests, readings);
  const bytes = await side.compact();
  const kept = await side.countStored();
  return {
    figures: {
      bytes_per_reading: round(bytes.readings / readings, 2),
      bytes_with_rollups: round((bytes.readings + bytes.rollups) / readings, 2),
    },
    problems: [...problems, ...unless(kept === readings, `${kept} of ${readings} readings remain after compaction`)],
  };
}
