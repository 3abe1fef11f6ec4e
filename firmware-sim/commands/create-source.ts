import type { FleetDevice } from '../fleet/fleet-device.ts';
import { ACCELERATION_METRICS } from '../pack.ts';
import type { PackSource } from '../pack-source.ts';
import { ReplaySource } from '../replay/replay-source.ts';
import type { RecordingSurvey } from '../replay/survey-recording.ts';
import { createCalmScenario } from '../scenarios/calm.ts';
import { DEMO_SOURCES } from '../scenarios/demo-sources.ts';
import { createFieldScenario } from '../scenarios/field/field-scenario.ts';
import { createQuakeScenario } from '../scenarios/quake.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { ScenarioSource } from '../scenarios/scenario-source.ts';
import type { RunOptions } from './option-values.ts';

const DEFAULT_DURATION_S = 30;
/** In an unlimited run, a field scenario's events fall within this initial period. */
const FIELD_DURATION_S = 60;

export function createScenarioSource(
  options: RunOptions,
  devices: readonly FleetDevice[],
  startUs: number,
): PackSource {
  const { scenario: name, rate, seed, duration: durationS = DEFAULT_DURATION_S } = options;
  const sampleUs = Math.round(1e6 / rate / samplesPerPack(options));
  const sites = devices.map(({ lat, lon }, index) => ({ index, position: { lat, lon }, sampleUs }));
  const plan = { sites, startUs, rate, samplesPerPack: samplesPerPack(options), durationS };
  if (name === 'calm') return new ScenarioSource({ ...plan, scenario: createCalmScenario(seed) });
  if (name === 'quake' || name === 'demo') {
    return new ScenarioSource({ ...plan, scenario: { ...createSchedule(options, devices, startUs), name } });
  }
  const scenario = createFieldScenario(name, {
    ...{ seed, sites, startUs, sampleUs },
    durationS: durationS === 0 ? FIELD_DURATION_S : durationS,
  });
  return new ScenarioSource({ ...plan, scenario, conditions: scenario });
}

export function createReplaySource(
  options: RunOptions,
  path: string,
  survey: RecordingSurvey,
  startUs: number,
): PackSource {
  const { speed = 1, duration: durationS = 0, skip: skipS = 0 } = options;
  const recordedIds = [...survey.deviceIds].sort();
  return new ReplaySource({ path, survey, recordedIds, startUs, speed, durationS, skipS });
}

/** Samples needed to fill `--pack` readings, at three readings per sample. */
function samplesPerPack({ pack, samples }: RunOptions): number {
  return pack === undefined ? samples : Math.ceil(pack / ACCELERATION_METRICS.length);
}

/** SIGUSR2 triggers an extra quake immediately. */
function createSchedule(options: RunOptions, sites: readonly FleetDevice[], startUs: number): Scenario {
  const quakes = createQuakeScenario({
    ...{ seed: options.seed, sites },
    sources: options.scenario === 'demo' ? DEMO_SOURCES : undefined,
    firstMs: Math.round(startUs / 1000 + options.quakeAfter * 1000),
    everyMs: options.quakeEvery * 1000,
  });
  process.on('SIGUSR2', () => quakes.shake?.(Date.now()));
  return quakes;
}
