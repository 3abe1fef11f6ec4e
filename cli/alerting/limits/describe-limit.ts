import type { Limit } from '../../../contracts/api/limits.ts';
import { formatDuration } from '../../options/duration.ts';

/** Such as `all devices` or `site north`. */
export function describeTarget({
  site,
  device,
}: Partial<Record<'site' | 'device', string | null | undefined>>): string {
  if (device) return `device ${device}`;
  return site ? `site ${site}` : 'all devices';
}

/** Such as `below 2 or above 8 Cel for 10m`. */
export function describeCondition({
  above,
  below,
  state,
  unit,
  exempt,
  offline,
  duration_s: durationS,
}: Limit): string {
  if (exempt) return 'never (exempt)';
  const delay = durationS === 0 ? '' : ` for ${formatDuration(durationS * 1000)}`;
  if (offline) return `silent for three intervals and at least ${formatDuration(durationS * 1000)}`;
  if (state !== null) return `${state}${delay}`;
  const sides: string[] = [];
  if (below !== null) sides.push(`below ${below}`);
  if (above !== null) sides.push(`above ${above}`);
  return `${sides.join(' or ')}${unit === null ? '' : ` ${unit}`}${delay}`;
}
