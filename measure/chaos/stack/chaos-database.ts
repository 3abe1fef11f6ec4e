import type { RunningProcess } from '../../../runtime/process/running-process.ts';

/** The database under test, which restarts with the same port and data. */
export interface ChaosDatabase extends AsyncDisposable {
  readonly url: string;
  readonly start: () => Promise<RunningProcess>;
  /** Creates the database after the server's first start. */
  createDatabase(): Promise<void>;
  readonly disk: ChaosDisk | undefined;
}

/** A dedicated database disk that can be filled. */
export interface ChaosDisk {
  /** Fills the disk completely. */
  fill(): Promise<void>;
  /** Whether creating a table of a few megabytes fails or crashes the database. */
  rejectsWrites(): Promise<boolean>;
  free(): Promise<void>;
}
