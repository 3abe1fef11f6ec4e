import { mutesAt, type MuteWindow } from '../../../core/detection/rules/active-hours.ts';

/** The field `muted_until` of a reply. Without a device, only mutes for all devices count. */
export function mutedUntilField(mutes: readonly MuteWindow[], device: string | undefined): { muted_until?: string } {
  const endsMs = mutesAt(mutes, device, Date.now()).map(({ until }) => Date.parse(until));
  return endsMs.length === 0 ? {} : { muted_until: new Date(Math.max(...endsMs)).toISOString() };
}
