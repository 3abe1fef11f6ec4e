import { correctMetricUnit as correct, clearFirstSeenUnit } from '../../../control/fleet/devices/correct-unit.ts';
import { meantUnit } from '../../../core/telemetry/unit-conversion.ts';
import { primaryUnitOf } from '../../../core/telemetry/units.ts';
import { CommandFailure, UsageFailure } from '../../../platform/lifecycle/command-failure.ts';
import { localOperator } from '../../operator.ts';
import { tellDone, type OutputOptions } from '../../output/tell.ts';
import { untilProjected, withRedis, withStores } from '../../stores/with-stores.ts';
import { takeOutcome } from '../../take-outcome.ts';

const NO_UNIT = 'none';

/** A metric whose first reading came in a wrong unit, or without one, takes readings in this one from now on. */
export async function correctUnit(device: string, metric: string, text: string, options: OutputOptions): Promise<void> {
  const unit = parseUnit(text);
  await withStores(async ({ database, redisUrl }) => {
    const outcome = await correct({ database }, localOperator(), device, metric, unit);
    const hint = outcome.ok ? undefined : hintOf(outcome.error.code, device, text);
    if (!outcome.ok && hint !== undefined) {
      throw new CommandFailure(`${outcome.error.detail}${hint}`, { code: outcome.error.code });
    }
    const { result, registryVersion } = takeOutcome(outcome);
    await untilProjected(redisUrl, registryVersion);
    if (redisUrl !== undefined) await withRedis(redisUrl, (redis) => clearFirstSeenUnit(redis, device, metric));
    const { unit_before: before, stored_before_is_now: setAside, is_back: isBack, ...corrected } = result;
    const back = isBack ? `; what it had in ${inUnit(unit)} before is back` : '';
    tellDone(
      options,
      { ...corrected, unit_before: before, stored_before_is_now: setAside },
      `${metric} of ${device} is in ${inUnit(unit)} from now on${back}. Its readings in ${inUnit(before)} stay as they are, as ${setAside}`,
    );
  });
}

function hintOf(code: string, device: string, text: string): string | undefined {
  if (code === 'metric-unknown') return `: "telltale devices show ${device}" has them`;
  return code === 'unit-unchanged' ? ` (${text} is stored in its primary unit)` : undefined;
}

function parseUnit(text: string): string | null {
  if (text === NO_UNIT) return null;
  const unit = primaryUnitOf(text)?.unit;
  if (unit !== undefined) return unit;
  const meant = meantUnit(text);
  throw new UsageFailure(`${text} is no SenML unit: write ${meant ?? `one such as Cel, hPa or %RH, or "${NO_UNIT}"`}`);
}

function inUnit(unit: string | null): string {
  return unit ?? 'no unit';
}
