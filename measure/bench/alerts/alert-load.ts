import { setTimeout as delay } from 'node:timers/promises';
import { firstNonceAfterBoot } from '../../../core/identity/nonce.ts';
import { HttpSignatureSigner } from '../../../firmware-sim/envelope/http-signature-signer.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { localAddressOf } from '../../../firmware-sim/transport/local-address.ts';
import { BENCH_METRIC, BENCH_UNIT } from '../load/bench-fleet.ts';
import { HttpLoadConnection } from '../load/load-connection.ts';
import { encodeHttpRequest } from '../load/sign-requests.ts';
import { createHistogram } from '../../../firmware-sim/report/tally.ts';

export const READINGS_PER_PACK = 10;
/** Every nth pack of a device raises or clears its alert. */
const ALERT_EVERY = 5;
/** Rule threshold; the reported values alternate between below and above it. */
export const ALERT_THRESHOLD = 10;
const QUIET = 1;
const LOUD = 99;
const TICK_MS = 1;

export interface AlertLoadOptions {
  readonly port: number;
  readonly devices: readonly FleetDevice[];
  readonly seconds: number;
  readonly stop: AbortSignal;
}

/** The send time of a pack that raises or clears an alert. */
export interface AlertTriggeringPack {
  readonly kind: 'raised' | 'cleared';
  readonly sentAtMs: number;
}

interface Sender {
  readonly device: FleetDevice;
  readonly signer: HttpSignatureSigner;
  readonly connection: HttpLoadConnection;
  readonly firstNonce: number;
  /** Due time of the first pack, on the `performance.now()` clock. */
  readonly startMs: number;
  packs: number;
  isLoud: boolean;
}

/** Load of one pack per second per device; every fifth pack raises or clears the device's alert. */
export class AlertLoadGenerator {
  /** Alert-changing packs by device id, in send order. */
  readonly causes = new Map<string, AlertTriggeringPack[]>();
  /** Latency from send to acknowledgement, which includes the write to disk. */
  readonly acknowledgedUs = createHistogram();
  readonly #options: AlertLoadOptions;
  readonly #senders: readonly Sender[];
  #accepted = 0;
  readonly #rejected = new Map<number, number>();

  constructor(options: AlertLoadOptions) {
    this.#options = options;
    const startMs = performance.now() + 500;
    this.#senders = options.devices.map((device, index) => this.#sender(device, index, startMs));
  }

  get accepted(): number {
    return this.#accepted;
  }

  /** Counts of statuses other than 202; status 0 is a broken connection. */
  get rejected(): ReadonlyMap<number, number> {
    return this.#rejected;
  }

  async run(): Promise<void> {
    const { seconds, stop } = this.#options;
    await Promise.all(this.#senders.map(({ connection }) => connection.open()));
    const endMs = performance.now() + seconds * 1000 + 500;
    while (performance.now() < endMs) {
      for (const { connection } of this.#senders) connection.resume();
      await delay(TICK_MS);
      stop.throwIfAborted();
    }
    while (this.#senders.some(({ connection }) => !connection.isIdle) && performance.now() < endMs + 2000) {
      await delay(TICK_MS);
    }
    for (const { connection } of this.#senders) connection.abort('the time is over');
  }

  #sender(device: FleetDevice, index: number, startMs: number): Sender {
    const offsetMs = (index * 1000) / this.#options.devices.length;
    const target = { port: this.#options.port, localAddress: localAddressOf(index) };
    const connection = new HttpLoadConnection(target, {
      next: () => this.#next(sender),
      replied: ({ status }, sentAtMs, nowMs) => {
        this.acknowledgedUs.recordValue(Math.max(1, Math.round((nowMs - sentAtMs) * 1000)));
        if (status === 202) this.#accepted += READINGS_PER_PACK;
        else this.#rejected.set(status, (this.#rejected.get(status) ?? 0) + 1);
      },
      broken: () => this.#rejected.set(0, (this.#rejected.get(0) ?? 0) + 1),
      ended: () => undefined,
    });
    const sender: Sender = {
      device,
      signer: new HttpSignatureSigner(device),
      connection,
      firstNonce: firstNonceAfterBoot(Math.floor(Date.now() / 1000)),
      startMs: startMs + offsetMs,
      packs: 0,
      isLoud: false,
    };
    return sender;
  }

  #next(sender: Sender): Buffer | 'later' {
    const { device, signer, startMs, firstNonce, packs } = sender;
    const nowMs = performance.now();
    if (packs >= this.#options.seconds || nowMs < startMs + packs * 1000) return 'later';
    sender.packs += 1;
    const isCause = packs % ALERT_EVERY === ALERT_EVERY - 1;
    const before = sender.isLoud ? LOUD : QUIET;
    if (isCause) sender.isLoud = !sender.isLoud;
    const after = sender.isLoud ? LOUD : QUIET;
    const endUs = Date.now() * 1000;
    const readings = Array.from({ length: READINGS_PER_PACK }, (_, index): readonly [number, number, number] => {
      const isLast = index === READINGS_PER_PACK - 1;
      return [0, endUs - (READINGS_PER_PACK - 1 - index) * 90_000, isLast ? after : before];
    });
    const pack = { deviceId: device.id, unit: BENCH_UNIT, metrics: [BENCH_METRIC], readings };
    const signed = signer.sign(pack, Math.floor(Date.now() / 1000), firstNonce + packs);
    if (isCause) {
      const cause: AlertTriggeringPack = { kind: sender.isLoud ? 'raised' : 'cleared', sentAtMs: performance.now() };
      const causes = this.causes.get(device.id);
      if (causes === undefined) this.causes.set(device.id, [cause]);
      else causes.push(cause);
    }
    return encodeHttpRequest(signed, `127.0.0.1:${this.#options.port}`);
  }
}
