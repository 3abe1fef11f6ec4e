import { signal } from '@preact/signals';
import { earthquakeOfAlert } from '../../../contracts/api/alert-earthquake.ts';
import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { assess } from '../../../core/place-warning/assess.ts';
import { isNewerVersion } from '../../../core/alerts/newer-version.ts';
import type { Earthquake } from '../../../core/place-warning/earthquake.ts';

export interface LoggedEarthquake extends Earthquake {
  /** The highest version number seen. */
  readonly version: number;
}

/** Longer than any warning and its closing. */
export const RECENT_MS = 15 * 60_000;
/** The polled list is cached, so it can lack an alert that the stream has just delivered. */
const POLL_LAG_MS = 10_000;

export function toLoggedEarthquake(alert: PublicAlert & { readonly drill?: boolean }): LoggedEarthquake {
  const purpose = alert.status === 'Actual' ? 'actual' : alert.drill === true ? 'drill' : 'exercise';
  return { ...earthquakeOfAlert(alert, purpose), version: alert.version };
}

/** An alert that has ended can be marked as a false alarm, and unmarked, without a new version. */
const isCorrection = (next: Earthquake, known: Earthquake): boolean =>
  next.publishedMs === known.publishedMs && next.end !== undefined && next.end !== known.end;

export const listAlerts = (page: PublicStatusPage | undefined) => [...(page?.alerts ?? []), ...(page?.exercises ?? [])];

/** The newest version of each earthquake, whether it was streamed, polled or saved before a reload. */
export class EarthquakeLog {
  readonly earthquakes = signal<readonly LoggedEarthquake[]>([]);

  /** @param saved an earlier value of `earthquakes` */
  constructor(saved?: unknown) {
    try {
      this.record((saved as LoggedEarthquake[]).filter((each) => assess(each, undefined).endsMs > 0));
    } catch {
      // Nothing was saved, or it is damaged.
    }
  }

  record(versions: readonly LoggedEarthquake[], known = this.earthquakes.peek()): void {
    const byId = new Map(known.map((each) => [each.id, each]));
    for (const next of versions) {
      const before = byId.get(next.id);
      if (before === undefined) byId.set(next.id, next);
      else if (isNewerVersion(next, before) || isCorrection(next, before))
        byId.set(next.id, { ...next, version: Math.max(next.version, before.version) });
    }
    const [before, after] = [this.earthquakes.peek(), [...byId.values()]];
    if (after.length !== before.length || after.some((each, index) => each !== before[index]))
      this.earthquakes.value = after;
  }

  /** A real earthquake that the server no longer lists, as after a failover, stays until it has run its course. */
  recordPage(page: PublicStatusPage, nowMs: number): void {
    const listed = listAlerts(page).map(toLoggedEarthquake);
    const isRetained = ({ id, purpose, publishedMs }: Earthquake): boolean =>
      nowMs - publishedMs < (purpose === 'actual' ? RECENT_MS : POLL_LAG_MS) || listed.some((each) => each.id === id);
    this.record(listed, this.earthquakes.peek().filter(isRetained));
  }
}
