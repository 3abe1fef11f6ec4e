import { MAX_CONSUMPTION_DAYS, type Consumption, type ConsumptionQuery } from '../../../contracts/api/consumption.ts';
import { periodEndMs, periodStartMs } from '../../../core/records/period.ts';
import { successResult } from '../../../core/result.ts';
import type { Actor } from '../../actor.ts';
import { fieldErrorOutcome, type Outcome } from '../../outcome.ts';
import type { DatabaseStore } from '../../stores.ts';
import { loadTimeZone } from '../../time-zone.ts';
import { displayFieldsOf } from '../metrics/metric-settings.ts';
import { findMeter, type MeterAddress } from './find-meter.ts';
import { loadConsumption, toConsumptionFields } from './load-consumption.ts';
import { localDateOf } from '../../../core/records/report-period.ts';
import { addDays } from '../../../core/time/add-days.ts';
import { DAY_MS, HOUR_MS } from '../../../core/time/units.ts';
import { ZonedCalendar } from '../../../core/time/zoned-calendar.ts';

/** Until the 1970s, some time zones had offsets that `ZonedCalendar` cannot follow. */
const EARLIEST_MS = Date.UTC(2000, 0);

/** The first day of a request without `from`: the last day itself, 30 days up to it, or 12 months. */
function usualFirstDate(per: ConsumptionQuery['per'], last: string): string {
  if (per === 'hour') return last;
  if (per === 'day') return addDays(last, -29);
  const first = new Date(`${last.slice(0, 8)}01`);
  first.setUTCMonth(first.getUTCMonth() - 11);
  return first.toISOString().slice(0, 10);
}

/** The start of each period that has begun, and the end of the last. */
function listBoundsMs({ per, from, to }: ConsumptionQuery, timeZone: string): Outcome<number[]> {
  const calendar = new ZonedCalendar(timeZone);
  const nowMs = Date.now();
  const toMs = to === undefined ? Infinity : periodEndMs(to, timeZone);
  const lastMs = Math.min(toMs - 1, nowMs);
  if (toMs <= EARLIEST_MS) return fieldErrorOutcome('to', 'must be in 2000 or later');
  const fromMs = periodStartMs(from ?? usualFirstDate(per, localDateOf(lastMs, timeZone)), timeZone);
  if (fromMs > nowMs) return fieldErrorOutcome('from', 'is in the future');
  if (fromMs >= toMs) return fieldErrorOutcome('to', 'must be later than from');
  const maxDays = MAX_CONSUMPTION_DAYS[per];
  if (lastMs - fromMs > maxDays * DAY_MS + HOUR_MS)
    return fieldErrorOutcome('from', `makes the range longer than ${maxDays} days, the limit per ${per}: split it`);
  const cutMs = toMs > nowMs + maxDays * DAY_MS ? Infinity : calendar.next(toMs - 1, 'hour');
  const endMs = Math.min(calendar.next(lastMs, per), cutMs);
  return successResult([...calendar.bucketStarts(calendar.next(fromMs - HOUR_MS, 'hour'), endMs, per), endMs]);
}

/** A counter's consumption by local hour, day or month. */
export async function getConsumption(
  { database }: DatabaseStore,
  actor: Actor,
  address: MeterAddress,
  query: ConsumptionQuery,
): Promise<Outcome<Consumption>> {
  const found = await findMeter(database, actor, address);
  if (!found.ok) return found;
  const { meter, all } = found.value;
  const timeZone = query.time_zone ?? (await loadTimeZone(database));
  const boundsMs = listBoundsMs(query, timeZone);
  if (!boundsMs.ok) return boundsMs;
  const [computed] = await loadConsumption(database, [meter], all, boundsMs.value);
  return successResult({
    device: meter.device,
    metric: meter.name,
    unit: meter.unit,
    ...displayFieldsOf(meter),
    per: query.per,
    time_zone: timeZone,
    ...toConsumptionFields(computed?.whole),
    items: (computed?.periods ?? []).map((period) => ({
      from: new Date(period.fromUs / 1000).toISOString(),
      to: new Date(period.toUs / 1000).toISOString(),
      ...toConsumptionFields(period),
    })),
  });
}
