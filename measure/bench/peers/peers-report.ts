import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { formatMarkdownTable } from '../../../testbed/report/tables.ts';
import type { Figures } from './loads.ts';
import { SIDE_NAMES, type LoadName, type SideName } from './peers-options.ts';

export type Results = Partial<Record<SideName, Partial<Record<LoadName, Figures>>>>;

const CLASSES = {
  correctness: { bytes_per_reading: { atMost: 10 }, bytes_per_reading_with_rollups: { atMost: 12, goal: 3 } },
  regression: { small_idle_memory_mb: { atMost: 420, goal: 200 } },
  // Ratios of single runs, with limits for release 0.6.0. `gates` judges the same costs.
  information: {
    cpu_ratio_to_release: { atMost: 0.85, goal: 0.5 },
    linger_cpu_ratio_to_release: { atMost: 0.62, goal: 0.3 },
    postgres_cpu_ratio_to_release: {},
    postgres_alert_ratio_to_release: { atMost: 0.35 },
    burst_ratio_to_release: { atLeast: 0.95, goal: 1.3 },
    one_reading_burst_ratio_to_release: { atLeast: 1.1, goal: 1.8 },
    alert_p50_ratio: { atMost: 1.1 },
    idle_cpu_ratio: { atMost: 0.7, goal: 0.2 },
    idle_disk_gb_per_day: { atMost: 1.5 },
    idle_cpu_ratio_with_postgres: { atMost: 0.75, goal: 0.1 },
    idle_memory_ratio: { atMost: 1.1 },
    cpu_ratio_to_node_red_verifying: {},
    cpu_ratio_to_bare: {},
    linger_cpu_ratio_to_bare: {},
    burst_ratio_to_bare: {},
    one_reading_burst_ratio_to_bare: {},
  },
};

const ROWS: readonly (readonly [title: string, load: LoadName, figure: string])[] = [
  ['idle: % of a core', 'idle', 'cpu_percent'],
  ['idle: MB', 'idle', 'memory_mb'],
  ['idle: GB written a day', 'idle', 'disk_gb_per_day'],
  ['10 readings: CPU µs a message', 'readings', 'cpu_us'],
  ["10 readings: PostgreSQL's part of that", 'readings', 'postgres_cpu_us'],
  ['10 readings: median ms to the alert', 'readings', 'alert_p50_ms'],
  ['10 readings: messages a second in a burst', 'readings-burst', 'messages_per_s'],
  ['1 reading, 5,000 devices: messages a second in a burst', 'one-reading-burst', 'messages_per_s'],
  ['1 reading, 5,000 devices: CPU µs a message in that burst', 'one-reading-burst', 'cpu_us'],
  ['300 samples: CPU µs a message', 'waveforms', 'cpu_us'],
  ['300 samples: median ms to the alert', 'waveforms', 'alert_p50_ms'],
  ['300 samples: messages a second in a burst', 'waveforms-burst', 'messages_per_s'],
  ['bytes a reading of a closed day', 'storage', 'bytes_per_reading'],
  ['the same with rollups', 'storage', 'bytes_with_rollups'],
];

const formatFigure = (value: number | undefined): string =>
  value?.toLocaleString('en', { maximumSignificantDigits: 3 }) ?? '–';

function divide(ours: number | undefined, theirs: number | undefined): number | null {
  return ours === undefined || theirs === undefined ? null : round(ours / theirs, 3);
}

/** PostgreSQL's CPU microseconds per message in the load with alerts, minus those in the load without. */
function alertCostOf(loads: Results[SideName]): number | undefined {
  const withAlerts = loads?.readings?.['postgres_cpu_us'];
  const calm = loads?.['readings-calm']?.['postgres_cpu_us'];
  return withAlerts === undefined || calm === undefined ? undefined : withAlerts - calm;
}

export function reportPeers(results: Results, problems: readonly string[]): Report {
  const ratio = (side: SideName, other: SideName, load: LoadName, figure: string) =>
    divide(results[side]?.[load]?.[figure], results[other]?.[load]?.[figure]);
  const fields = {
    cpu_ratio_to_node_red: ratio('telltale', 'node-red', 'readings', 'cpu_us'),
    cpu_ratio_to_release: ratio('telltale', 'release', 'readings', 'cpu_us'),
    linger_cpu_ratio_to_release: ratio('linger', 'release', 'readings', 'cpu_us'),
    postgres_cpu_ratio_to_release: ratio('telltale', 'release', 'readings', 'postgres_cpu_us'),
    postgres_alert_ratio_to_release: divide(alertCostOf(results.telltale), alertCostOf(results.release)),
    one_reading_burst_ratio_to_release: ratio('telltale', 'release', 'one-reading-burst', 'messages_per_s'),
    burst_ratio_to_release: ratio('telltale', 'release', 'readings-burst', 'messages_per_s'),
    idle_cpu_ratio: ratio('embedded', 'release-embedded', 'idle', 'cpu_percent'),
    idle_cpu_ratio_with_postgres: ratio('telltale', 'release', 'idle', 'cpu_percent'),
    idle_memory_ratio: ratio('embedded', 'release-embedded', 'idle', 'memory_mb'),
    idle_disk_gb_per_day: results.embedded?.idle?.['disk_gb_per_day'] ?? null,
    small_idle_memory_mb: results['small-embedded']?.idle?.['memory_mb'] ?? null,
    alert_p50_ratio: ratio('telltale', 'release', 'readings', 'alert_p50_ms'),
    cpu_ratio_to_node_red_verifying: ratio('telltale', 'node-red-verifying', 'readings', 'cpu_us'),
    cpu_ratio_to_bare: ratio('telltale', 'bare', 'readings', 'cpu_us'),
    linger_cpu_ratio_to_bare: ratio('linger', 'bare', 'readings', 'cpu_us'),
    burst_ratio_to_bare: ratio('telltale', 'bare', 'readings-burst', 'messages_per_s'),
    one_reading_burst_ratio_to_bare: ratio('telltale', 'bare', 'one-reading-burst', 'messages_per_s'),
    bytes_per_reading: results.telltale?.storage?.['bytes_per_reading'] ?? null,
    bytes_per_reading_with_rollups: results.telltale?.storage?.['bytes_with_rollups'] ?? null,
  };
  const unmeasured = Object.entries(fields).flatMap(([name, value]) => (value === null ? name : []));
  const sides = SIDE_NAMES.filter((side) => side in results);
  const table = formatMarkdownTable(
    ['', ...sides.map((side) => `\`${side}\``)],
    ROWS.map(([title, load, figure]) => [title, ...sides.map((side) => formatFigure(results[side]?.[load]?.[figure]))]),
  );
  const report = { fields: { ...fields, not_measured: unmeasured, sides: results }, lines: [table, ''], problems };
  // A load without a result was either not chosen, or has reported a problem.
  return withClasses(report, CLASSES, unmeasured);
}
