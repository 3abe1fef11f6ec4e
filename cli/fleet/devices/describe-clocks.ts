import { CLOCK_SKEW_WARNING_MS } from '../../../core/telemetry/clock-offset.ts';
import type { ClockSkewSummary } from '../../../control/fleet/devices/clock-skew.ts';

export const CLOCK_OFFSET_FIX =
  'synchronise them with NTP or with the server_time in ingest responses; "telltale devices clocks" lists them';

/** Maximum number of devices named in the clock offset warning. */
export const MAX_NAMED_CLOCKS = 3;

/** Returns a warning about devices with large clock offsets, or undefined if there are none. */
export function describeClockOffsets({ count, furthest }: ClockSkewSummary): string | undefined {
  if (count === 0) return undefined;
  const named = furthest.map(({ device, offsetMs }) => `${device} ${describeOffset(offsetMs)}`).join(', ');
  const others = count > furthest.length ? ` and ${count - furthest.length} more` : '';
  return `device clocks are more than ${CLOCK_SKEW_WARNING_MS / 1000} s off: ${named}${others}`;
}

function describeOffset(offsetMs: number): string {
  return `${Math.round(Math.abs(offsetMs) / 1000)} s ${offsetMs > 0 ? 'behind' : 'ahead'}`;
}
