import type { Logger } from '../../platform/log/logger.ts';
import type { WorkerMetrics } from './metrics.ts';

/** The metrics and logger passed to the worker's components. */
export interface WorkerObservability {
  readonly metrics: WorkerMetrics;
  readonly log: Logger;
}
