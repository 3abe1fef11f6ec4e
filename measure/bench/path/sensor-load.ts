import { setTimeout as delay } from 'node:timers/promises';
import { localAddressOf } from '../../../firmware-sim/transport/local-address.ts';
import { AccelerometerPayloads, READINGS_PER_PACK } from './motion-packs.ts';
import { LoadSensor } from './sensor.ts';
import { SITES_PER_NETWORK, type PlacedSensor } from './sensor-networks.ts';

const TICK_MS = 2;
/** Timer-wheel slots per second, used to find the sensors that are due. */
const SLOTS = 1000;
/** Interval between earthquakes, which rotate through the networks. */
const QUAKE_INTERVAL_S = 2;
/** Long enough for a rejected pack to be retried once. */
const SETTLED_WITHIN_MS = 15_000;

/** Send and acknowledgement times of a pack, in Unix milliseconds. */
export interface PackAckTiming {
  readonly sentAtMs: number;
  readonly atMs: number;
}

/** Open-loop load of accelerometers that each post one pack per second. Earthquakes rotate through the networks. */
export class SensorLoad {
  readonly #sensors: readonly LoadSensor[];
  readonly #slots: readonly (readonly LoadSensor[])[];
  readonly #packs = new AccelerometerPayloads();
  readonly #startMs = Math.ceil(Date.now() / 1000) * 1000;
  /** Earthquake start times (seconds into the run) by network. */
  readonly #quakes = new Map<number, number[]>();
  /** Acknowledgements by device id. */
  readonly #acknowledged = new Map<string, PackAckTiming[]>();
  readonly #rejected = new Map<number, number>();
  #accepted = 0;
  #networks = 0;
  #quakesBegun = 0;
  #latestMs = 0;

  constructor(port: number, placed: readonly PlacedSensor[]) {
    this.#sensors = placed.map(
      (each, index) =>
        new LoadSensor(
          each,
          { port, localAddress: localAddressOf(index) },
          {
            contentOf: (sensor, second) => this.#measure(sensor, second),
            acknowledged: ({ device }, sentAtMs) => this.#onAcknowledged(device.id, sentAtMs),
            rejected: (status) => this.#rejected.set(status, (this.#rejected.get(status) ?? 0) + 1),
          },
        ),
    );
    this.#slots = Array.from({ length: SLOTS }, (_, slot) =>
      this.#sensors.filter(({ placed: { phaseS } }) => Math.floor((phaseS % 1) * SLOTS) === slot),
    );
  }

  /** Sets the number of active networks. */
  set networks(count: number) {
    this.#networks = count;
  }

  /** Number of active sensors, which equals packs per second. */
  get sensors(): number {
    return this.#networks * SITES_PER_NETWORK;
  }

  /** Total readings accepted so far. */
  get accepted(): number {
    return this.#accepted * READINGS_PER_PACK;
  }

  /** Number of unacknowledged packs. */
  get waiting(): number {
    return this.#sensors.reduce((sum, sensor) => sum + sensor.waiting, 0);
  }

  /** Retried packs by status; status 0 is a broken connection. */
  get rejected(): ReadonlyMap<number, number> {
    return this.#rejected;
  }

  get quakes(): number {
    return this.#quakesBegun;
  }

  /** Returns and resets the load generator's own maximum scheduling delay, in milliseconds. */
  takeLateness(): number {
    const latestMs = this.#latestMs;
    this.#latestMs = 0;
    return latestMs;
  }

  acknowledgementsOf(device: string): readonly PackAckTiming[] {
    return this.#acknowledged.get(device) ?? [];
  }

  /** Generates load until the signal aborts. */
  async run(stop: AbortSignal): Promise<void> {
    for (let slot = 0; !stop.aborted;) {
      const nowMs = Date.now();
      for (; this.#startMs + slot <= nowMs; slot += 1) this.#measureAt(slot, nowMs);
      await delay(TICK_MS);
    }
    for (const sensor of this.#sensors) sensor.close();
  }

  /** Stops generating packs, discards unsent ones and waits for those in flight. */
  async settle(): Promise<void> {
    this.#networks = 0;
    for (const sensor of this.#sensors) sensor.giveUp();
    const deadlineMs = performance.now() + SETTLED_WITHIN_MS;
    while (this.waiting > 0 && performance.now() < deadlineMs) await delay(TICK_MS);
  }

  #measureAt(slot: number, nowMs: number): void {
    const second = Math.floor(slot / SLOTS);
    if (slot % (SLOTS * QUAKE_INTERVAL_S) === 0) this.#shake(second);
    this.#latestMs = Math.max(this.#latestMs, nowMs - this.#startMs - slot);
    for (const sensor of this.#slots[slot % SLOTS] ?? []) {
      const { network, phaseS } = sensor.placed;
      if (network < this.#networks) sensor.measure(second - Math.floor(phaseS));
    }
  }

  #shake(second: number): void {
    if (this.#networks === 0) return;
    const network = this.#quakesBegun % this.#networks;
    this.#quakesBegun += 1;
    const begun = this.#quakes.get(network);
    // Start in the next second, so that none of the quake's packs is already overdue.
    if (begun === undefined) this.#quakes.set(network, [second + 1]);
    else begun.push(second + 1);
  }

  #measure({ device, network, site, phaseS }: PlacedSensor, second: number): Buffer {
    const quake = this.#quakes.get(network)?.findLast((begun) => begun <= second) ?? -Infinity;
    const endUs = Math.round(this.#startMs * 1000 + (second + phaseS) * 1e6);
    return this.#packs.encode(device.id, endUs, { site, sinceS: second - quake });
  }

  #onAcknowledged(device: string, sentAtMs: number): void {
    this.#accepted += 1;
    const atMs = Date.now();
    const acknowledgement = { sentAtMs: atMs - (performance.now() - sentAtMs), atMs };
    const known = this.#acknowledged.get(device);
    if (known === undefined) this.#acknowledged.set(device, [acknowledgement]);
    else known.push(acknowledgement);
  }
}
