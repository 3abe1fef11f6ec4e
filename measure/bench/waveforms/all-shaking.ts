import { readTriggers } from '../path/read-triggers.ts';
import { exerciseOtherRule, readOtherRuleLags } from './other-rule.ts';
import type { LoadPhase } from './presigned-load.ts';
import {
  waitForPipelineDrain,
  roundToWholeNetworks,
  type SustainedLoadResult,
  type WaveformLoadContext,
} from './sustained-load.ts';
import { ADXL355 } from './waveform-messages.ts';

/** The shipped trigger rule needs 20 s of uninterrupted samples. */
const BASELINE_S = 22;
/** A load is within the capacity only if no lag exceeds this while half of its sensors shake. */
export const MAX_SHAKING_LAG_S = 2;

export interface QuakeLoadResult {
  readonly sensors: number;
  /** Sensors whose trigger was raised. */
  readonly triggered: number;
  readonly detectLagS: number;
  /** For each reading of an unrelated rule, the seconds until its alert. */
  readonly otherRuleLagsS: readonly number[];
}

/** The phases after a sustained load: all of its sensors go on, and then half of them shake. */
export function planQuakeLoadPhases(sensors: number, sustainedS: number) {
  return [
    { sensors, seconds: Math.max(0, BASELINE_S - sustainedS) },
    { sensors, seconds: ADXL355.quakeS, shaking: roundToWholeNetworks(sensors / 2) },
  ] as const satisfies readonly LoadPhase[];
}

/** Plays the phases of `planQuakeLoadPhases`. */
export async function measureQuakeLoad(
  context: WaveformLoadContext,
  held: SustainedLoadResult,
): Promise<QuakeLoadResult> {
  const { load, lags, platform } = context;
  const [quiet, quake] = planQuakeLoadPhases(held.sensors, held.seconds);
  await load.play(held.seconds + quiet.seconds);
  const [sinceMs, sinceUnixMs] = [performance.now(), Date.now()];
  const [sentMs] = await Promise.all([
    exerciseOtherRule(context, quake.seconds),
    load.play(held.seconds + quiet.seconds + quake.seconds),
  ]);
  await waitForPipelineDrain(context);

  const raised = (await readTriggers(platform.redis, sinceUnixMs)).filter(({ kind }) => kind === 'raised');
  const triggered = new Set(raised.map(({ device }) => device));
  const detectLagS = Math.max(
    0,
    ...lags.since(sinceMs).map(({ detectS }) => detectS),
    // A blocked worker reports no lag, so each trigger's own delay counts too.
    ...raised.map(({ foundMs, receivedMs }) => (foundMs - receivedMs) / 1000),
  );
  const otherRuleLagsS = await readOtherRuleLags(context, sentMs);
  return { sensors: quake.shaking, triggered: triggered.size, detectLagS, otherRuleLagsS };
}
