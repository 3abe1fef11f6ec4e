import type { Pack } from '../../firmware-sim/pack.ts';
import type { AcknowledgedReading } from '../../runtime/audit/ledger.ts';

export interface LedgerReading extends AcknowledgedReading {
  /** Time at which the device received the acknowledgement, in Unix milliseconds. */
  readonly acknowledgedMs?: number;
}

/** The distinct readings that were acknowledged, all of which the platform must store. */
export class ReadingLedger {
  /** Keys acknowledged twice with different values, which indicates a bug in the load generator. */
  readonly contradictions: string[] = [];
  readonly #readings = new Map<string, LedgerReading>();

  get readings(): readonly LedgerReading[] {
    return [...this.#readings.values()];
  }

  add({ deviceId: device, metrics, readings }: Pack): void {
    const acknowledgedMs = Date.now();
    for (const [metricIndex, timeUs, value] of readings) {
      const metric = metrics[metricIndex] ?? '';
      const key = `${device}|${metric}|${timeUs}`;
      if ((this.#readings.get(key)?.value ?? value) !== value) this.contradictions.push(key);
      this.#readings.set(key, { device, metric, timeUs, value, acknowledgedMs });
    }
  }
}
