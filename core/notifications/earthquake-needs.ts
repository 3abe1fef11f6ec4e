/** What recipients should get while an earthquake is active and its estimate changes about once a second. */
import { peakWarnedIntensity, warnedIntensityInZones } from '../alerts/warned-area.ts';
import { intensityClass, WARNING_INTENSITY } from '../seismology/intensity.ts';
import type { Shaking } from '../seismology/shaking.ts';
import type { Need } from './delivery-plan.ts';
import { isNews, isSettled, type Delivery } from './delivery.ts';
import { newsNeed, sinceRevival } from './needs.ts';
import { isWorse, snapshotAt, type Snapshot, type TrackedAlert } from './tracked-alert.ts';

/** A machine gets a refined estimate at most this often. */
const COALESCE_MS = 5000;
/** A magnitude that has grown by this much warns about a third farther, so machines get it at once. */
const MAGNITUDE_STEP = 0.3;
/** All intensities below III count as this class: a rise among them is no news. */
const UNWARNED = WARNING_INTENSITY - 1;

/** The shaking that one recipient is to expect. */
export interface Exposure {
  /** An intensity class. */
  readonly intensity: number;
  /** False if the recipient has no place, or its intensity is unknown. */
  readonly hasPlace: boolean;
}

export const toExposure = (intensity: number, hasPlace: boolean): Exposure => ({
  intensity: Math.max(UNWARNED, intensityClass(intensity)),
  hasPlace,
});

/** @param zones the recipient's place; null if they have none, for whom the highest intensity anywhere counts */
export function exposureOfZones(shaking: Shaking, zones: readonly string[] | null): Exposure {
  if (zones === null) return toExposure(peakWarnedIntensity(shaking), false);
  return toExposure(warnedIntensityInZones(shaking, zones), shaking.warned_zones !== undefined);
}

/**
 * The first warning, and another for each higher intensity class. Somebody without a place also gets a higher severity.
 *
 * @param firstVersion names the first warning
 */
export function earthquakePersonNeed(
  alert: TrackedAlert,
  history: readonly Delivery[],
  firstVersion: number,
  { intensity, hasPlace }: Exposure,
): Need | undefined {
  const { latest } = alert;
  const isNewsAfter = (delivery: Delivery): boolean =>
    intensity > (delivery.intensity ?? UNWARNED) ||
    isWorse(hasPlace ? { ...latest, severity: delivery.severity } : latest, delivery);
  const informed = sinceRevival(alert, history).filter(isSettled);
  if (!informed.every(isNewsAfter)) return undefined;
  // A receiver may drop a second message with the same id, so a higher class does not reuse one that may have arrived.
  const pending = findPending(
    history,
    (each) => (each.arrived === undefined && each.state === 'waiting') || !isNewsAfter(each),
  );
  const version = pending?.version ?? (history.some(isNews) ? latest.version : firstVersion);
  const snapshot = { ...latest, version };
  const need =
    informed.length === 0 ? newsNeed(snapshot, 'raised', 'raised') : newsNeed(snapshot, 'updated', 'worsened');
  return { ...need, intensity };
}

/** Always the latest version: at once if it matters to the receiver, otherwise coalesced. */
export function earthquakeMachineNeed(
  alert: TrackedAlert,
  history: readonly Delivery[],
  { intensity }: Exposure,
): Need | undefined {
  const { latest } = alert;
  const versionOf = ({ version, sentVersion = version }: Delivery): number => sentVersion;
  const current = sinceRevival(alert, history);
  const [last] = current.filter(isSettled).sort((a, b) => versionOf(b) - versionOf(a));
  if (last !== undefined && versionOf(last) >= latest.version) return undefined;
  // One id never has two versions as its body.
  const pending = findPending(history, ({ sentVersion = latest.version }) => sentVersion === latest.version);
  const snapshot = { ...latest, version: pending?.version ?? latest.version };
  if (last === undefined || !current.some(({ arrived }) => arrived === 'yes')) {
    return { ...newsNeed(snapshot, 'raised', 'raised'), intensity };
  }
  const isHigher = isWorse(latest, last);
  const isUrgent =
    isHigher || intensity > (last.intensity ?? UNWARNED) || hasChangedMuch(alert, snapshotAt(alert, versionOf(last)));
  const dueMs = isUrgent ? 0 : (last.doneMs ?? 0) + COALESCE_MS;
  return { ...newsNeed(snapshot, 'updated', isHigher ? 'worsened' : 'updated'), intensity, dueMs };
}

/** An operator has acted, the earthquake was located, or its magnitude has grown. */
function hasChangedMuch({ recent, latest }: TrackedAlert, sent: Snapshot): boolean {
  const magnitudeOf = ({ evidence }: Snapshot): number => evidence.shaking?.magnitude ?? 0;
  return (
    [...recent, latest].some(({ version, actor }) => version > sent.version && actor !== 'detection') ||
    (sent.evidence.origin === undefined && latest.evidence.origin !== undefined) ||
    Math.round((magnitudeOf(latest) - magnitudeOf(sent)) * 10) / 10 >= MAGNITUDE_STEP
  );
}

/**
 * The unfinished message that will carry the latest version. Replacing it at each version would send it to the back of its
 * queue, and restart the wait for a fallback channel.
 */
function findPending(history: readonly Delivery[], isReusable: (delivery: Delivery) => boolean): Delivery | undefined {
  const news = history.filter(isNews);
  const settledUpTo = Math.max(0, ...news.filter(isSettled).map(({ version }) => version));
  return news.findLast(
    (each) =>
      each.version > settledUpTo &&
      each.state !== 'skipped' &&
      (each.inFlightSinceMs !== undefined || isReusable(each)),
  );
}
