import { Downtime } from './downtime.ts';
import { isOnline } from './is-online.ts';
import { isOld } from './reading.ts';

/** When a device was heard. Unix microseconds. */
export interface Contact {
  /** When its newest pack came, by the platform's clock. */
  readonly atUs: number;
  /** The newest reading in that pack, by the device's clock. */
  readonly newestUs: number;
  /** Its learned reporting interval: see core/sensor-health/report-interval.ts. */
  readonly periodUs: number | undefined;
  /** All that have come since it was first heard. */
  readonly packs: number;
  readonly readings: number;
}

export interface HeardPack {
  readonly receivedUs: number;
  readonly newestUs: number;
  readonly readings: number;
  readonly periodUs: number | undefined;
}

export function meet(before: Contact | undefined, { receivedUs, newestUs, readings, periodUs }: HeardPack): Contact {
  return {
    atUs: Math.max(before?.atUs ?? 0, receivedUs),
    newestUs,
    periodUs: periodUs ?? before?.periodUs,
    packs: (before?.packs ?? 0) + 1,
    readings: (before?.readings ?? 0) + readings,
  };
}

/** `late`: it sends, and what comes is more than a minute old. */
export type Hearing = 'online' | 'late' | 'silent';

export interface Expectation {
  /** The reporting interval that an operator has set; it replaces the learned one. */
  readonly intervalUs?: number | undefined;
  readonly downtime?: Downtime | undefined;
}

export function judgeContact(contact: Contact | undefined, nowUs: number, expected: Expectation = {}): Hearing {
  if (contact === undefined) return 'silent';
  const { atUs, newestUs } = contact;
  const { intervalUs: periodUs = contact.periodUs, downtime = Downtime.NONE } = expected;
  if (!isOnline({ atUs, periodUs }, nowUs - downtime.between(atUs, nowUs))) return 'silent';
  return isOld(newestUs, atUs) ? 'late' : 'online';
}
