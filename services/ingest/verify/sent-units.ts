/**
 * The rule editor shows which unit a metric is sent in. Units are reported again at this interval, in case Redis has
 * lost them.
 */
const REPORT_INTERVAL_MS = 3_600_000;
const MAX_REMEMBERED = 10_000;

const reportedAtMs = new Map<string, number>();

/** Returns `<metric>|<unit>` for the secondary units that this thread has not reported recently. */
export function unreportedSecondaryUnits(secondaryUnits: ReadonlyMap<string, string>): readonly string[] {
  const fresh = new Set<string>();
  for (const [metric, sentIn] of secondaryUnits) {
    const sent = `${metric}|${sentIn}`;
    const nowMs = performance.now();
    if (nowMs - (reportedAtMs.get(sent) ?? -Infinity) < REPORT_INTERVAL_MS) continue;
    if (reportedAtMs.size >= MAX_REMEMBERED) reportedAtMs.clear();
    reportedAtMs.set(sent, nowMs);
    fresh.add(sent);
  }
  return [...fresh];
}
