import type { FleetDevice } from '../fleet/fleet-device.ts';
import { ACCELERATION_METRICS } from '../pack.ts';
import type { PackSource } from '../pack-source.ts';
import { ReplaySource } from '../replay/replay-source.ts';
import type { RecordingSurvey } from '../replay/survey-recording.ts';
import { createCalm } from '../scenarios/calm.ts';
import { DEMO_SOURCES } from '../scenarios/demo-sources.ts';
import { createFieldScenario } from '../scenarios/field/field-scenario.ts';
import { createQuakes } from '../scenarios/quake.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { ScenarioSource } from '../scenarios/scenario-source.ts';
import type { RunOptions } from './option-values.ts';

const DEFAULT_DURATION_S = 30;
/** What happens, happens within this time of a run without an end. */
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
  if (name === 'calm') return new ScenarioSource({ ...plan, scenario: createCalm(seed) });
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

/** As many as the readings of a pack need, three axes each. */
function samplesPerPack({ pack, samples }: RunOptions): number {
  return pack === undefined ? samples : Math.ceil(pack / ACCELERATION_METRICS.length);
}

/** SIGUSR2 asks for one more quake, which begins at once. */
function createSchedule(options: RunOptions, sites: readonly FleetDevice[], startUs: number): Scenario {
  const quakes = createQuakes({
    ...{ seed: options.seed, sites },
    sources: options.scenario === 'demo' ? DEMO_SOURCES : undefined,
    firstMs: Math.round(startUs / 1000 + options.quakeAfter * 1000),
    everyMs: options.quakeEvery * 1000,
  });
  process.on('SIGUSR2', () => quakes.shake?.(Date.now()));
  return quakes;
}
