import type { Pool } from 'pg';
import { periodEndMs, periodStartMs } from '../../../core/records/period.ts';
import { localDateOf } from '../../../core/records/report-period.ts';
import { loadTimeZone } from '../../time-zone.ts';
import { TtlCache } from '../../ttl-cache.ts';
import { isMeter, loadConsumption } from '../meters/load-consumption.ts';
import type { ConfiguredSeries } from '../metrics/metric-settings.ts';

const TTL_MS = 30_000;
const MAX_CACHED = 100;
/** The figures of so few meters are cheap enough to follow every reading and correction at once. */
const MAX_UNCACHED_METERS = 16;

/** Loads the consumption since the installation's midnight. */
export class TodayLoader {
  readonly #cache = new TtlCache<readonly (number | null)[]>(TTL_MS, MAX_CACHED);

  /** Has an entry for each counter among `shown`. @param all the series of their devices */
  async load<Series extends ConfiguredSeries>(
    database: Pool,
    shown: readonly Series[],
    all: readonly ConfiguredSeries[],
  ) {
    const meters = shown.filter(isMeter);
    if (meters.length === 0) return new Map<Series, number | null>();
    const timeZone = await loadTimeZone(database);
    const today = localDateOf(Date.now(), timeZone);
    const boundsMs = [periodStartMs(today, timeZone), periodEndMs(today, timeZone)];
    const key = JSON.stringify([boundsMs, meters.map(({ device, metricId }) => [device, metricId])]);
    if (meters.length <= MAX_UNCACHED_METERS) this.#cache.invalidate(key);
    const amounts = await this.#cache.get(key, async () =>
      (await loadConsumption(database, meters, all, boundsMs)).map(({ whole }) => whole.amount),
    );
    return new Map(meters.map((meter, index) => [meter, amounts[index] ?? null]));
  }
}
