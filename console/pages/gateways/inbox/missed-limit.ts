import type { Limit } from '../../../../contracts/api/limits.ts';
import { storedUnitOf } from '../../../../core/telemetry/unit-conversion.ts';
import type { SentValue } from './sent-values.ts';

/** The gateway gives these names so that limits on the measured quantity do not apply. */
const SET_APART = /^(?:device_temperature$|target_)/;

type NamedUnit = Pick<Limit, 'metric' | 'unit'>;

/** A limit has no unit if it was set before any device sent its metric. */
function quantityOf({ metric, unit }: NamedUnit): string | undefined {
  if (unit !== null) return storedUnitOf(unit)?.unit;
  return metric === 'temperature' ? 'Cel' : undefined;
}

/** The metric of a limit that the sensor would miss, although it may have sent that quantity as `sent`. */
export function findMissedLimit(
  sent: SentValue,
  values: readonly SentValue[],
  limits: readonly (NamedUnit & Pick<Limit, 'exempt'>)[],
): string | undefined {
  const quantity = quantityOf(sent);
  if (quantity === undefined || SET_APART.test(sent.metric)) return undefined;
  if (limits.some(({ metric }) => metric === sent.metric)) return undefined;
  const missed = limits.filter((limit) => !limit.exempt && !values.some(({ metric }) => metric === limit.metric));
  return missed.find((limit) => quantityOf(limit) === quantity)?.metric ?? undefined;
}
