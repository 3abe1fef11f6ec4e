import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { scrapeMetricsText, sumMetric } from '../../../runtime/terminal/read-metrics.ts';
import { withClasses } from '../../../testbed/report/figures.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { round } from '../../../testbed/report/statistics.ts';
import { unless } from '../../../testbed/report/thresholds.ts';
import { killWithChildren } from '../../../testbed/stack/child.ts';
import { startLocalRun, type LocalRun } from '../../../testbed/stack/local-run.ts';
import type { BenchContext } from '../../bench/bench.ts';

const SAMPLES_PER_MINUTE = 6;
/** The folder's size is a sawtooth (vacuum, checkpoints, Redis rewrites), so peaks are compared, with this allowance. */
const MAX_PEAK_RATIO = 1.1;
const MAX_FOLDER_MB = 2000;
const MAX_RESTART_RATIO = 2;
const RELEASE_PORTS_MS = 2000;

/** Runs the demo on the embedded database, tracks its folder's size, and times a restart after a crash and after Ctrl-C. */
export async function runDiskStress(minutes: number, capMinutes: number, context: BenchContext): Promise<Report> {
  const folder = join(context.folder, 'data');
  const settings = { TELLTALE_WORKER_KEEP_DEMO_MINUTES: String(capMinutes) };
  await using run = await startLocalRun(folder, { settings, guard: context.guard });
  const { running, ports } = run;
  const sizes: number[] = [];
  while (sizes.length < minutes) {
    let peak = 0;
    for (let sample = 0; sample < SAMPLES_PER_MINUTE; sample += 1) {
      await delay(60_000 / SAMPLES_PER_MINUTE, undefined, { signal: context.stop });
      peak = Math.max(peak, await megabytesIn(folder));
    }
    if (running.hasExited) throw running.failure('ended early');
    context.progress(`minute ${sizes.push(peak)}: ${peak} MB`);
  }
  const stored = sumMetric(await scrapeMetricsText(Number(ports['TELLTALE_WORKER_ADMIN_PORT'])), 'persist_rows_total');
  await killWithChildren(running);
  await delay(RELEASE_PORTS_MS);
  const [afterKillS, cleanS] = [await timeStart(run), await timeStart(run)];
  const third = Math.ceil(minutes / 3);
  // The peak of the last third of the run over that of the middle third.
  const peakRatio = round(Math.max(...sizes.slice(-third)) / Math.max(0, ...sizes.slice(-2 * third, -third)), 3);
  const peakMb = Math.max(...sizes);
  const fields = {
    cap_minutes: capMinutes,
    readings_stored: stored,
    folder_mb: sizes,
    peak_ratio: peakRatio,
    start_after_kill_s: afterKillS,
    clean_start_s: cleanS,
  };
  const report = {
    fields,
    lines: [`the folder peaked at ${peakMb} MB`],
    problems: unless(peakMb < MAX_FOLDER_MB, `the folder reached ${MAX_FOLDER_MB} MB`),
  };
  return withClasses(report, {
    correctness: { readings_stored: { atLeast: 1 }, peak_ratio: { atMost: MAX_PEAK_RATIO } },
    information: { clean_start_s: {}, start_after_kill_s: { atMost: MAX_RESTART_RATIO * cleanS } },
  });
}

/** Starts the platform and stops it again. Returns the seconds until it was ready. */
async function timeStart(run: LocalRun): Promise<number> {
  const startedMs = performance.now();
  await run.start();
  const seconds = Math.round((performance.now() - startedMs) / 100) / 10;
  await run.stop();
  return seconds;
}

async function megabytesIn(folder: string): Promise<number> {
  const names = await readdir(folder, { recursive: true });
  // Files can be deleted during the scan.
  const files = await Promise.all(names.map((name) => stat(join(folder, name)).catch(() => ({ size: 0 }))));
  return Math.round(files.reduce((sum, { size }) => sum + size, 0) / 1e6);
}
