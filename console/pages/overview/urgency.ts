import type { Alert } from '../../../contracts/api/alerts.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { byPendingShaking } from '../../components/earthquake.ts';

type RankedAlert = Pick<Alert, 'severity' | 'raised_at' | 'wave' | 'shaking'>;

const SEVERITIES = ['Extreme', 'Severe', 'Moderate', 'Minor', 'Unknown'];

/** Sorts earthquakes first, because they leave only seconds to act; then by severity, and the newest first. */
export function byUrgency(a: RankedAlert, b: RankedAlert): number {
  return (
    Number(isEarthquakeAlert(b)) - Number(isEarthquakeAlert(a)) ||
    SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity) ||
    Date.parse(b.raised_at) - Date.parse(a.raised_at)
  );
}

/** Actual alerts first. Among them an earthquake leads, acknowledged or not; then come those that nobody has acknowledged. */
export function sortForHome(alerts: readonly Alert[], nowMs: number): readonly Alert[] {
  return alerts.toSorted(
    (a, b) =>
      Number(b.status === 'Actual') - Number(a.status === 'Actual') ||
      Number(isEarthquakeAlert(b)) - Number(isEarthquakeAlert(a)) ||
      byPendingShaking(nowMs)(a, b) ||
      Number(b.acknowledged === null) - Number(a.acknowledged === null) ||
      byUrgency(a, b),
  );
}
