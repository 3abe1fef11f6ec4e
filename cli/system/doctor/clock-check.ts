import { MAX_CLOCK_AHEAD_MS } from '../../../contracts/redis/shard-epoch.ts';
import { okFinding, problemFinding, warningFinding, type DoctorFinding } from './doctor-finding.ts';

/** Offset above which to warn. Any NTP-synchronised clock stays well below it. */
const WARNING_OFFSET_MS = 1000;

export interface ServerClockSample {
  /** The server's time, in Unix milliseconds. */
  readonly serverMs: number;
  /** Local time just before the request was sent, in Unix milliseconds. */
  readonly sentMs: number;
  readonly receivedMs: number;
}

/**
 * Checks a server's clock against the local one. Epochs and leases use the Redis clock and admission uses ingest's, so
 * an offset beyond the allowed device skew causes valid envelopes to be rejected.
 */
export function checkClockOffset(
  check: 'redis-clock' | 'database-clock',
  server: string,
  reading: ServerClockSample,
): DoctorFinding {
  const { serverMs, sentMs, receivedMs } = reading;
  // Use the smallest offset that is consistent with the round-trip time.
  const offsetMs = serverMs < sentMs ? serverMs - sentMs : Math.max(0, serverMs - receivedMs);
  const seconds = `${(Math.abs(offsetMs) / 1000).toFixed(1)} s`;
  const found = `the clock of ${server} is ${seconds} ${offsetMs < 0 ? 'behind' : 'ahead of'} this machine`;
  const fix = `synchronise this machine and ${server} with NTP, for example with "timedatectl set-ntp true"`;
  if (Math.abs(offsetMs) > MAX_CLOCK_AHEAD_MS) return problemFinding(check, found, fix);
  if (Math.abs(offsetMs) > WARNING_OFFSET_MS) return warningFinding(check, found, fix);
  return okFinding(check, `the clock of ${server} is accurate to within ${WARNING_OFFSET_MS / 1000} s`);
}
