import type { Alert } from '../../../contracts/api/alerts.ts';
import { byGravity } from '../../../core/alerts/concern.ts';
import { isEarthquakeAlert } from '../../../core/alerts/is-earthquake.ts';
import { byPendingShaking } from '../../components/earthquake.ts';
import { byAlertGravity, type RankedAlert } from '../../live/causes.ts';

type Ranked = RankedAlert & Pick<Alert, 'wave' | 'shaking'>;

/** Earthquakes leave only seconds to act, so they come first, by severity and then newest first. Other alerts follow by gravity. */
export function byUrgency(a: Ranked, b: Ranked): number {
  if (!isEarthquakeAlert(a) && !isEarthquakeAlert(b)) return byAlertGravity(a, b);
  return (
    Number(isEarthquakeAlert(b)) - Number(isEarthquakeAlert(a)) ||
    byGravity({ severity: a.severity }, { severity: b.severity }) ||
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
