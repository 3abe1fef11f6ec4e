import { build, type Histogram } from 'hdr-histogram-js';
import type { AcknowledgementKind, OutboxObserver } from '../device/outbox-observer.ts';
import type { Pack } from '../pack.ts';
import type { DeliveryResult } from '../transport/transport.ts';
import type { AcknowledgementLedger } from './ledger.ts';

export interface LatencyPercentiles {
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

export class DeliveryCounters implements OutboxObserver {
  packsSent = 0;
  packsAccepted = 0;
  packsAlreadyDelivered = 0;
  acceptedReadings = 0;
  rejectedReadings = 0;
  overflowedReadings = 0;
  responses = 0;
  /** Why the last attempt got no response; undefined if it got one. */
  lastNetworkError: string | undefined;
  /** Rejected readings by error code. */
  readonly rejectedByCode = new Map<string, number>();
  packsRejected = 0;
  /** Envelopes that had to be sent or signed again. */
  readonly retriesByReason = new Map<string, number>();
  readonly #ledger: AcknowledgementLedger | undefined;
  readonly #latencyUs = createHistogram();

  constructor(ledger: AcknowledgementLedger | undefined) {
    this.#ledger = ledger;
  }

  /** A percentile is the upper edge of its bucket, which may lie above the largest value. */
  get latencyMs(): LatencyPercentiles {
    const { maxValue } = this.#latencyUs;
    const percentile = (percent: number) => Math.min(this.#latencyUs.getValueAtPercentile(percent), maxValue) / 1000;
    return { p50: percentile(50), p90: percentile(90), p99: percentile(99), max: maxValue / 1000 };
  }

  sending(): void {
    this.packsSent += 1;
  }

  attempted(delivery: DeliveryResult): void {
    this.lastNetworkError = delivery.kind === 'unanswered' ? delivery.detail : undefined;
    if (delivery.kind !== 'unanswered') this.responses += 1;
  }

  retried(reason: string): void {
    addTo(this.retriesByReason, reason, 1);
  }

  acknowledged(pack: Pack, nonce: number, as: AcknowledgementKind, latencyMs: number): void {
    if (as === 'accepted') this.packsAccepted += 1;
    else this.packsAlreadyDelivered += 1;
    this.acceptedReadings += pack.readings.length;
    this.#latencyUs.recordValue(Math.round(latencyMs * 1000));
    this.#ledger?.append(pack, nonce, as);
  }

  rejected(pack: Pack, code: string): void {
    this.packsRejected += 1;
    this.rejectedReadings += pack.readings.length;
    addTo(this.rejectedByCode, code, pack.readings.length);
  }

  overflowed(pack: Pack): void {
    this.overflowedReadings += pack.readings.length;
  }
}

function addTo(counts: Map<string, number>, key: string, amount: number): void {
  counts.set(key, (counts.get(key) ?? 0) + amount);
}

export function createHistogram(): Histogram {
  return build({ bitBucketSize: 32, autoResize: true, numberOfSignificantValueDigits: 3 });
}
