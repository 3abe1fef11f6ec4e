/**
 * A 0.5.0 worker that takes over drops `isRenewal`, and would give the renewal a magnitude from the coda. But it locates an
 * event only from onsets that closely follow `raisedUs`, so a renewal is stored as if it had been raised long before
 * them. Its end then follows from `shookUs`. The early time also identifies it in a checkpoint that 0.5.0 has written.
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
