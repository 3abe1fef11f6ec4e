import { parseStackSettings } from '../../runtime/settings/settings.ts';
import { runMain } from '../../runtime/process/failure.ts';
import { startOrphanProcessGuard } from '../../runtime/process/guard.ts';
import { createShutdownSignal } from '../../platform/lifecycle/shutdown-signal.ts';
import { openBenchFolder } from '../bench/bench-folder.ts';
import type { BenchContext } from '../bench/bench.ts';
import { isBroadcastStressPassed as isBroadcastProven, runBroadcastStress } from './broadcast/stress-broadcast.ts';
import { isDiskStressPassed, runDiskStress } from './disk/stress-disk.ts';
import { isIngestStressPassed, buildIngestStressReport } from './ingest/stress-report.ts';
import { runIngestStress } from './ingest/stress-ingest.ts';
import { isNotifyStressPassed as isNotifyProven, runNotifyStress } from './notify/stress-notify.ts';
import { runPublicPageStress } from './public-page/stress-public-page.ts';
import { isReconnectStressPassed as isReconnectProven, runReconnectStress } from './reconnect/stress-reconnect.ts';
import {
  parseStressOptions,
  type BroadcastStressOptions,
  type DiskStressOptions,
  type IngestStressOptions,
  type NotifyStressOptions,
  type PublicPageStressOptions,
  type ReconnectStressOptions,
  type StressOptions,
  type WorstCaseStressOptions,
} from './stress-options.ts';
import { isWorstCaseStressPassed, runWorstCaseStress } from './worst-day/stress-worst-day.ts';

const INTERRUPTED = 130;

/** Load-tests one part of the platform and verifies every outcome. Only the result goes to stdout. */
await runMain(async () => {
  const options = parseStressOptions(process.argv);
  const settings = parseStackSettings(process.env);
  const stop = createShutdownSignal();
  await using guard = startOrphanProcessGuard();
  await using folder = await openBenchFolder(settings.TELLTALE_DEV_DIR);
  try {
    const context = { guard, folder: folder.path, stop, progress: console.error };
    const passed = await runPart(options, context);
    if (stop.aborted) return INTERRUPTED;
    return passed ? 0 : 1;
  } catch (error) {
    if (stop.aborted) return INTERRUPTED;
    throw error;
  }
});

async function runPart(options: StressOptions, context: BenchContext): Promise<boolean> {
  switch (options.part) {
    case 'disk':
      return await runDisk(options, context);
    case 'ingest':
      return await runIngest(options, context);
    case 'broadcast':
      return await runBroadcast(options, context);
    case 'reconnect':
      return await runReconnect(options, context);
    case 'public-page':
      return await runPublicPage(options, context);
    case 'worst-day':
      return await runWorstDay(options, context);
    case 'notify':
      return await runNotify(options, context);
  }
}

async function runDisk({ minutes, cap, json }: DiskStressOptions, context: BenchContext): Promise<boolean> {
  const report = await runDiskStress(minutes, cap, context);
  const text =
    `the folder peaked at ${Math.max(...report.folder_mb)} MB; the last third's peak was ${report.peak_ratio} times the middle third's; ` +
    `a start took ${report.start_after_kill_s} s after kill -9 and ${report.clean_start_s} s after a clean stop`;
  console.log(json ? JSON.stringify(report) : text);
  return isDiskStressPassed(report);
}

async function runIngest(options: IngestStressOptions, context: BenchContext): Promise<boolean> {
  const outcome = await runIngestStress(options, context);
  if (outcome.problem !== undefined) console.error(`Problem: ${outcome.problem}.`);
  const report = buildIngestStressReport(outcome.summary, outcome.statistics);
  console.log(options.json ? JSON.stringify(report) : outcome.text);
  return isIngestStressPassed(report);
}

async function runBroadcast(options: BroadcastStressOptions, context: BenchContext): Promise<boolean> {
  const { clients, alerts, url: urls, token } = options;
  const report = await runBroadcastStress({ clients, alerts, urls, token }, context);
  const { expected, delivered, doubled, p99_ms: p99Ms, longest_ms: longestMs } = report;
  const text =
    `${delivered} of ${expected} alerts were delivered to ${report.clients} clients, ${doubled} of them again; ` +
    `p99 ${p99Ms} ms, longest ${longestMs} ms`;
  console.log(options.json ? JSON.stringify(report) : text);
  return isBroadcastProven(report);
}

async function runReconnect({ clients, json }: ReconnectStressOptions, context: BenchContext): Promise<boolean> {
  const report = await runReconnectStress(clients, context);
  const text =
    `after a restart ${report.back_after_restart} of ${clients} clients were back, the last after ${report.restart_s} s; ` +
    `after a kill ${report.back_after_kill}, after ${report.kill_s} s; ${report.gaps} gaps`;
  console.log(json ? JSON.stringify(report) : text);
  return isReconnectProven(report);
}

async function runNotify({ json, ...options }: NotifyStressOptions, context: BenchContext): Promise<boolean> {
  const report = await runNotifyStress(options, context);
  const text =
    `${report.delivered} of ${report.expected} messages of ${report.alerts} alerts came by ${report.routes} routes, ${report.doubled} again; ` +
    `p99 ${report.p99_s} s, longest ${report.longest_s} s; subscribers received them within ${report.ws_p99_ms_with} ms, ` +
    `without routes ${report.ws_p99_ms_without} ms (p99)`;
  console.log(json ? JSON.stringify(report) : text);
  return isNotifyProven(report);
}

async function runPublicPage({ json, ...options }: PublicPageStressOptions, context: BenchContext): Promise<boolean> {
  const report = await runPublicPageStress(options, context);
  const lines = report.phases.map(
    (phase) =>
      `PostgreSQL ${phase.postgres}: ${phase.failed} of ${phase.requests} requests failed, poll p99 ${phase.poll_p99_ms} ms; ` +
      `${report.viewers - phase.missed} of ${report.viewers} viewers saw the earthquake, the last after ${phase.shown_within_ms} ms`,
  );
  console.log(json ? JSON.stringify(report) : lines.join('\n'));
  return report.passed;
}

async function runWorstDay({ queued, json }: WorstCaseStressOptions, context: BenchContext): Promise<boolean> {
  const report = await runWorstCaseStress(queued, context);
  const text =
    `the siren had the earthquake after ${report.siren_ms} ms (${report.siren_idle_ms} ms when idle) and the staff after ` +
    `${report.staff_email_ms} ms, with ${report.subscriber_emails_queued} emails queued; ${report.out_of_order} out of order, ` +
    `${report.missed} missed, ${report.duplicates} duplicates, ${report.history_missing} missing from the history`;
  console.log(json ? JSON.stringify(report) : text);
  return isWorstCaseStressPassed(report, queued);
}
