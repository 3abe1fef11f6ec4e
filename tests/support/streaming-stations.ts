import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Position } from '../../core/geo/position.ts';
import { sensorNoiseAt } from '../../firmware-sim/ground-motion/noise.ts';
import type { Quake } from '../../firmware-sim/ground-motion/quake.ts';
import { groundAccelerationAt } from '../../firmware-sim/ground-motion/shaking.ts';
import type { Vector3 } from '../../firmware-sim/pack.ts';
import { sumVectors } from '../../firmware-sim/scenarios/field/disturbance.ts';
import type { EnrolledSensor } from '../../testbed/protocol/enrolled-sensor.ts';

/** 25 Hz, the lowest rate that docs/earthquakes.md recommends. */
export const SAMPLE_MS = 40;
const MESSAGE_MS = 1000;
/** A backlog is split, to stay under the limit on records per message. */
const LONGEST_MESSAGE_MS = 10_000;
const GRAVITY = 9.81;
const AXES = ['acc_x', 'acc_y', 'acc_z'];

export interface Accelerometer {
  readonly sensor: EnrolledSensor;
  readonly position: Position;
  /** Standard deviation in m/s². */
  readonly noise: number;
  readonly isStuck: boolean;
  readonly tiltDegrees: number;
}

/** Accelerometers that each post one message a second, in real time, until they are stopped. */
export class StreamingStations implements AsyncDisposable {
  /** Shakes the stations from its origin time on. */
  quake: Quake | undefined;
  readonly #failures: unknown[] = [];
  readonly #streams: readonly Promise<unknown>[];
  #isStopped = false;

  /** @param historyMs the backlog that each station uploads first */
  constructor(stations: readonly Accelerometer[], historyMs: number) {
    const startMs = Math.floor((Date.now() - historyMs) / SAMPLE_MS) * SAMPLE_MS;
    this.#streams = stations.map((station, index) =>
      this.#stream(station, index, startMs).catch((error: unknown) => this.#failures.push(error)),
    );
  }

  /** Fails if a message was not accepted. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#streams);
    assert.deepEqual(this.#failures, []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  async #stream(station: Accelerometer, index: number, startMs: number): Promise<void> {
    const { sensor, position, noise, isStuck, tiltDegrees } = station;
    const site = { index, position, sampleUs: SAMPLE_MS * 1000 };
    const [sin, cos] = [Math.sin((tiltDegrees * Math.PI) / 180), Math.cos((tiltDegrees * Math.PI) / 180)];
    const sampleAt = (ms: number): Vector3 => {
      if (isStuck) return [0, 0, GRAVITY];
      const ground: Vector3 = this.quake === undefined ? [0, 0, 0] : groundAccelerationAt(site, this.quake, ms * 1000);
      const [x, y, z] = sumVectors([[0, 0, GRAVITY], ground, sensorNoiseAt(1, index, (ms - startMs) * 1000, noise)]);
      return [x * cos + z * sin, y, z * cos - x * sin];
    };
    for (let nextMs = startMs; !this.#isStopped;) {
      if (nextMs + MESSAGE_MS > Date.now()) await delay(nextMs + MESSAGE_MS - Date.now());
      const records = [];
      for (
        const endMs = Math.min(Date.now(), nextMs + LONGEST_MESSAGE_MS);
        nextMs + SAMPLE_MS <= endMs;
        nextMs += SAMPLE_MS
      ) {
        const t = nextMs / 1000;
        records.push(...sampleAt(nextMs).map((v, axis) => ({ n: AXES[axis], u: 'm/s2', t, v: Number(v.toFixed(5)) })));
      }
      const response = await sensor.post(records);
      assert.equal(response.status, 202, response.body);
    }
  }
}
