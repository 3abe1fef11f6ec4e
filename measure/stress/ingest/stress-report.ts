import type { RunSummary } from '../../../firmware-sim/report/summary.ts';
import { checkFigures, NONE } from '../../../testbed/report/figures.ts';
import { mergeReports } from '../../../testbed/report/report.ts';
import { unless } from '../../../testbed/report/thresholds.ts';

type Counted = 'devices' | 'honest_sent' | 'honest_accepted' | 'attacks_sent' | 'attacks_accepted' | 'unexpected';

const CLASSES = {
  correctness: {
    honest_sent: { atLeast: 1 },
    honest_accepted: {},
    attacks_sent: { atLeast: 1 },
    attacks_accepted: NONE,
    unexpected: NONE,
    statistics: {},
  },
};

/**
 * A run passes only if it had both load and attacks, and every response was as expected. Counts are requests, except
 * that `by_code` counts readings for legitimate packs.
 * @param statistics packs in the platform's statistics; undefined for an external platform
 */
export function judgeIngestStress(summary: Pick<RunSummary, Counted | 'by_code'>, statistics?: number) {
  const { devices, honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected, by_code } = summary;
  const counts = { honest_sent, honest_accepted, attacks_sent, attacks_accepted, unexpected };
  const report = {
    fields: { sensors: devices, ...counts, by_code, statistics },
    problems: [
      ...unless(honest_accepted === honest_sent, `${honest_accepted} of ${honest_sent} legitimate packs were accepted`),
      ...unless((statistics ?? honest_accepted) === honest_accepted, `the statistics have ${statistics} packs`),
    ],
  };
  const skipped = statistics === undefined ? ['statistics'] : [];
  return mergeReports([report, checkFigures({ ...counts, statistics: statistics ?? null }, CLASSES, skipped)]);
}
