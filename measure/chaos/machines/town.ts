import { createPrivateKey } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { createFleetDevice } from '../../../firmware-sim/fleet/create-device.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { sensorNoiseAt } from '../../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../../firmware-sim/ground-motion/shaking.ts';
import { ACCELERATION_METRICS, ACCELERATION_UNIT } from '../../../firmware-sim/pack.ts';
import { createLogger } from '../../../platform/log/logger.ts';
import type { AcknowledgedReading } from '../../../runtime/audit/ledger.ts';
import { GatewayClock } from '../../../services/gateway/clock.ts';
import { DeviceSender } from '../../../services/gateway/forward/device-sender.ts';
import { Uplink } from '../../../services/gateway/forward/uplink.ts';
import type { QueueEntry, Series } from '../../../services/gateway/queue/entry.ts';
import { PROBE_METRIC, PROBE_THRESHOLD } from '../load/probe-rule.ts';

const STATIONS = 12;
const SAMPLE_US = 25_000;
const SAMPLES_PER_MESSAGE = 10;
const MESSAGE_US = SAMPLE_US * SAMPLES_PER_MESSAGE;
const MAX_ENTRIES_PER_PACK = 20;
const TICK_MS = 20;
const PROBE_PERIOD_US = 2e6;
/** Towns are this far apart, so that each has its own earthquake. */
export const TOWN_SPACING_DEG = 15;

/**
 * Accelerometers within 10 km of an epicentre. Each sends through the gateway's own uplink, with all three addresses
 * and a third of them starting at each. Each also has a probe, which crosses its limit at the fault and every 4 s after.
 */
export class Town {
  readonly fleet: readonly FleetDevice[];
  readonly acknowledged: AcknowledgedReading[] = [];
  /** When each probe rose above its limit. */
  readonly crossings: { readonly device: string; readonly timeUs: number }[] = [];
  readonly problems = new Set<string>();
  /** The longest time from a probe's reading to its acknowledgement. */
  slowestAcceptedMs = 0;
  readonly #centre: { readonly lat: number; readonly lon: number };
  #isMeasuring = true;

  constructor(number: number) {
    this.#centre = { lat: 0, lon: number * TOWN_SPACING_DEG };
    this.fleet = Array.from({ length: STATIONS }, (_, index) => {
      const [id, radius] = [`town-${number}-${index}`, 0.02 + index * 0.005];
      const position = { lat: radius * Math.sin(index * 2.4), lon: this.#centre.lon + radius * Math.cos(index * 2.4) };
      return createFleetDevice({ id, site: id, owner: id, ...position });
    });
  }

  /** Sends until `stopMeasuring` and the last reply, or until `stop`. The P wave reaches the first station at `faultMs`. */
  async run(urls: readonly string[], faultMs: number, stop: AbortSignal): Promise<void> {
    const quake = { ...this.#centre, depthKm: 10, magnitude: 6, originMs: faultMs - 1700, seed: 1 };
    await Promise.all(
      this.fleet.map((device, index) => {
        const rotated = [...urls.slice(index % urls.length), ...urls.slice(0, index % urls.length)];
        return this.#send(device, rotated, this.#measure(device, index, quake, faultMs * 1000), stop);
      }),
    );
  }

  stopMeasuring(): void {
    this.#isMeasuring = false;
  }

  /** Returns a function that gives the series that are new since its last call. */
  #measure(device: FleetDevice, index: number, quake: Quake, faultUs: number): () => Series[] {
    const site = { index, position: { lat: device.lat, lon: device.lon }, sampleUs: SAMPLE_US };
    let nextUs = Date.now() * 1000 + index * TICK_MS * 1000;
    let step = 0;
    return () => {
      const [series, nowUs]: [Series[], number] = [[], Date.now() * 1000];
      for (; nextUs + MESSAGE_US <= nowUs; nextUs += MESSAGE_US) {
        const times = Array.from({ length: SAMPLES_PER_MESSAGE }, (_, sample) => nextUs + sample * SAMPLE_US);
        const parts = times.map((us) => [groundAccelerationAt(site, quake, us), sensorNoiseAt(1, index, us)] as const);
        for (const [axis, n] of ACCELERATION_METRICS.entries()) {
          const vi = parts.map(([ground, noise]) => Math.round(((ground[axis] ?? 0) + (noise[axis] ?? 0)) * 1e5) + 0);
          series.push({ n, u: ACCELERATION_UNIT, t: nextUs, dt: SAMPLE_US, e: -5, vi });
        }
      }
      for (let t = faultUs + step * PROBE_PERIOD_US; t <= nowUs; t += PROBE_PERIOD_US, step += 1) {
        if (step % 2 === 0) this.crossings.push({ device: device.id, timeUs: t });
        series.push({ n: PROBE_METRIC, u: null, t, v: step % 2 === 0 ? PROBE_THRESHOLD + 1 : 0 });
      }
      return series;
    };
  }

  async #send(device: FleetDevice, urls: string[], measure: () => Series[], stop: AbortSignal): Promise<void> {
    const [clock, log, [first = '', ...otherUrls]] = [new GatewayClock(), createLogger('town', 'silent'), urls];
    const uplink = new Uplink({ ingestUrl: () => first, otherUrls, clock, log, saveClock: () => Promise.resolve() });
    const key = createPrivateKey({ key: device.key.private_key, format: 'jwk' });
    const sender = new DeviceSender(device.id, {
      uplink,
      clock,
      onSent: () => undefined,
      credentialOf: () => ({ name: `${device.id}/${device.key.id}`, key, apiKey: device.api_key }),
      onDiscard: (_reason, _readings, message) => this.problems.add(`readings were discarded: ${message}`),
    });
    const queue: QueueEntry[] = [];
    const timer = setInterval(() => {
      uplink.tick();
      const series = this.#isMeasuring ? measure() : [];
      if (series.length > 0) queue.push({ device: device.id, series });
    }, TICK_MS);
    while ((this.#isMeasuring || queue.length > 0) && !stop.aborted) {
      const entries = queue.slice(0, MAX_ENTRIES_PER_PACK);
      const isDue = entries.length > 0 && uplink.isUp && sender.notBeforeMs <= performance.now();
      if (!isDue || !(await sender.send(entries))) await delay(TICK_MS);
      else for (const { series } of queue.splice(0, entries.length)) this.#acknowledge(device.id, series);
    }
    clearInterval(timer);
    uplink.close();
    if (queue.length > 0) this.problems.add('some readings were never accepted');
  }

  #acknowledge(device: string, all: readonly Series[]): void {
    for (const series of all) {
      if (series.n === PROBE_METRIC)
        this.slowestAcceptedMs = Math.max(this.slowestAcceptedMs, Date.now() - series.t / 1000);
      const [values, dt] = 'vi' in series ? [series.vi.map((vi) => vi / 1e5), series.dt] : [[Number(series.v)], 0];
      for (const [index, value] of values.entries()) {
        this.acknowledged.push({ device, metric: series.n, timeUs: series.t + index * dt, value });
      }
    }
  }
}
