import { setMaxListeners } from 'node:events';
import { z } from 'zod';
import { AttackCounters } from '../../../firmware-sim/attack/attack-tally.ts';
import type { FleetDevice } from '../../../firmware-sim/fleet/fleet-device.ts';
import { prepareScenarioFleet, type PreparedFleet } from '../../../firmware-sim/prepare-fleet.ts';
import { explainRunFailure, formatRunSummary } from '../../../firmware-sim/report/format-summary.ts';
import type { RunSummary } from '../../../firmware-sim/report/summary.ts';
import { DeliveryCounters } from '../../../firmware-sim/report/tally.ts';
import { runFleet } from '../../../firmware-sim/run-fleet.ts';
import { createCalmScenario } from '../../../firmware-sim/scenarios/calm.ts';
import { ScenarioSource } from '../../../firmware-sim/scenarios/scenario-source.ts';
import { registerFleet } from '../../../testbed/load/register-fleet.ts';
import { poll } from '../../../testbed/load/timing.ts';
import type { Report } from '../../../testbed/report/report.ts';
import { startBenchApi } from '../../bench/bench-api.ts';
import { openBenchStack, startPipeline } from '../../bench/bench-stack.ts';
import type { BenchContext } from '../../bench/bench.ts';
import { judgeIngestStress } from './stress-report.ts';

interface IngestTarget {
  readonly url: URL;
  /** Reads the pack count from the platform's statistics; undefined for an external platform. */
  readonly countPacks: (() => Promise<number>) | undefined;
}

const statisticsSchema = z.object({ totals: z.object({ packs: z.number() }) });

/** Runs `use` against the given ingest URL, or against a private platform with these devices and a durable Redis. */
async function withIngestTarget<T>(
  url: URL | undefined,
  devices: readonly FleetDevice[],
  context: BenchContext,
  use: (target: IngestTarget) => Promise<T>,
): Promise<T> {
  if (url !== undefined) return await use({ url, countPacks: undefined });
  await using stack = await openBenchStack(context);
  const version = await registerFleet(stack.database, devices, [], context.stop);
  const { ingest } = await startPipeline(stack, version, context.stop);
  const api = await startBenchApi(stack);
  const from = new Date().toISOString();
  const countPacks = async (): Promise<number> => {
    const to = new Date(Date.now() + 1000).toISOString();
    return statisticsSchema.parse(await api.get(`/v1/statistics?from=${from}&to=${to}`)).totals.packs;
  };
  return await use({ url: new URL(ingest.url), countPacks });
}

interface IngestStressOptions {
  readonly sensors: number;
  readonly seconds: number;
  /** URL of a running platform, with the fleet in the folder `fleet` registered. */
  readonly url?: URL | undefined;
  readonly fleet: string;
}

/** Packs per second per sensor. Far below the rate limit, so any rejection of a legitimate pack is a bug. */
const RATE = 2;
const SAMPLES_PER_PACK = 5;
const SEED = 1;
const DRAIN_S = 30;
const COUNTED_WITHIN_MS = 60_000;
const POLL_INTERVAL_MS = 500;

/** Runs legitimate sensors and a mix of attackers against a private platform or the given URL. */
export async function runIngestStress(options: IngestStressOptions, context: BenchContext): Promise<Report> {
  const folder = options.url === undefined ? context.folder : options.fleet;
  const prepared = prepareScenarioFleet({
    folder,
    deviceCount: options.sensors,
    seed: SEED,
    scenario: 'calm',
    attack: 'mix',
  });
  using _fleet = prepared.fleet;
  const devices = [...prepared.devices, ...prepared.reserved];
  return await withIngestTarget(options.url, devices, context, async ({ url, countPacks }) => {
    const summary = await sendTo(url, prepared, options.seconds, context);
    if (countPacks !== undefined) context.progress('waiting for the statistics to include all accepted packs');
    const polling = { withinMs: COUNTED_WITHIN_MS, everyMs: POLL_INTERVAL_MS, stop: context.stop };
    const statistics = countPacks && (await poll(countPacks, (packs) => packs >= summary.honest_accepted, polling));
    return { ...judgeIngestStress(summary, statistics), lines: [formatRunSummary(summary).trimEnd()] };
  });
}

async function sendTo(
  url: URL,
  { fleet, devices, attackers, reserved }: PreparedFleet<undefined>,
  seconds: number,
  { progress, stop }: BenchContext,
): Promise<RunSummary> {
  progress(`${devices.length} sensors and ${attackers.length} attackers send for ${seconds} s to ${url.origin}`);
  const abandon = new AbortController();
  // Every waiting device adds an abort listener.
  setMaxListeners(0, abandon.signal, stop);
  const [tally, attackTally] = [new DeliveryCounters(undefined), new AttackCounters()];
  const source = new ScenarioSource({
    scenario: createCalmScenario(SEED),
    sites: devices.map(({ lat, lon }, index) => ({ index, position: { lat, lon } })),
    startUs: Date.now() * 1000,
    rate: RATE,
    samplesPerPack: SAMPLES_PER_PACK,
    durationS: seconds,
  });
  const summary = await runFleet({
    fleet,
    devices,
    attackers,
    reserved,
    source,
    tally,
    attackTally,
    drainS: DRAIN_S,
    route: { transport: 'http', url, mqttUrl: url },
    encoding: 'http-signature',
    output: process.stderr,
    stop,
    abandon,
  });
  const problem = explainRunFailure(summary, { tally, attackTally, url });
  if (problem !== undefined) progress(`${problem}.`);
  return summary;
}
