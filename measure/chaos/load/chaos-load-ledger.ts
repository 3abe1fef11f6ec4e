import type { AcknowledgementKind, OutboxObserver } from '../../../firmware-sim/device/outbox-observer.ts';
import type { Pack } from '../../../firmware-sim/pack.ts';

export const TRANSPORTS = ['http', 'mqtt'] as const;
export type LedgerTransport = (typeof TRANSPORTS)[number];

/** `large` devices send more than detection can process. */
export type DeviceLoadClass = 'small' | 'large';

/** An acknowledged reading. */
export interface LedgerReading {
  readonly device: string;
  readonly metric: string;
  /** Unix microseconds. */
  readonly timeUs: number;
  readonly value: number;
  /** Time at which the device received the acknowledgement, in Unix milliseconds. */
  readonly acknowledgedMs?: number;
}

/** Records the acknowledgements and rejections that devices received, per fault and for the entire run. */
export class ChaosLoadLedger {
  readonly #audited: boolean;
  readonly #packs = new Map<string, number>();
  /** Acknowledged readings of the entire run. */
  readonly #all = new Map<string, LedgerReading>();
  #readings = new Map<string, LedgerReading>();
  #contradictions: string[] = [];
  readonly #rejected = new Map<string, number>();
  readonly #deferred = new Map<DeviceLoadClass, number>();
  readonly #lastMs = new Map<LedgerTransport, number>();
  readonly #longestMs = new Map<LedgerTransport, number>();

  constructor(audited: boolean) {
    this.#audited = audited;
  }

  /** Packs acknowledged during the entire run, by device id. */
  get packs(): ReadonlyMap<string, number> {
    return new Map(this.#packs);
  }

  begin(): void {
    this.#readings = new Map();
    this.#contradictions = [];
    this.#rejected.clear();
    this.#deferred.clear();
    for (const transport of TRANSPORTS) {
      this.#lastMs.set(transport, performance.now());
      this.#longestMs.set(transport, 0);
    }
  }

  /** Acknowledged readings of all phases. */
  get all(): readonly LedgerReading[] {
    return [...this.#all.values()];
  }

  get readings(): readonly LedgerReading[] {
    return [...this.#readings.values()];
  }

  /** Permanently rejected packs by error code; the platform need not store these. */
  get rejected(): ReadonlyMap<string, number> {
    return this.#rejected;
  }

  /** Number of retry-later responses to devices of this size. */
  deferredCount(size: DeviceLoadClass): number {
    return this.#deferred.get(size) ?? 0;
  }

  /** Keys acknowledged twice with different values, which indicates a bug in the load generator. */
  get contradictions(): readonly string[] {
    return this.#contradictions;
  }

  /** Longest gap between acknowledgements on either transport. */
  get longestOutageS(): number {
    for (const transport of TRANSPORTS) this.#noteGap(transport);
    return Math.max(...this.#longestMs.values()) / 1000;
  }

  observerFor(transport: LedgerTransport, size: DeviceLoadClass): OutboxObserver {
    const ignore = () => undefined;
    return {
      sending: ignore,
      attempted: ({ kind }) => {
        if (kind === 'busy') this.#deferred.set(size, this.deferredCount(size) + 1);
      },
      retried: ignore,
      acknowledged: (pack, _nonce, as) => this.#acknowledged(transport, pack, as),
      rejected: (_pack, code) => this.#rejected.set(code, (this.#rejected.get(code) ?? 0) + 1),
      overflowed: () => this.#rejected.set('overflowed', (this.#rejected.get('overflowed') ?? 0) + 1),
    };
  }

  #acknowledged(
    transport: LedgerTransport,
    { deviceId: device, metrics, readings }: Pack,
    _as: AcknowledgementKind,
  ): void {
    this.#noteGap(transport);
    this.#packs.set(device, (this.#packs.get(device) ?? 0) + 1);
    if (!this.#audited) return;
    const acknowledgedMs = Date.now();
    for (const [metricIndex, timeUs, value] of readings) {
      const metric = metrics[metricIndex] ?? '';
      const key = `${device}|${metric}|${timeUs}`;
      const known = this.#all.get(key);
      if (known !== undefined && known.value !== value) this.#contradictions.push(key);
      const reading = { device, metric, timeUs, value, acknowledgedMs };
      this.#readings.set(key, reading);
      this.#all.set(key, reading);
    }
  }

  #noteGap(transport: LedgerTransport): void {
    const nowMs = performance.now();
    const gapMs = nowMs - (this.#lastMs.get(transport) ?? nowMs);
    this.#lastMs.set(transport, nowMs);
    this.#longestMs.set(transport, Math.max(gapMs, this.#longestMs.get(transport) ?? 0));
  }
}
