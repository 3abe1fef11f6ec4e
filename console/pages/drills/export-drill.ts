import type { DrillReport } from '../../../contracts/api/drills.ts';
import { formatCsv } from '../../format/csv.ts';
import { downloadFile } from '../../components/files.ts';

const COLUMNS = ['handle', 'name', 'zones', 'state', 'channel', 'reached_at', 'after_s', 'reason'];

/** Downloads a drill's results as CSV, one row per participant. */
export function exportDrill({ participants, starts_at: startsAt }: DrillReport): void {
  const lines = participants.map(
    ({ person, zones, state, channel, reached_at: reachedAt, after_s: afterS, reason }) => [
      ...[person.handle, person.name, zones?.map(({ name }) => name).join(', ') ?? '', state, channel?.name ?? ''],
      ...[reachedAt ?? '', afterS === null ? '' : Math.round(afterS * 10) / 10, reason ?? ''],
    ],
  );
  downloadFile(`drill-${startsAt.slice(0, 10)}.csv`, 'text/csv', formatCsv([COLUMNS, ...lines]));
}
