/** The stage that gives a value its time, and refuses one that is too old or too far ahead. */
import { metricKeyOf } from './device-state.ts';
import { dateKeptValue } from './sensor-clock.ts';
import {
  drop,
  type Candidate,
  type NamedValue,
  type NormalizeContext,
  type ReadValue,
  type Verdict,
} from './verdict.ts';

const MAX_AGE_S = 7 * 86_400;
const MAX_AHEAD_S = 30;

export function dateValue(named: NamedValue, read: ReadValue, context: NormalizeContext): Candidate | Verdict {
  const sourceTime = findKeptTime(named, read, context) ?? named.given.time;
  const time = roundTime(sourceTime ?? context.message.at);
  const untimely = checkTime(time, named.name, context);
  if (untimely === undefined) {
    const timeSource = sourceTime === undefined ? 'arrival' : 'source';
    return { named, value: read.value, unit: read.unit, time, timeSource };
  }
  const isFutureAlarm = named.given.isAlarm === true && untimely.code === 'in_future';
  return (isFutureAlarm ? noteFutureAlarm(named, read, context) : undefined) ?? untimely;
}

export function checkTime(time: number, metric: string, context: NormalizeContext): Verdict | undefined {
  const ageS = context.message.at - time;
  if (ageS > MAX_AGE_S)
    return drop(context, 'too_old', `${metric} is over 7 days old. Check the source's clock.`, metric);
  if (ageS >= -MAX_AHEAD_S) return undefined;
  return drop(context, 'in_future', `${metric} is over 30 s ahead. Check the clocks of source and gateway.`, metric);
}

export function roundTime(seconds: number): number {
  return Math.round(seconds * 1e6) / 1e6;
}

/** When a value was sent that a broker has kept, by the sensor's trusted clock. */
function findKeptTime({ given }: NamedValue, { value }: ReadValue, context: NormalizeContext): number | undefined {
  const { message, table, device, sensorTime } = context;
  const isKept = message.isBacklog === true && message.retained !== true;
  if (!isKept || sensorTime === undefined || device.clockOffsetS === undefined) return undefined;
  const after = Math.max(table.promptAt, device.metrics.get(metricKeyOf(given))?.history.latestTime ?? 0);
  const time = dateKeptValue(sensorTime, device.clockOffsetS, { after, arrival: message.at });
  // An alarm that is still on may never be sent again, so an on/off value must not be dropped for its age.
  return time !== undefined && message.at - time > MAX_AGE_S && typeof value === 'boolean' ? undefined : time;
}

function noteFutureAlarm({ given }: NamedValue, { value }: ReadValue, context: NormalizeContext): Verdict | undefined {
  const { device, table, message, futureAlarms } = context;
  if (message.retained === true && value !== true) return undefined;
  const metric = table.metrics.assign(device, given, { unit: null, kind: 'boolean' })?.name;
  if (metric === undefined) return undefined;
  futureAlarms.push({
    device: device.id,
    metric,
    value,
    unit: null,
    time: roundTime(message.at),
    timeSource: 'arrival',
  });
  return { metric };
}
