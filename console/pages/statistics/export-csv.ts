import type { Statistics } from '../../../contracts/api/statistics.ts';
import { severitySchema } from '../../../core/alerts/alert.ts';
import { formatCsv } from '../../format/csv.ts';
import { downloadFile } from '../../components/files.ts';

const COLUMNS = ['from', 'devices_heard', 'readings', 'packs', 'refused_packs'];

/** Downloads the statistics as CSV, one row per hour or day. */
export function exportStatistics({ steps, from }: Statistics): void {
  const severities = severitySchema.options;
  const lines = [
    [...COLUMNS, ...severities.map((severity) => `alerts_${severity.toLowerCase()}`)],
    ...steps.map((step) => [
      step.from,
      step.devices,
      step.readings,
      step.packs,
      step.refused,
      ...severities.map((severity) => step.alerts[severity] ?? 0),
    ]),
  ];
  downloadFile(`telltale-${from.slice(0, 10)}.csv`, 'text/csv', formatCsv(lines));
}
