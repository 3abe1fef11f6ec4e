import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { repeatDuring } from '../repeat-during.ts';
import { WARM_UP_S, type AlertTimer } from './alert-timer.ts';

/** Equals a p99 of 50 ms under a load on the reference machine, where alert-latency measures 14 ms without one. */
export const MAX_ALERT_P99_RATIO = 3.57;

/** Times alerts alone, and then while `work` is repeated, so that every measured alert competes with it. */
export async function compareAlertDelay<Result>(timeAlerts: AlertTimer, seconds: number, work: () => Promise<Result>) {
  await timeAlerts(WARM_UP_S);
  const idle = await timeAlerts(seconds);
  const [busy, results] = await repeatDuring(timeAlerts(seconds), work);
  const compareAt = (percent: number) => {
    const idleMs = round(idle.latencies.percentileMs(percent), 2);
    const busyMs = round(busy.latencies.percentileMs(percent), 2);
    return { idleMs, busyMs, ratio: round(busyMs / idleMs, 2) };
  };
  const missing = idle.missing + busy.missing;
  const problems = unless(missing === 0, `${missing} alerts were not received`);
  return { p50: compareAt(50), p99: compareAt(99), max: compareAt(100), results, problems };
}
