import type { RunSummary } from '../../../firmware-sim/report/summary.ts';
import { checkMaxima, unless } from '../../../testbed/report/thresholds.ts';

type Counted = 'devices' | 'honest_sent' | 'honest_accepted' | 'attacks_sent' | 'attacks_accepted' | 'unexpected';

/**
 * A run passes only if it had both load and attacks, and every response was as expected. Counts are requests, except
 * that `by_code` counts readings for legitimate packs.
 * @param statistics packs in the platform's statistics; undefined for an external platform
 */
export function judgeIngestStress(summary: Pick<RunSummary, Counted | 'by_code'>, statistics?: number) {
  const { devices, honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected, by_code } = summary;
  const counts = { honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected };
  return {
    fields: { sensors: devices, ...counts, by_code, statistics },
    problems: [
      ...unless(honest_sent > 0 && attacks_sent > 0, 'the run had no legitimate packs or no attacks'),
      ...unless(honest_accepted === honest_sent, `${honest_accepted} of ${honest_sent} legitimate packs were accepted`),
      ...checkMaxima(counts, { attacks_accepted: 0, unexpected: 0 }),
      ...unless((statistics ?? honest_accepted) === honest_accepted, `the statistics have ${statistics} packs`),
    ],
  };
}
