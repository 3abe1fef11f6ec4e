import { AlertLog } from '../../../platform/redis/alert-log/alert-log.ts';
import type { Redis } from '../../../platform/redis/open-redis.ts';
import type { WorkerConfig } from '../config.ts';

/** @param openWaiting opens the connection that waits for replicas, unless the setting turns that off */
export function openAlertLog(redis: Redis, config: WorkerConfig, openWaiting: () => Redis): AlertLog {
  const { TELLTALE_WORKER_WAIT_REPLICAS: replicas, TELLTALE_WORKER_WAIT_MS: timeoutMs } = config;
  const { TELLTALE_WORKER_RECURRENCE_WINDOW_S: windowS, TELLTALE_WORKER_WAIT_BEFORE_ALERTS: waitsFirst } = config;
  if (replicas === 0) return new AlertLog(redis, undefined, windowS);
  const wait = { replicas, onDisk: false, timeoutMs };
  return new AlertLog(redis, { redis: openWaiting(), wait, waitsFirst }, windowS);
}
