import { existsSync } from 'node:fs';
import { OPEN_DOOR_SIGNAL } from '../../contracts/redis/demo.ts';
import { APPLIANCE_PLACEMENTS, Appliances } from '../appliances/appliances.ts';
import { AttackCounters } from '../attack/attack-tally.ts';
import type { FirmwareOptions } from '../device/device-firmware.ts';
import type { FleetDevice } from '../fleet/fleet-device.ts';
import type { SampleSource } from '../pack-source.ts';
import { ACCELERATION_METRICS } from '../pack.ts';
import { prepareReplayFleet, prepareScenarioFleet } from '../prepare-fleet.ts';
import { ReplaySource } from '../replay/replay-source.ts';
import type { RecordingMetadata } from '../replay/scan-recording.ts';
import { explainRunFailure, formatRunSummary } from '../report/format-summary.ts';
import { openLedger } from '../report/ledger.ts';
import { isRunSuccessful } from '../report/summary.ts';
import { DeliveryCounters } from '../report/tally.ts';
import { runFleet } from '../run-fleet.ts';
import { createCalmScenario } from '../scenarios/calm.ts';
import { DEMO_QUAKES } from '../scenarios/demo-sources.ts';
import { createRealisticNetworkScenario } from '../scenarios/field/field-scenario.ts';
import { createQuakeScenario } from '../scenarios/quake.ts';
import { ScenarioSource } from '../scenarios/scenario-source.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { listenForShutdownSignals } from '../shutdown-signals.ts';
import type { RunOptions } from './option-values.ts';

const DEFAULT_DURATION_S = 30;
/** In an unlimited run, a field scenario's events fall within this initial period. */
const FIELD_DURATION_S = 60;

function createScenarioSource(options: RunOptions, devices: readonly FleetDevice[], startUs: number): SampleSource {
  const { scenario: name, rate, seed, pauseFile, duration: durationS = DEFAULT_DURATION_S } = options;
  const sampleUs = Math.round(1e6 / rate / samplesPerPack(options));
  const sites = devices.map(({ lat, lon }, index) => ({ index, position: { lat, lon }, sampleUs }));
  const isPaused = (): boolean => pauseFile !== undefined && existsSync(pauseFile);
  const plan = { sites, startUs, rate, samplesPerPack: samplesPerPack(options), durationS, isPaused };
  if (name === 'calm') return new ScenarioSource({ ...plan, scenario: createCalmScenario(seed) });
  if (name === 'quake' || name === 'demo') {
    return new ScenarioSource({ ...plan, scenario: { ...createSchedule(options, devices, startUs), name } });
  }
  const scenario = createRealisticNetworkScenario(name, {
    seed,
    sites,
    startUs,
    sampleUs,
    durationS: durationS === 0 ? FIELD_DURATION_S : durationS,
  });
  return new ScenarioSource({ ...plan, scenario, conditions: scenario });
}

function createReplaySource(
  options: RunOptions,
  path: string,
  survey: RecordingMetadata,
  startUs: number,
): SampleSource {
  const { speed = 1, duration: durationS = 0, skip: skipS = 0 } = options;
  const recordedIds = [...survey.deviceIds].sort();
  return new ReplaySource({ path, survey, recordedIds, startUs, speed, durationS, skipS });
}

/** Samples needed to fill `--pack` readings, at three readings per sample. */
function samplesPerPack({ pack, samples }: RunOptions): number {
  return pack === undefined ? samples : Math.ceil(pack / ACCELERATION_METRICS.length);
}

function firmwareOptionsOf(options: RunOptions): FirmwareOptions {
  const { firmwareKey, trial = 120, rate } = options;
  const source = { sampleRateHz: rate * samplesPerPack(options), sendIntervalMs: 1000 / rate };
  return { ...source, firmwareKey, trialMs: trial * 1000, rebootMs: 3000 };
}

/** SIGUSR2 triggers an extra quake immediately. */
function createSchedule(options: RunOptions, sites: readonly FleetDevice[], startUs: number): Scenario {
  const quakes = createQuakeScenario({
    seed: options.seed,
    sites,
    sources: options.scenario === 'demo' ? DEMO_QUAKES : undefined,
    firstMs: Math.round(startUs / 1000 + options.quakeAfter * 1000),
    everyMs: options.quakeEvery * 1000,
  });
  process.on('SIGUSR2', () => quakes.shake?.(Date.now()));
  return quakes;
}

function createAppliances({ historySince }: RunOptions): Appliances {
  const appliances = new Appliances(historySince);
  process.on(OPEN_DOOR_SIGNAL, () => appliances.fridge.openDoor());
  return appliances;
}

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
  const stopRequests = listenForShutdownSignals();
  const { fleet, devices, attackers, reserved, survey } =
    replay === undefined
      ? prepareScenarioFleet({
          folder,
          deviceCount,
          seed,
          scenario: options.scenario,
          appliances: options.appliances,
          attack,
        })
      : await prepareReplayFleet({ folder, path: replay, attack });
  try {
    const ledger = options.ledger === undefined ? undefined : await openLedger(options.ledger);
    const startUs = nowUs();
    const stations = devices.filter(({ id }) => !APPLIANCE_PLACEMENTS.some((appliance) => appliance.id === id));
    const source =
      replay === undefined || survey === undefined
        ? createScenarioSource(options, stations, startUs)
        : createReplaySource(options, replay, survey, startUs);
    const tally = new DeliveryCounters(ledger);
    const attackTally = new AttackCounters();
    const summary = await runFleet({
      fleet,
      devices,
      attackers,
      reserved,
      source,
      appliances: options.appliances === true ? createAppliances(options) : undefined,
      tally,
      attackTally,
      drainS,
      output: process.stdout,
      route: { url, transport: options.transport, mqttUrl: options.mqttUrl, replyTimeoutMs: replyTimeoutS * 1000 },
      encoding: options.encoding,
      compact: options.compact,
      managed: options.managed === true ? firmwareOptionsOf(options) : undefined,
      packReadings: options.pack,
      stop: stopRequests.stop,
      abandon: stopRequests.abandon,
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
