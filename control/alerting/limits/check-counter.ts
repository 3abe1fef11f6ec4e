import type { LimitRule } from '../../../core/detection/rules/exceptions.ts';
import type { ConsumptionRule, ThresholdRule } from '../../../core/detection/rules/rule.ts';
import { isNumericLimit } from '../../../core/health/limit-fit.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { HOUR_MS } from '../../../core/time/units.ts';
import { asThreshold, type LimitRequest } from '../../../core/detection/rules/plan-limits.ts';
import { isCounter } from '../../../core/telemetry/counter.ts';
import type { Actor } from '../../actor.ts';
import { loadConsumption } from '../../fleet/meters/load-consumption.ts';
import { listConfiguredSeries } from '../../fleet/metrics/metric-settings.ts';
import { loadWatchedDevices } from './fit-to-history.ts';
import { loadSeriesGroups } from './choose-unit.ts';
import type { Queryable } from './load-limits.ts';

export type CounterMisfit = 'limitsTotal' | 'isNoCounter';

/** Whether a limit compares a counter's total, or the consumption of a value that is no counter. */
export async function findCounterMisfit(
  database: Queryable,
  actor: Actor,
  request: LimitRequest,
): Promise<CounterMisfit | undefined> {
  if ((request.above ?? request.below) === undefined) return undefined;
  const groups = await loadSeriesGroups(database, actor, request);
  if (groups.length === 0) return undefined;
  if (typeof request.per === 'string') return groups.some(isCounter) ? undefined : 'isNoCounter';
  return groups.some(isCounter) ? 'limitsTotal' : undefined;
}

/** The names of the meters that are beyond a new limit already. Detection does not know what they used before it. */
export async function findMetersOverLimit(database: Queryable, rule: LimitRule & ConsumptionRule): Promise<string[]> {
  const threshold = asThreshold<ThresholdRule>(rule);
  if (!isNumericLimit(threshold)) return [];
  const devices = await loadWatchedDevices(database, threshold);
  const all = await listConfiguredSeries(
    database,
    devices.map(({ id }) => id),
  );
  const meters = all.filter(({ name, isNumber }) => isNumber && rule.scope.metrics.includes(name));
  const nowMs = Date.now();
  const startMs = Math.ceil((nowMs - rule.over_s * 1000) / HOUR_MS) * HOUR_MS;
  const used = await loadConsumption(database, meters, all, [startMs, startMs + rule.over_s * 1000]);
  return meters
    .filter(({ unit }, index) => displayIn(unit, rule.unit).scale(used[index]?.whole.amount ?? 0) > threshold.limit)
    .map(({ device }) => devices.find(({ id }) => id === device)?.name ?? device);
}
