import type { PublicPage } from '../../../contracts/api/public.ts';
import { canDetectEarthquakes, countOnlineStations } from '../../../core/health/assess.ts';
import { waitAtMost } from '../../../platform/lifecycle/wait-at-most.ts';
import type { HealthMonitor } from '../../system/health/monitor.ts';
import { toProbeStatus } from '../../system/health/present.ts';

const REFRESH_AFTER_MS = 3000;
/** Maximum time that a request waits for the refresh it triggered. */
const WAIT_MS = 200;
/** Beyond this age, the cached status is reported as unknown. */
const MAX_AGE_MS = 30_000;

const DETECTION = { yes: 'available', no: 'unavailable', unknown: 'unknown' } as const;

type PublicState = Pick<PublicPage, 'detection' | 'proved_at' | 'stations_online'>;

/** Detection status for the public page. Stale-while-revalidate, so no warning waits for a health check. */
export class PublicHealth {
  readonly #monitor: HealthMonitor;
  #state: PublicState = { detection: 'unknown', proved_at: null, stations_online: null };
  /** Monotonic time of the last successful refresh. */
  #readMs = -Infinity;
  #isRefreshing = false;

  constructor(monitor: HealthMonitor) {
    this.#monitor = monitor;
  }

  async read(): Promise<PublicState> {
    if (!this.#isRefreshing && performance.now() - this.#readMs >= REFRESH_AFTER_MS)
      await waitAtMost(WAIT_MS, this.#refresh());
    return performance.now() - this.#readMs > MAX_AGE_MS
      ? { ...this.#state, detection: 'unknown', stations_online: null }
      : this.#state;
  }

  async #refresh(): Promise<void> {
    this.#isRefreshing = true;
    const report = await this.#monitor.report().catch(() => undefined);
    this.#isRefreshing = false;
    if (report === undefined) return;
    this.#state = {
      detection: DETECTION[canDetectEarthquakes(report.rules)],
      proved_at: toProbeStatus(report).proved_at,
      stations_online: countOnlineStations(report.snapshot),
    };
    this.#readMs = performance.now();
  }
}
