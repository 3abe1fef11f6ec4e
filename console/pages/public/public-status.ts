import type { PublicAlert, PublicStatusPage } from '../../../contracts/api/public.ts';
import { byPendingShaking, compareAlertsByPriority } from '../../components/earthquake.ts';
import { warnedPlacesForSubscriber, type SubscriptionArea } from './area.ts';

/** Older data is treated as unavailable: a request is hanging, or the tab was in the background. */
const STALE_AFTER_MS = 10_000;

/** How long a cancellation stays on the page, for residents who saw the alert. */
const SHOW_CANCELLED_MS = 15 * 60_000;

const BY_DETECTION = { available: 'quiet', unavailable: 'undetected', unknown: 'unverified' } as const;

export interface PublicStatus {
  /** Only `quiet` may be shown as "no earthquake". */
  readonly network: 'loading' | 'unavailable' | 'offline' | 'undetected' | 'unverified' | 'quiet';
  /** Shown whatever the state of the network: an earthquake can take the sensors or the server down. */
  readonly earthquake: PublicAlert | undefined;
}

/** The active earthquakes, the most urgent first. */
export function rankActiveEarthquakes(
  alerts: readonly PublicAlert[],
  nowMs: number,
  own?: SubscriptionArea,
): readonly PublicAlert[] {
  const ownPlacesOf = (alert: PublicAlert) =>
    own === undefined ? [] : warnedPlacesForSubscriber(alert, own).filter(({ id }) => id === (own.townId ?? 'own'));
  return alerts
    .filter(({ state }) => state === 'active')
    .sort(compareAlertsByPriority)
    .sort(byPendingShaking(nowMs, ownPlacesOf));
}

/** @param ageMs time since the data was requested or, without data, since the page was opened */
export function derivePublicStatus(
  page: PublicStatusPage | undefined,
  ageMs: number,
  hasFailed: boolean,
  nowMs = Date.now(),
): PublicStatus {
  const [earthquake] = rankActiveEarthquakes(page?.alerts ?? [], nowMs);
  if (hasFailed || ageMs > STALE_AFTER_MS) return { network: 'unavailable', earthquake };
  if (page === undefined) return { network: 'loading', earthquake };
  return { network: page.stations_online === 0 ? 'offline' : BY_DETECTION[page.detection], earthquake };
}

/** After idle time the server answers the first request before its health check has finished. */
const FIRST_CHECK_MS = 5000;

/** Shows an unknown detection status as loading while the page has only just been opened. */
export function awaitFirstHealthCheck(status: PublicStatus, openForMs: number): PublicStatus {
  return status.network === 'unverified' && openForMs < FIRST_CHECK_MS ? { ...status, network: 'loading' } : status;
}

/** The alert that ended last, if it was cancelled recently and none is active. */
export function findRecentAlertCancellation(
  alerts: readonly PublicAlert[],
  nowMs: number,
): { readonly atMs: number; readonly reason: string | null } | undefined {
  const endOf = ({ ended_at: endedAt }: PublicAlert): number => (endedAt === null ? Infinity : Date.parse(endedAt));
  const last = alerts.toSorted((a, b) => endOf(a) - endOf(b)).at(-1);
  if (last?.state !== 'cancelled' || nowMs - endOf(last) > SHOW_CANCELLED_MS) return undefined;
  // Calling it a false alarm could be read as denying a real earthquake that was warned of at the same time.
  if (alerts.some((alert) => alert.state === 'cleared' && endOf(alert) > Date.parse(last.began_at))) return undefined;
  return { atMs: endOf(last), reason: last.reason };
}
