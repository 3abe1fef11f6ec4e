/** Reduces the alerts of a route to the one on/off state of a siren. */
import type { CapStatus, Severity } from '../alerts/alert.ts';
import { compareRanks, type Rank } from '../compare-ranks.ts';
import type { Delivery } from './delivery.ts';

/** An alert that a route has sent to a siren. Times are Unix milliseconds. */
export interface SirenAlert {
  readonly id: string;
  readonly status: CapStatus;
  readonly severity: Severity;
  readonly isEarthquake: boolean;
  readonly isDrill: boolean;
  readonly magnitude?: number | undefined;
  readonly intensity?: number | undefined;
  readonly arrivalMs?: number | undefined;
  /** Undefined if the siren sounds until the alert ends. */
  readonly endsMs?: number | undefined;
  /** Among alerts of one status, those with a rank lead, in its order. */
  readonly rank?: Rank;
}

export interface SirenOn {
  /** The alert that describes the state: a real one before an exercise or test, then the leading earthquake. */
  readonly lead: SirenAlert;
  readonly count: number;
  /** When the last shaking ends; Infinity if some alert has no such time. */
  readonly untilMs: number;
  readonly isOnlyEarthquakes: boolean;
}

const STATUS_ORDER: readonly CapStatus[] = ['Actual', 'Exercise', 'Test'];

/** Undefined means off. */
export function decideSirenState(alerts: readonly SirenAlert[], nowMs: number): SirenOn | undefined {
  const sounding = alerts
    .filter(({ endsMs = Infinity }) => endsMs > nowMs)
    .sort(
      (a, b) =>
        STATUS_ORDER.indexOf(a.status) - STATUS_ORDER.indexOf(b.status) ||
        (a.rank && b.rank ? compareRanks(a.rank, b.rank) : Number(!a.rank) - Number(!b.rank)),
    );
  const [lead] = sounding;
  return (
    lead && {
      lead,
      count: sounding.length,
      untilMs: sounding.reduce((latest, { endsMs = Infinity }) => Math.max(latest, endsMs), 0),
      isOnlyEarthquakes: sounding.every(({ isEarthquake }) => isEarthquake),
    }
  );
}

/** Whether a delivery has started its alert on the siren, or is due to. Mutes, schedules and fallbacks decide that. */
export const startsSiren = ({ state, sentVersion, dueMs }: Delivery, nowMs: number): boolean =>
  sentVersion !== undefined || state === 'delivered' || (state === 'waiting' && dueMs <= nowMs);
