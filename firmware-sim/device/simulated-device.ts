import { createAccelerationPack, type AccelerationSample, type Pack, type PackReading } from '../pack.ts';
import type { DeviceClock } from './device-clock.ts';
import type { Outbox } from './outbox.ts';

/** A simulated sensor: timestamps readings with its own clock and queues them in its outbox. */
export class SimulatedDevice {
  readonly #id: string;
  readonly #clock: DeviceClock;
  readonly #outbox: Outbox;
  readonly #packReadings: number | undefined;

  constructor(id: string, clock: DeviceClock, outbox: Outbox, packReadings?: number) {
    this.#id = id;
    this.#clock = clock;
    this.#outbox = outbox;
    this.#packReadings = packReadings;
  }

  get unacknowledgedReadings(): number {
    return this.#outbox.unacknowledgedReadings;
  }

  report(samples: readonly AccelerationSample[]): void {
    this.post(createAccelerationPack(this.#id, samples, this.#packReadings));
  }

  post(pack: Pack): void {
    const { offsetUs } = this.#clock;
    const readings = pack.readings.map(([metric, timeUs, value]): PackReading => [metric, timeUs + offsetUs, value]);
    this.#outbox.post({ ...pack, readings });
  }

  async idle(): Promise<void> {
    await this.#outbox.idle();
  }
}
