import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { findRunProblems, type RunSummary } from '../runtime/audit/run-summary.ts';
import { runWithRestarts, type RunControl } from '../runtime/restarts.ts';
import { assertDataNotMoved } from '../runtime/settings/moved-marker.ts';
import { LocalStackRun, type StartedRun } from '../runtime/platform-run.ts';
import { formatReadyMessage } from '../runtime/terminal/ready-message.ts';
import { parseStackSettings } from '../runtime/settings/settings.ts';
import { describeReleasedReserve, explainFullDisk, isDiskFull, releaseReserve } from '../runtime/process/full-disk.ts';
import { readFreeBytes } from '../platform/files/free-space.ts';
import { LocalStack } from '../runtime/stack.ts';
import { sendStopNotice } from '../runtime/supervisor/stop-notices.ts';
import { parseStartOptions, type StartOptions } from '../runtime/settings/start-options.ts';
import { StatusLine } from '../runtime/terminal/status-line.ts';
import { CommandFailure, runMain } from '../runtime/process/failure.ts';
import { describeFailure } from '../platform/lifecycle/run-main.ts';
import { readSettingValues } from '../platform/config/read-values.ts';
import { explainIgnoredDotenv } from '../platform/config/dotenv-warning.ts';
import { loadUwsBinding } from '../platform/http/load-binding.ts';
import { createShutdownSignal } from '../platform/lifecycle/shutdown-signal.ts';

/** The demo's first quake comes 15 s after ready; its waves need a few seconds more. */
const ALERT_EXPECTED_AFTER_MS = 30_000;

interface Outcome {
  readonly exitCode: number | 'restart';
  readonly summary?: RunSummary;
}

async function countRun(
  platform: LocalStackRun,
  run: StartedRun,
  options: StartOptions,
  ranMs: number,
): Promise<Outcome> {
  const isPlanned = options.exitAfter !== undefined && run.fleet?.isRunning === true;
  const expectsAlert = isPlanned && run.alerts !== undefined && ranMs >= ALERT_EXPECTED_AFTER_MS;
  const summary = await platform.finish(run);
  const problems = findRunProblems(summary, { readings: isPlanned, alerts: expectsAlert });
  for (const problem of problems) console.error(`Problem: ${problem}.`);
  return { summary, exitCode: problems.length === 0 ? 0 : 1 };
}

async function runPlatform(
  options: StartOptions,
  stack: LocalStack,
  stop: AbortSignal,
  control: RunControl,
): Promise<Outcome> {
  const print = options.json ? console.error : console.log;
  const isCounted = options.json || options.exitAfter !== undefined;
  const demo = options.demo ? 'on' : options.sim ? 'auto' : 'off';
  const isOutputLogged = !options.json && !process.stdout.isTTY;
  const platform = new LocalStackRun(stack, { demo, gateway: options.gateway, counted: isCounted, isOutputLogged });
  const stopped = stop.aborted ? Promise.resolve() : once(stop, 'abort');
  const failed = stack.supervisor.failed.then((failure) => Promise.reject(failure));

  const run = await Promise.race([platform.start(), failed, stopped.then(() => undefined)]);
  if (run === undefined) return { exitCode: 130 };
  const output = options.json ? process.stderr : process.stdout;
  print(formatReadyMessage(stack.settings, run, stack.mqttUrl, output.isTTY));
  const status = new StatusLine(stack.settings, run.alerts, output);
  stack.onClose(status);
  status.start();

  const exitTimer = options.exitAfter === undefined ? [] : [delay(options.exitAfter * 1000, undefined, { ref: false })];
  const reason = await Promise.race([stopped, failed, ...exitTimer, control.untilRestart()]);
  const ranMs = performance.now() - run.readyAtMs;
  await status[Symbol.asyncDispose]();
  if (reason === 'restart') {
    print('Restarting, because LAN access was changed in the console...');
    return { exitCode: reason };
  }
  print('Stopping...');
  return isCounted ? countRun(platform, run, options, ranMs) : { exitCode: 0 };
}

function explainHttpFallback(): string | undefined {
  const { values } = readSettingValues(['TELLTALE_HTTP_SERVER'], process.env);
  if (values['TELLTALE_HTTP_SERVER'] === 'node') return undefined;
  const { hasUpstreamFailed, description } = loadUwsBinding('auto');
  return hasUpstreamFailed === true ? `using ${description}` : undefined;
}

async function tellOfFailure(
  stack: LocalStack,
  error: unknown,
  freeBytes: number | undefined,
): Promise<string | undefined> {
  const { fatalExit } = stack.supervisor;
  const [reason = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
  return await sendStopNotice(
    stack,
    fatalExit === undefined
      ? { kind: 'start-failed', reason }
      : { kind: 'part-failed', ...fatalExit, isDiskFull: isDiskFull(freeBytes) },
  );
}

async function runStack(options: StartOptions, stop: AbortSignal, control: RunControl): Promise<Outcome['exitCode']> {
  const settings = parseStackSettings(process.env);
  assertDataNotMoved(settings);
  for (const note of [explainIgnoredDotenv(), explainHttpFallback()]) {
    if (note !== undefined) console.error(`Note: ${note}.`);
  }
  const folder = settings.TELLTALE_DEV_DIR;
  const stack = new LocalStack(settings, options.json ? console.error : console.log, {
    isSmall: options.small,
    lanOverride: control.lanOverride,
  });
  try {
    const { exitCode, summary } = await runPlatform(options, stack, stop, control);
    const unclean = await stack.close();
    for (const problem of unclean) console.error(`Problem: ${problem}.`);
    if (summary !== undefined) process.stdout.write(`${JSON.stringify(summary)}\n`);
    if (exitCode === 'restart') return stop.aborted ? 0 : exitCode;
    return unclean.length === 0 ? exitCode : 1;
  } catch (error) {
    const freeBytes = await readFreeBytes(folder);
    if (stop.aborted || !(await releaseReserve(folder, freeBytes))) {
      // Somebody who has just started Telltale in a terminal sees the failure there.
      const isUnseen = stack.supervisor.hasRun || !(process.stderr.isTTY || control.isTrial);
      const result = isUnseen && !stop.aborted ? await tellOfFailure(stack, error, freeBytes) : undefined;
      const failure = explainFullDisk(error, folder, freeBytes);
      if (result === undefined) throw failure;
      throw new CommandFailure(`${describeFailure(failure)}\n${result}`, { cause: failure });
    }
    await stack.kill();
  } finally {
    await stack.close();
  }
  console.error(describeReleasedReserve(folder));
  return await runStack(options, stop, control);
}

await runMain(async () => {
  const options = parseStartOptions(process.argv);
  const stop = createShutdownSignal();
  return await runWithRestarts((control) => runStack(options, stop, control));
});
