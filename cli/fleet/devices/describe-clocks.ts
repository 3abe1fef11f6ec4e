import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';
import type { ClockSkewSummary } from '../../../control/fleet/devices/clock-skew.ts';

export const SET_CLOCKS =
  'set them by NTP, or by the server_time that ingest answers; "telltale devices clocks" has all of them';

/** How many are named. */
export const FURTHEST = 3;

/** Undefined when there is nothing to warn of. */
export function describeClocksOff({ count, furthest }: ClockSkewSummary): string | undefined {
  if (count === 0) return undefined;
  const named = furthest.map(({ device, offsetMs }) => `${device} ${describeOffset(offsetMs)}`).join(', ');
  const others = count > furthest.length ? ` and ${count - furthest.length} more` : '';
  return `clocks of devices are more than ${CLOCK_SKEW_WARNING_MS / 1000} s off: ${named}${others}`;
}

function describeOffset(offsetMs: number): string {
  return `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'behind' : 'ahead'}`;
}
