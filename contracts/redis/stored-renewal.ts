/**
 * A renewal is stored with its true time in `renewedUs`, and with `raisedUs` an hour earlier. Releases before 0.8.0 drop
 * `renewedUs`. Release 0.5.0 also drops `isRenewal`, so that only the hour identifies a renewal in its checkpoint.
 *
 * Remove in 0.9.0 the hour from the writer, but not from the reader: 0.7.0 and 0.6.0 add it to every renewal.
 */
import type { DetectedEarthquake } from '../../core/detection/quorum/earthquake/detected-earthquake.ts';

/** Far longer than waves take to cross a network. */
const BACKDATED_US = 3600e6;

type StoredEvent = DetectedEarthquake & { readonly renewedUs?: number | undefined };

export function toStoredEvent(event: DetectedEarthquake): StoredEvent {
  return event.isRenewal ? { ...event, renewedUs: event.raisedUs, raisedUs: event.raisedUs - BACKDATED_US } : event;
}

export function fromStoredEvent({ renewedUs, ...event }: StoredEvent): DetectedEarthquake {
  if (renewedUs !== undefined) return { ...event, isRenewal: true, raisedUs: renewedUs };
  const isRenewal = event.isRenewal ?? isBackdated(event);
  return isRenewal ? { ...event, isRenewal, raisedUs: event.raisedUs + BACKDATED_US } : event;
}

function isBackdated({ origin, strongMotionStatus, members, raisedUs }: DetectedEarthquake): boolean {
  if (origin !== undefined || strongMotionStatus === undefined) return false;
  return members.every(({ onsetUs }) => onsetUs - raisedUs > BACKDATED_US / 2);
}
