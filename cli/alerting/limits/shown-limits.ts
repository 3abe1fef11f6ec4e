import type { Limit } from '../../../contracts/api/limits.ts';
import type { LimitTarget } from '../../../control/alerting/limits/load-limits.ts';
import { summariseDeviceScope } from '../../../control/fleet/devices/summarise-scope.ts';
import { loadDisplayUnits } from '../../../control/fleet/metrics/value-units.ts';
import type { DatabaseStore } from '../../../control/stores.ts';
import { displayIn } from '../../../core/telemetry/value-unit.ts';
import { roundReading } from '../../../core/text/shown-numbers.ts';
import { localOperator } from '../../operator.ts';

/** Converts each limit's sides to the unit in which its device, or most of its devices, show the value. */
export async function toShownLimits(
  stores: DatabaseStore,
  limits: readonly Limit[],
  asked: LimitTarget,
): Promise<Limit[]> {
  const deviceOf = (limit: Limit) => asked.device ?? limit.device;
  const siteOf = (limit: Limit) => asked.site ?? limit.site;
  const findUnit = await loadDisplayUnits(
    stores.database,
    limits.flatMap((limit) => deviceOf(limit) ?? []),
  );
  const shared = new Map<string, string | undefined>();
  for (const site of new Set(limits.filter((limit) => deviceOf(limit) === null).map(siteOf))) {
    const { metrics } = await summariseDeviceScope(stores, localOperator(), site === null ? {} : { zone: [site] });
    for (const { name, display_unit: unit } of metrics) shared.set(`${site} ${name}`, unit);
  }
  return limits.map((limit) => {
    const device = deviceOf(limit);
    const shown = device === null ? shared.get(`${siteOf(limit)} ${limit.metric}`) : findUnit(device, limit.metric);
    const { unit, convert } = displayIn(limit.unit, shown);
    if (convert(1) === 1) return limit;
    const show = (side: number | null) => (side === null ? null : roundReading(convert(side), unit));
    const ends = {
      recovers_below: show(limit.recovers_below ?? null) ?? undefined,
      recovers_above: show(limit.recovers_above ?? null) ?? undefined,
    };
    return { ...limit, unit, above: show(limit.above), below: show(limit.below), ...ends };
  });
}
