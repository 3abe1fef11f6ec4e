import { setTimeout as delay } from 'node:timers/promises';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import { QueuedLoad } from '../../../testbed/load/queued-load.ts';
import { encodeHttpRequest } from '../../../testbed/load/sign-requests.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { AccelerometerPayloads, READINGS_PER_PACK } from './motion-packs.ts';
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

interface Sensor extends PlacedSensor {
  readonly index: number;
  readonly signer: HttpSignatureSigner;
  readonly acknowledgements: PackAckTiming[];
  nonce: number;
}

/** Open-loop load of accelerometers that each post one pack per second. Earthquakes rotate through the networks. */
export class SensorLoad extends QueuedLoad {
  /** Number of active networks. */
  networks = 0;
  readonly #port: number;
  readonly #sensors: readonly Sensor[];
  readonly #slots: readonly (readonly Sensor[])[];
  readonly #packs = new AccelerometerPayloads();
  readonly #startMs = Math.ceil(Date.now() / 1000) * 1000;
  /** Earthquake start times (seconds into the run) by network. */
  readonly #quakes = new Map<number, number[]>();
  #quakesBegun = 0;
  #latestMs = 0;

  constructor(port: number, placed: readonly PlacedSensor[]) {
    super(port, placed.length);
    this.#port = port;
    this.#sensors = placed.map((each, index) => {
      return { ...each, index, signer: new HttpSignatureSigner(each.device), acknowledgements: [], nonce: 0 };
    });
    this.#slots = Array.from({ length: SLOTS }, (_, slot) =>
      this.#sensors.filter(({ phaseS }) => Math.floor((phaseS % 1) * SLOTS) === slot),
    );
  }

  /** Number of active sensors, which equals packs per second. */
  get sensors(): number {
    return this.networks * SITES_PER_NETWORK;
  }

  get acceptedReadings(): number {
    return this.accepted * READINGS_PER_PACK;
  }

  /** Returns and resets the load generator's own maximum scheduling delay, in milliseconds. */
  takeLateness(): number {
    const latestMs = this.#latestMs;
    this.#latestMs = 0;
    return latestMs;
  }

  acknowledgementsOf(device: string): readonly PackAckTiming[] {
    return this.#sensors.find((sensor) => sensor.device.id === device)?.acknowledgements ?? [];
  }

  /** Generates load until the signal aborts. */
  async run(stop: AbortSignal): Promise<void> {
    for (let slot = 0; !stop.aborted;) {
      const nowMs = Date.now();
      for (; this.#startMs + slot <= nowMs; slot += 1) this.#measureAt(slot, nowMs);
      await delay(TICK_MS);
    }
    this[Symbol.dispose]();
  }

  /** Stops generating packs, discards unsent ones and waits for those in flight. */
  async settle(): Promise<void> {
    this.networks = 0;
    this.giveUp();
    await waitUntil(() => this.waiting === 0, { withinMs: SETTLED_WITHIN_MS, everyMs: TICK_MS });
  }

  #measureAt(slot: number, nowMs: number): void {
    const second = Math.floor(slot / SLOTS);
    if (slot % (SLOTS * QUAKE_INTERVAL_S) === 0) this.#shake(second);
    this.#latestMs = Math.max(this.#latestMs, nowMs - this.#startMs - slot);
    for (const { index, network, phaseS } of this.#slots[slot % SLOTS] ?? []) {
      if (network < this.networks) this.enqueue(index, second - Math.floor(phaseS));
    }
  }

  #shake(second: number): void {
    if (this.networks === 0) return;
    const network = this.#quakesBegun % this.networks;
    this.#quakesBegun += 1;
    const begun = this.#quakes.get(network);
    // Start in the next second, so that none of the quake's packs is already overdue.
    if (begun === undefined) this.#quakes.set(network, [second + 1]);
    else begun.push(second + 1);
  }

  protected requestOf(index: number, second: number): Buffer {
    const sensor = this.#sensors[index];
    if (sensor === undefined) throw new Error(`there is no sensor ${index}`);
    const { device, network, site, phaseS, signer } = sensor;
    const quake = this.#quakes.get(network)?.findLast((begun) => begun <= second) ?? -Infinity;
    const endUs = Math.round(this.#startMs * 1000 + (second + phaseS) * 1e6);
    const content = this.#packs.encode(device.id, endUs, { site, sinceS: second - quake });
    const nowS = Math.floor(Date.now() / 1000);
    sensor.nonce = Math.max(sensor.nonce + 1, firstNonceAfterBoot(nowS));
    return encodeHttpRequest(signer.signContent(content, nowS, sensor.nonce), this.#port);
  }

  protected override acknowledged(index: number, sentAtMs: number): void {
    const atMs = Date.now();
    this.#sensors[index]?.acknowledgements.push({ sentAtMs: atMs - (performance.now() - sentAtMs), atMs });
  }
}
