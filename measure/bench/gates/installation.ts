import { DEFAULT_SHARD_COUNT } from '../../../contracts/redis/shard.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import type { Pack } from '../../../firmware-sim/pack.ts';
import { auditReadings } from '../../../testbed/load/audit-readings.ts';
import { runClosedLoop } from '../../../testbed/load/closed-loop.ts';
import { ReadingLedger } from '../../../testbed/load/ledger.ts';
import { runPacedLoad } from '../../../testbed/load/paced-load.ts';
import { waitUntil } from '../../../testbed/load/timing.ts';
import { waitForPendingWork } from '../../chaos/audit/backlog.ts';
import { withRetries, type DeviceEvent } from '../peers/loads.ts';
import { createPack, SHAPES } from '../peers/messages.ts';
import type { TelltaleSide } from '../peers/telltale-side.ts';

const DEADLINE_MS = 30_000;

/** Sends load to a running Telltale, and counts what goes wrong. */
export class Installation {
  readonly faults = { messages_refused: 0, stalls: 0, alerts_missed: 0, deliveries_missed: 0, deliveries_doubled: 0 };
  readonly side: TelltaleSide;
  readonly stop: AbortSignal;
  readonly #senders: readonly ((timeMs: number, alerts: boolean) => Buffer)[];
  readonly #alerts: readonly DeviceEvent[];
  readonly #causes: DeviceEvent[] = [];
  readonly #packs: Pack[] = [];

  /** @param alerts grows as a subscriber receives raised alerts */
  constructor(side: TelltaleSide, devices: readonly FleetDevice[], alerts: readonly DeviceEvent[], stop: AbortSignal) {
    this.side = side;
    this.stop = stop;
    this.#alerts = alerts;
    this.#senders = devices.map((device, index) => {
      const encode = side.encoderOf(device);
      let lastMs = 0;
      return (timeMs, raises) => {
        lastMs = Math.max(lastMs + 1, timeMs);
        const pack = createPack(device.id, SHAPES.readings, SHAPES.readings.readingsAt(index, lastMs), raises);
        const request = encode(pack);
        this.#packs.push(pack);
        if (raises) this.#causes.push({ id: device.id, atMs: performance.now() });
        return request;
      };
    });
  }

  /** Signs messages for `sendBurst`, which raise no alert. */
  signBurst(perDevice: number): Buffer[][] {
    return this.#senders.map((sign) => Array.from({ length: perDevice }, () => sign(Date.now() - perDevice, false)));
  }

  /** Sends as fast as ingest accepts, and waits until every message is stored and evaluated. */
  async sendBurst(requests: readonly Buffer[][]): Promise<void> {
    const limits = { warmUpMs: 0, windowMs: DEADLINE_MS, mayRunOut: true, stop: this.stop };
    const { accepted } = await runClosedLoop({ connect: withRetries(this.side.connect), requests, ...limits });
    this.faults.messages_refused += requests.flat().length - accepted;
    await this.#drain();
  }

  /**
   * Lets the first `devices` send two messages each. With those, every `alertEvery`th raises an alert and ends it.
   * @returns the milliseconds from each cause to its alert
   */
  async sendPaced({ devices, alertEvery, perS }: Record<'devices' | 'alertEvery' | 'perS', number>): Promise<number[]> {
    const { side, stop } = this;
    const earlier = this.#causes.length;
    const requests = this.#senders.slice(0, devices).map((sign, index) => ({
      length: 2,
      at: (position: number) => sign(Date.now(), position === 0 && (index + 1) % alertEvery === 0),
    }));
    const { due, accepted } = await runPacedLoad({ connect: side.connect, requests, perS, afterMs: 50, stop });
    const causes = this.#causes.slice(earlier);
    const readDelays = () =>
      causes.flatMap((cause) => {
        const alert = this.#alerts.find(({ id, atMs }) => id === cause.id && atMs >= cause.atMs);
        return alert === undefined ? [] : alert.atMs - cause.atMs;
      });
    await waitUntil(() => readDelays().length === causes.length, { withinMs: DEADLINE_MS, everyMs: 20, stop });
    this.faults.messages_refused += due - accepted;
    this.faults.alerts_missed += causes.length - readDelays().length;
    return readDelays();
  }

  /** Compares every reading that was sent with the database, and the alerts with their causes. */
  async audit() {
    await this.#drain();
    const ledger = new ReadingLedger();
    for (const pack of this.#packs) ledger.add(pack);
    const { lost, altered, duplicated } = await auditReadings(this.side.info.database_url, ledger.readings);
    return {
      readings_lost: lost,
      readings_altered: altered,
      readings_miscounted: duplicated,
      alerts_false_or_doubled: this.#alerts.length - (this.#causes.length - this.faults.alerts_missed),
      ...this.faults,
    };
  }

  async #drain(): Promise<void> {
    const pending = await waitForPendingWork(this.side.redis, DEFAULT_SHARD_COUNT, DEADLINE_MS, this.stop);
    if (pending !== undefined) this.faults.stalls += 1;
  }
}
