import { RunLoop } from '../../platform/lifecycle/run-loop.ts';
import { createLogger } from '../../platform/log/logger.ts';
import { collectAcknowledged, parseLedgerLine } from './ledger.ts';
import type { RunCounts } from './run-summary.ts';
import { countStoredReadings } from './stored-readings.ts';

/** Together well below the smallest demo cap, so that readings are checked before they expire. */
const AUDIT_INTERVAL_MS = 20_000;
const STORED_DEADLINE_MS = 60_000;

export type ReadingCounts = Pick<RunCounts, 'accepted' | 'stored' | 'duplicates' | 'lost'>;
export const NO_READINGS: ReadingCounts = { accepted: 0, stored: 0, duplicates: 0, lost: 0 };

/** Checks during a run that acknowledged readings reach the database. Memory use does not grow with the run's length. */
export class RollingAudit implements AsyncDisposable {
  readonly #databaseUrl: string;
  readonly #loop: RunLoop;
  readonly #unchecked: string[] = [];
  readonly #counts = { ...NO_READINGS };

  constructor(databaseUrl: string) {
    this.#databaseUrl = databaseUrl;
    const log = createLogger('audit', 'silent');
    this.#loop = new RunLoop({ name: 'audit', log, pauseMs: AUDIT_INTERVAL_MS, pass: () => this.#check() });
  }

  add(ledgerLine: string): void {
    this.#unchecked.push(ledgerLine);
    this.#loop.start();
  }

  async finish(): Promise<ReadingCounts> {
    await this.#loop.close();
    await this.#check();
    return this.#counts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#loop.close();
  }

  async #check(): Promise<void> {
    const lineCount = this.#unchecked.length;
    const acknowledged = await collectAcknowledged(this.#unchecked.flatMap(parseLedgerLine));
    const stored = await countStoredReadings(this.#databaseUrl, acknowledged, STORED_DEADLINE_MS);
    this.#unchecked.splice(0, lineCount);
    this.#counts.accepted += acknowledged.count;
    this.#counts.stored += stored;
    this.#counts.duplicates += acknowledged.count - acknowledged.distinct;
    this.#counts.lost += acknowledged.distinct - stored;
  }
}
