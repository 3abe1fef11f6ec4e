import type { OutboxObserver } from '../../../firmware-sim/device/outbox-observer.ts';
import { ReadingLedger } from '../../../testbed/load/ledger.ts';
import { Counts } from '../../../testbed/report/statistics.ts';

export const TRANSPORTS = ['http', 'mqtt'] as const;
export type LedgerTransport = (typeof TRANSPORTS)[number];

/** `large` devices send more than detection can process. */
export type DeviceLoadClass = 'small' | 'large';

/** Records the acknowledgements and rejections that devices received, per fault and for the entire run. */
export class ChaosLoadLedger {
  /** Packs acknowledged during the entire run, by device id. */
  readonly packs = new Counts<string>();
  /** Acknowledged readings of the entire run, and since `begin`. */
  readonly all = new ReadingLedger();
  current = new ReadingLedger();
  /** Permanently rejected packs by error code; the platform need not store these. */
  readonly rejected = new Counts<string>();
  /** Retry-later responses by the size of the device. */
  readonly deferred = new Counts<DeviceLoadClass>();
  readonly #audited: boolean;
  readonly #lastMs = new Map<LedgerTransport, number>();
  readonly #longestMs = new Map<LedgerTransport, number>();

  constructor(audited: boolean) {
    this.#audited = audited;
  }

  begin(): void {
    this.current = new ReadingLedger();
    this.all.contradictions.length = 0;
    this.rejected.clear();
    this.deferred.clear();
    for (const transport of TRANSPORTS) {
      this.#lastMs.set(transport, performance.now());
      this.#longestMs.set(transport, 0);
    }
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
        if (kind === 'busy') this.deferred.add(size);
      },
      retried: ignore,
      acknowledged: (pack) => {
        this.#noteGap(transport);
        this.packs.add(pack.deviceId);
        if (this.#audited) for (const ledger of [this.all, this.current]) ledger.add(pack);
      },
      rejected: (_pack, code) => this.rejected.add(code),
      overflowed: () => this.rejected.add('overflowed'),
    };
  }

  #noteGap(transport: LedgerTransport): void {
    const nowMs = performance.now();
    const gapMs = nowMs - (this.#lastMs.get(transport) ?? nowMs);
    this.#lastMs.set(transport, nowMs);
    this.#longestMs.set(transport, Math.max(gapMs, this.#longestMs.get(transport) ?? 0));
  }
}
