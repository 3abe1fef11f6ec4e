import { execFile } from 'node:child_process';
import { open, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { compiledProgramPath } from '../../../runtime/settings/compiled.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { openScratchFolder } from '../../../testbed/stack/scratch-folder.ts';
import type { BenchContext } from '../bench.ts';
import { reportFields } from '../report-fields.ts';

const COMMAND = compiledProgramPath('cli/main.js');
const SENSORS = 5;
const MINUTES_PER_DAY = 1440;
const USUAL_ROWS = 30 * MINUTES_PER_DAY;
const OVER_LIMIT_BYTES = 286e6;
/** The refusal must not need the file in memory. */
const REFUSAL_HEAP_MB = 64;
const REPEATS = 3;
const START_MS = Date.UTC(2025, 0, 1);
const RULE = {
  kind: 'threshold',
  id: 'fridge',
  headline: 'Fridge',
  severity: 'Severe',
  scope: { metrics: ['temperature'] },
  unit: 'Cel',
  when: 'above',
  limit: 8,
  clear_limit: 7.5,
  duration_s: 600,
};
const CLASSES = { regression: { tenfold_s: {}, tenfold_ratio: { atMost: 12 }, refusal_ratio: { atMost: 2 } } };

/** One row a minute. Each sensor is too warm for the first half hour of each day. */
function rowsOf(count: number): string {
  const lines = Array.from({ length: count }, (_, row) => {
    const time = new Date(START_MS + row * 60_000).toISOString().slice(0, 19).replace('T', ' ');
    const base = row % MINUTES_PER_DAY < 30 ? 50 : 39;
    const values = Array.from({ length: SENSORS }, (_each, sensor) => (base + Math.sin(row + sensor)).toFixed(1));
    return `${time},${values.join()}\n`;
  });
  return lines.join('');
}

async function writeLoggerFile(path: string, rows: number, minBytes = 0): Promise<void> {
  await using file = await open(path, 'w');
  const headings = Array.from({ length: SENSORS }, (_, sensor) => `Probe ${sensor} (°F)`);
  await file.write(`Time,${headings.join()}\n`);
  const body = rowsOf(rows);
  for (let bytes = 0; bytes <= minBytes; bytes += body.length) await file.write(body);
}

interface Run {
  readonly seconds: number;
  readonly output: string;
}

function runCommand(folder: string, file: string, nodeOptions: readonly string[], stop: AbortSignal): Promise<Run> {
  const options = ['--time-zone', 'America/Phoenix', '--column', 'Probe*=temperature'];
  const args = [...nodeOptions, COMMAND, 'rules', 'test', 'rule.json', '--readings', file, ...options];
  const startedMs = performance.now();
  return new Promise((resolve) => {
    // Without the caller's settings, the command finds no installation to load devices from.
    execFile(process.execPath, args, { cwd: folder, env: {}, signal: stop, maxBuffer: 1e8 }, (_error, stdout, stderr) =>
      resolve({ seconds: (performance.now() - startedMs) / 1000, output: stdout + stderr }),
    );
  });
}

export async function runReadingsFileBench({ progress, stop }: BenchContext): Promise<Report> {
  await using scratch = await openScratchFolder(tmpdir(), 'telltale-readings-');
  const folder = scratch.path;
  await writeFile(join(folder, 'rule.json'), JSON.stringify(RULE));
  const measure = async (file: string, rows: number, minBytes?: number): Promise<Run> => {
    progress(file);
    await writeLoggerFile(join(folder, file), rows, minBytes);
    const nodeOptions = minBytes === undefined ? [] : [`--max-old-space-size=${REFUSAL_HEAP_MB}`];
    let best = await runCommand(folder, file, nodeOptions, stop);
    for (let repeat = 1; repeat < REPEATS; repeat += 1) {
      const run = await runCommand(folder, file, nodeOptions, stop);
      if (run.seconds < best.seconds) best = run;
    }
    stop.throwIfAborted();
    return best;
  };
  const idle = await measure('one-row.csv', 1);
  const usual = await measure('usual.csv', USUAL_ROWS);
  const tenfold = await measure('tenfold.csv', 10 * USUAL_ROWS);
  const refusal = await measure('over-limit.csv', USUAL_ROWS, OVER_LIMIT_BYTES);
  const hasAllAlerts = ({ output }: Run, rows: number): boolean =>
    output.includes(`${rows * SENSORS} readings of ${SENSORS} devices: ${(rows / MINUTES_PER_DAY) * SENSORS} alerts`);
  const fields = {
    one_row_s: round(idle.seconds, 2),
    usual_s: round(usual.seconds, 2),
    tenfold_s: round(tenfold.seconds, 2),
    // Without the command's start, which would flatter the ratio.
    tenfold_ratio: round((tenfold.seconds - idle.seconds) / (usual.seconds - idle.seconds), 2),
    refusal_s: round(refusal.seconds, 2),
    refusal_ratio: round(refusal.seconds / idle.seconds, 2),
  };
  const problems = [
    ...unless(hasAllAlerts(usual, USUAL_ROWS) && hasAllAlerts(tenfold, 10 * USUAL_ROWS), 'alerts are missing'),
    ...unless(refusal.output.includes('the limit for'), `the large file was not refused: ${refusal.output}`),
  ];
  return reportFields({ fields, problems }, CLASSES);
}
