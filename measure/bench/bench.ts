import type { Guard } from '../../runtime/process/guard.ts';
import type { NamedPlace } from './detection/places.ts';

export interface BenchContext {
  readonly guard: Guard;
  /** Private to this run and removed after it, on the disk that the development stack uses. */
  readonly folder: string;
  readonly stop: AbortSignal;
  /** Progress, for a person. */
  readonly say: (line: string) => void;
  /** All servers wait for the disk, as those of an installation do. */
  readonly durable?: boolean | undefined;
  /** A folder of recordings, for a bench that needs one. */
  readonly data?: string | undefined;
  /** A rules file to use instead of the shipped one, for the detection benches. */
  readonly rules?: string | undefined;
  /** The JSON output of an earlier run of detection-real, to compare the alert times with. */
  readonly baseline?: string | undefined;
  /** Places whose warning time is reported, for the benches over recordings. */
  readonly places?: readonly NamedPlace[] | undefined;
  /** Runs only the cases whose name contains this text, for the benches detection-degraded and false-alerts. */
  readonly only?: string | undefined;
  /** Stored readings, for the bench that goes up to them. */
  readonly rows?: number | undefined;
}

export interface BenchReport {
  /** The JSON line. */
  readonly fields: Readonly<Record<string, unknown>>;
  /** The same for a person. */
  readonly lines: readonly string[];
  /** What did not hold; the bench has passed when there is none. */
  readonly problems: readonly string[];
}

export interface Bench {
  readonly name: string;
  readonly description: string;
  /** Rejects when the signal is aborted. */
  readonly run: (context: BenchContext) => Promise<BenchReport>;
}
