/**
 * A renewal is stored as if it had been raised an hour earlier. That also identifies it in a checkpoint of release 0.5.0,
 * which drops `isRenewal`.
 *
 * Remove in 0.9.0 from the writer, once 0.8.0 stores and prefers a field with the true time: the releases before it add
 * the hour to every renewal.
 */
import type { DetectedEarthquake } from '../../core/detection/quorum/earthquake/detected-earthquake.ts';

/** Far longer than waves take to cross a network. */
const BACKDATED_US = 3600e6;

export function toStoredEvent(event: DetectedEarthquake): DetectedEarthquake {
  return event.isRenewal ? { ...event, raisedUs: event.raisedUs - BACKDATED_US } : event;
}

export function fromStoredEvent(event: DetectedEarthquake): DetectedEarthquake {
  const isRenewal = event.isRenewal ?? isBackdated(event);
  return isRenewal ? { ...event, isRenewal, raisedUs: event.raisedUs + BACKDATED_US } : event;
}

function isBackdated({ origin, strongMotionStatus, members, raisedUs }: DetectedEarthquake): boolean {
  if (origin !== undefined || strongMotionStatus === undefined) return false;
  return members.every(({ onsetUs }) => onsetUs - raisedUs > BACKDATED_US / 2);
}
