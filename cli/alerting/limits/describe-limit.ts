import type { Limit } from '../../../contracts/api/limits.ts';
import { DAYS } from '../../../core/detection/rules/active-hours.ts';
import { formatDuration } from '../../options/duration.ts';

/** A unit conversion gives thresholds such as 3.88888888888889, which are rounded for display. */
const THRESHOLD_DIGITS = 6;
const WINDOW_NAMES = { hour: 'hour', day: '24 hours' };

/** Such as `all devices` or `site north`. */
export function describeTarget({
  site,
  device,
}: Partial<Record<'site' | 'device', string | null | undefined>>): string {
  if (device) return `device ${device}`;
  return site ? `site ${site}` : 'all devices';
}

/** Such as `below 2 or above 8 Cel for 10m, only sat, sun 22:00-06:00 (Europe/Madrid)`. */
export function describeCondition(limit: Limit): string {
  const { schedule, exempt } = limit;
  if (schedule === undefined || exempt) return describeTrigger(limit);
  const windows = schedule.windows.map(({ days, from, to }) => {
    const isDaily = DAYS.every((day) => days.includes(day));
    return `${isDaily ? 'daily' : days.join(', ')} ${from}-${to}`;
  });
  return `${describeTrigger(limit)}, only ${windows.join(' and ')} (${schedule.time_zone})`;
}

function describeTrigger({ above, below, per, state, unit, exempt, offline, duration_s: durationS }: Limit): string {
  if (exempt) return 'never (exempt)';
  const delay = durationS === 0 ? '' : ` for ${formatDuration(durationS * 1000)}`;
  if (offline) return `no readings for three intervals and at least ${formatDuration(durationS * 1000)}`;
  if (state !== null) return `${state}${delay}`;
  const suffix = unit === null ? '' : ` ${unit}`;
  if (per !== undefined) return `more than ${above}${suffix} is used in any ${WINDOW_NAMES[per]}${delay}`;
  const sides: string[] = [];
  if (below !== null) sides.push(`below ${below}`);
  if (above !== null) sides.push(`above ${above}`);
  return `${sides.join(' or ')}${suffix}${delay}`;
}

function roundThreshold(value: number | undefined): number | undefined {
  return value === undefined ? undefined : Number(value.toPrecision(THRESHOLD_DIGITS));
}

/** Such as `; an alert ends at 7.5 Cel or less`. Empty unless the limit compares numbers. */
export function describeEnd({ recovers_above: above, recovers_below: below, unit }: Limit): string {
  const lowest = roundThreshold(above);
  const highest = roundThreshold(below);
  const suffix = unit === null ? '' : ` ${unit}`;
  if (highest === undefined) return lowest === undefined ? '' : `; an alert ends at ${lowest}${suffix} or more`;
  return `; an alert ends ${lowest === undefined ? `at ${highest}${suffix} or less` : `between ${lowest} and ${highest}${suffix}`}`;
}
