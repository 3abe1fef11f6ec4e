import type { CutOffServer } from '../../../tests/support/cut-off-server.ts';

/** A component that faults can kill, stop or freeze. */
export interface FaultTarget {
  readonly isRunning: boolean;
  /** Starts the component and waits until it is ready. Does nothing if it is running. */
  start(): Promise<void>;
  kill9(): Promise<void>;
  stop(signal?: NodeJS.Signals): Promise<void>;
  /** Suspends the component, leaving its connections open. */
  freeze(): Promise<void>;
  resume(): void;
}

/** The Redis under test: a single server, or a cluster in which one master fails at a time. */
export interface ChaosRedis extends AsyncDisposable {
  /** URL through the fault-injection proxies. */
  readonly url: string;
  readonly ways: readonly CutOffServer[];
  /** Direct server URLs, bypassing the proxies. */
  readonly serverUrls: readonly string[];
  readonly member: FaultTarget;
}
