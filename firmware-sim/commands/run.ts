import { AttackTally } from '../attack/attack-tally.ts';
import { prepareReplayFleet, prepareScenarioFleet } from '../prepare-fleet.ts';
import { explainRunFailure, formatRunSummary } from '../report/format-summary.ts';
import { openLedger } from '../report/ledger.ts';
import { isRunSuccessful } from '../report/summary.ts';
import { DeliveryTally } from '../report/tally.ts';
import { runFleet } from '../run-fleet.ts';
import { listenForStop } from '../stop-requests.ts';
import { createReplaySource, createScenarioSource } from './create-source.ts';
import type { RunOptions } from './option-values.ts';

/** Returns the exit code: 0 only if every reading was acknowledged and no attack succeeded. */
export async function runSimulation(options: RunOptions): Promise<number> {
  const {
    url,
    replay,
    replyTimeout: replyTimeoutS,
    drain: drainS,
    fleet: folder,
    seed,
    attack,
    devices: deviceCount,
  } = options;
  if (options.speed !== undefined && options.speed !== 1) {
    process.stderr.write(
      `firmware-sim: warning: --speed ${options.speed} rescales the timestamps, so earthquake rules may miss the event. To test detection, leave it out and shorten the wait with --skip.\n`,
    );
  }
  const stopRequests = listenForStop();
  const { fleet, devices, attackers, reserved, survey } =
    replay === undefined
      ? prepareScenarioFleet({ folder, deviceCount, seed, scenario: options.scenario, attack })
      : await prepareReplayFleet({ folder, path: replay, attack });
  try {
    const ledger = options.ledger === undefined ? undefined : await openLedger(options.ledger);
    const startUs = nowUs();
    const source =
      replay === undefined || survey === undefined
        ? createScenarioSource(options, devices, startUs)
        : createReplaySource(options, replay, survey, startUs);
    const tally = new DeliveryTally(ledger);
    const attackTally = new AttackTally();
    const summary = await runFleet({
      ...{ fleet, devices, attackers, reserved, source, tally, attackTally, drainS, output: process.stdout },
      route: { url, transport: options.transport, mqttUrl: options.mqttUrl, replyTimeoutMs: replyTimeoutS * 1000 },
      encoding: options.encoding,
      compact: options.compact,
      packReadings: options.pack,
      ...{ stop: stopRequests.stop, abandon: stopRequests.abandon },
    });
    await ledger?.[Symbol.asyncDispose]();
    const problem = explainRunFailure(summary, { tally, attackTally, url });
    if (problem !== undefined) process.stderr.write(`firmware-sim: ${problem}\n`);
    process.stdout.write(options.json ? `${JSON.stringify(summary)}\n` : formatRunSummary(summary));
    return isRunSuccessful(summary) ? 0 : 1;
  } finally {
    fleet[Symbol.dispose]();
    stopRequests[Symbol.dispose]();
  }
}

/** Sub-millisecond resolution, so that consecutive runs do not produce identical sample timestamps. */
function nowUs(): number {
  return Date.now() * 1000 + (Math.floor(performance.now() * 1000) % 1000);
}
