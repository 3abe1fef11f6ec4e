import type { PublicStatusPage } from '../../../contracts/api/public.ts';
import type { Position } from '../../../core/geo/position.ts';
import { decideCoverage, type Coverage } from './coverage.ts';

/** Only `working` promises a warning. `delayed`: detection works, but the page has to poll. */
export type Network = Coverage | 'loading' | 'off' | 'unavailable' | 'demo' | 'unverified' | 'delayed';

export interface Observation {
  readonly page: PublicStatusPage | undefined;
  readonly place?: Position | undefined;
  /** A real earthquake's estimate has just been updated. */
  readonly isDetecting?: boolean;
  /** How the last request failed. */
  readonly failure: 'off' | 'unavailable' | undefined;
  /** Time since `page` was requested. */
  readonly ageMs: number;
  /** Time since the page was opened or came back into view. */
  readonly visibleMs: number;
  /** Whether the alert stream is connected; undefined for a page that only polls. */
  readonly isLive: boolean | undefined;
}

/** Time for the first answer, the socket and, after idle time, the server's health check. */
const START_MS = 5000;
const STALE_MS = { polling: 10_000, live: 30_000 };

export function decideNetwork({ page, place, isDetecting, failure, ageMs, visibleMs, isLive }: Observation): Network {
  const unlessStarting = (network: Network): Network => (visibleMs < START_MS ? 'loading' : network);
  if (failure !== undefined) return failure;
  if (page === undefined || ageMs > STALE_MS[isLive === true ? 'live' : 'polling'])
    return unlessStarting('unavailable');
  if (page.site?.mode === 'demo') return 'demo';
  const coverage = decideCoverage(page, place);
  if (coverage === 'uncovered') return coverage;
  if (page.stations_online === 0) return 'offline';
  // An earthquake can overload the health check while detection goes on.
  if (page.detection === 'unavailable') return isDetecting === true ? 'unverified' : 'undetected';
  if (decideReadiness(coverage) === 'cannotWarn') return isDetecting === true ? 'unverified' : coverage;
  if (page.detection === 'unknown') return unlessStarting('unverified');
  if (coverage !== 'working') return coverage;
  return isLive === false ? unlessStarting('delayed') : 'working';
}

/** What alarm mode and push say of themselves. */
export type Readiness = 'on' | 'mayNotWarn' | 'cannotWarn';

const DOUBTFUL: readonly Network[] = ['unverified', 'distant', 'sparse', 'partial'];

export function decideReadiness(network: Network): Readiness {
  if (network === 'working' || network === 'demo' || network === 'loading' || network === 'delayed') return 'on';
  return DOUBTFUL.includes(network) ? 'mayNotWarn' : 'cannotWarn';
}

/** A live stream still warns while polls fail. */
export const canWarn = (network: Network, isLive: boolean): boolean =>
  decideReadiness(network) !== 'cannotWarn' || (isLive && network === 'unavailable');
