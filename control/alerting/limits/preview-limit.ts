import type { LimitPreview } from '../../../contracts/api/metric-alerting.ts';
import type { WatchedDevices } from '../../../contracts/api/rule-sets.ts';
import { isExemption, type LimitRule } from '../../../core/detection/rules/exceptions.ts';
import { successResult } from '../../../core/result.ts';
import { DAY_US } from '../../../core/time/units.ts';
import { readSeries } from '../../../platform/postgres/readings/read-series.ts';
import type { Actor } from '../../actor.ts';
import { deviceNotFound } from '../../fleet/devices/stored-device.ts';
import { loadSeriesAs } from '../../fleet/readings/series-views.ts';
import type { Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { listWatchedDevices, loadTargetsWithSeries } from '../rules/watched-devices.ts';
import { findNotified } from './find-notified.ts';

const WEEK_US = 7 * DAY_US;
/** Under the limit's own id, a backtest would also replay its present version, for all of its devices. */
const BACKTEST_RULE_ID = 'limit-preview';
const MAX_NAMED = 3;

function summariseWatched({ total, outside, unchecked, items }: WatchedDevices): LimitPreview['watched'] {
  const named = items.filter((item) => item.is_outside).slice(0, MAX_NAMED);
  return { total, outside, unchecked, outside_names: named.map(({ name, device }) => name ?? device) };
}

/** What an unsaved limit would mean for a device. Undefined if it compares no values. */
export async function previewLimit(
  { database }: DatabaseStore,
  actor: Actor,
  rule: LimitRule,
  device: string,
): Promise<Outcome<LimitPreview | undefined>> {
  const [target] = await loadTargetsWithSeries(database, actor.zones, device);
  if (target === undefined) return deviceNotFound(device);
  if (rule.kind === 'absence' || isExemption(rule)) return successResult(undefined);

  const { metrics } = rule.scope;
  const limited = target.series.filter(({ name }) => metrics.includes(name));
  const series = await loadSeriesAs(database, limited, 'kept');
  const [[first] = []] = await readSeries(database, series, { fromUs: Date.now() * 1000 - WEEK_US, limit: 1 });
  const isWide = rule.limit_for !== 'device';
  const watched = isWide ? (await listWatchedDevices(database, actor, [rule])).get(rule.id) : undefined;
  const { limit_for: _level, overrides: _overrides, mutes: _mutes, ...condition } = rule;
  return successResult({
    backtest_rule: { ...condition, id: BACKTEST_RULE_ID, scope: { metrics, devices: [device] } },
    first_reading_at: first === undefined ? null : new Date(first.timeUs / 1000).toISOString(),
    notified: await findNotified(database, actor, rule, target),
    ...(watched && { watched: summariseWatched(watched) }),
  });
}
