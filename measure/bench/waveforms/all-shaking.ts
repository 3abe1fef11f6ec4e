import { redisKeys } from '../../../contracts/redis/redis-keys.ts';
import { streamFieldValue } from '../../../contracts/redis/stream-fields.ts';
import { parseTriggerLogEntry, TRIGGER_FIELD } from '../../../contracts/redis/trigger.ts';
import type { LoadPhase } from './presigned-load.ts';
import {
  waitForPipelineDrain,
  roundToWholeNetworks,
  type SustainedLoadResult,
  type WaveformLoadContext,
} from './sustained-load.ts';
import { QUAKE_DURATION_S } from './waveform-messages.ts';

/** The shipped trigger rule needs 20 s of uninterrupted samples. */
const BASELINE_S = 22;
/** Clears what the full load left in the log. */
const RECOVERY_S = 2;

export interface QuakeLoadResult {
  readonly sensors: number;
  /** Sensors whose trigger was raised. */
  readonly triggered: number;
  readonly detectLagS: number;
}

/** The phases after a sustained load: half of its sensors go on, and then all of those shake. */
export function planQuakeLoadPhases(sustainedSensors: number, sustainedS: number): readonly [LoadPhase, LoadPhase] {
  const sensors = roundToWholeNetworks(sustainedSensors / 2);
  return [
    { sensors, seconds: Math.max(RECOVERY_S, BASELINE_S - sustainedS) },
    { sensors, seconds: QUAKE_DURATION_S, isShaking: true },
  ];
}

/** Plays the phases of `planQuakeLoadPhases`. */
export async function measureQuakeLoad(
  context: WaveformLoadContext,
  held: SustainedLoadResult,
): Promise<QuakeLoadResult> {
  const { load, lags, platform } = context;
  const [quiet, shaking] = planQuakeLoadPhases(held.sensors, held.seconds);
  await load.play(held.seconds + quiet.seconds);
  const [sinceMs, sinceUnixMs] = [performance.now(), Date.now()];
  await load.play(held.seconds + quiet.seconds + shaking.seconds);
  await waitForPipelineDrain(context);

  // A blocked worker reports no lag, so each trigger's own delay counts too.
  let detectLagS = Math.max(0, ...lags.since(sinceMs).map(({ detectS }) => detectS));
  const triggered = new Set<string>();
  for (const [id, fields] of await platform.redis.xrange(redisKeys.triggers, String(sinceUnixMs), '+')) {
    const logged = parseTriggerLogEntry(id, streamFieldValue(fields, TRIGGER_FIELD) ?? '');
    if (logged?.news.kind !== 'raised') continue;
    triggered.add(logged.news.trigger.device);
    detectLagS = Math.max(detectLagS, Number(id.split('-')[0]) / 1000 - logged.receivedUs / 1e6);
  }
  return { sensors: shaking.sensors, triggered: triggered.size, detectLagS };
}
