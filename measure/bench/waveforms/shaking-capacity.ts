import type { BenchContext } from '../bench.ts';
import { placeSensors, SITES_PER_NETWORK } from '../path/sensor-networks.ts';
import { MAX_SHAKING_LAG_S, measureQuakeLoad, planQuakeLoadPhases, type QuakeLoadResult } from './all-shaking.ts';
import { measureHistoryQueryTimes } from './history-cost.ts';
import { registerOtherRule } from './other-rule.ts';
import { measureStorage, switchChunks } from './sample-storage.ts';
import { searchCapacity } from './search-capacity.ts';
import { describeHeldLoad, holdLoad, measureCatchUpSeconds, withWaveformLoad } from './sustained-load.ts';
import type { LoadAttempt } from './waveforms-report.ts';

/** Allows for JIT compilation, and for each sensor's first message, which costs more. */
const WARM_UP_S = 3;
const HISTORY_SENSORS = 10;

/**
 * Finds the highest load that is sustained for `seconds`, and whose earthquakes are then detected in time. If there is
 * none, the result is the last attempt.
 */
export async function findShakingCapacity(
  context: BenchContext,
  firstSensors: number,
  seconds: number,
): Promise<LoadAttempt & { readonly otherAttempts: readonly LoadAttempt[] }> {
  const attempts: LoadAttempt[] = [];
  const capacity = await searchCapacity(firstSensors, async (sensors) => {
    const attempt = await attemptLoad(context, sensors, seconds);
    attempts.push(attempt);
    return isInTime(attempt.shaking);
  });
  const result = attempts.find(({ chunks }) => chunks.sensors === capacity) ?? attempts.at(-1);
  if (result === undefined) throw new Error('no load was tried');
  return { ...result, otherAttempts: attempts.filter((attempt) => attempt !== result) };
}

const worstLagS = ({ detectLagS, otherRuleLagsS }: QuakeLoadResult): number => Math.max(detectLagS, ...otherRuleLagsS);

function isInTime(shaking: QuakeLoadResult | undefined): boolean {
  return shaking !== undefined && worstLagS(shaking) <= MAX_SHAKING_LAG_S;
}

/** Each attempt has a new installation, because the earthquakes of the last one stay active for minutes. */
async function attemptLoad(context: BenchContext, sensors: number, seconds: number): Promise<LoadAttempt> {
  const { progress } = context;
  const placed = placeSensors(sensors / SITES_PER_NETWORK);
  return await withWaveformLoad(placed, context, async (parts) => {
    await registerOtherRule(parts);
    await switchChunks(parts, true);
    await measureCatchUpSeconds(parts, { sensors, seconds: WARM_UP_S });
    await parts.load.prepare([{ sensors, seconds }, ...planQuakeLoadPhases(sensors, seconds)]);
    const chunks = await holdLoad(parts, sensors, seconds);
    const endUs = Date.now() * 1000;
    progress(describeHeldLoad(chunks));
    const shaking = chunks.behind === undefined ? await measureQuakeLoad(parts, chunks) : undefined;
    if (shaking !== undefined)
      progress(`    with ${shaking.sensors} shaking: ${worstLagS(shaking).toFixed(2)} s behind at most`);
    const chunkStorage = await measureStorage(parts, 0, shaking?.otherRuleLagsS.length);

    const devices = placed.slice(0, HISTORY_SENSORS).map(({ device }) => device.id);
    const period = { fromUs: endUs - (seconds - 1) * 1e6, seconds: seconds - 2 };
    const history = isInTime(shaking)
      ? await measureHistoryQueryTimes(parts.platform.database, devices, period)
      : undefined;
    return { chunks, shaking, chunkStorage, history, retried: parts.load.retried };
  });
}
