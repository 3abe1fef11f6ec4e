import { findImpliedUnit } from '../../../core/detection/rules/rule-warnings.ts';
import { isNumericLimit } from '../../../core/health/limit-fit.ts';
import { storedUnitOf } from '../../../core/telemetry/unit-conversion.ts';
import { loadRulesSelecting, type Queryable } from '../../alerting/limits/load-limits.ts';
import { rulesReading, rulesWatching } from '../../alerting/limits/watching-rules.ts';
import { loadTargetsWithSeries } from '../../alerting/rules/watched-devices.ts';

/** A limit that was saved before its metric's first reading may have no unit. @param stated by metric */
export async function warnOfUnitlessLimits(
  database: Queryable,
  device: string,
  stated: ReadonlyMap<string, string>,
): Promise<string[]> {
  const [target] = await loadTargetsWithSeries(database, null, device);
  if (target === undefined) return [];
  const limits = rulesWatching(await loadRulesSelecting(database, target), target).filter(isNumericLimit);
  return [...stated].flatMap(([metric, unit]) =>
    rulesReading(limits, metric).flatMap((limit) => {
      const implied = findImpliedUnit(limit, metric, [{ unit: storedUnitOf(unit)?.unit ?? null, stated: [unit] }]);
      if (implied === undefined) return [];
      return `the limit ${limit.id} has no unit, so its numbers count as ${implied.stored}, but ${metric} is sent in ${unit}: set the limit again with its unit`;
    }),
  );
}
