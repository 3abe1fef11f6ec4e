import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import { nowMs } from '../../api/clock.ts';
import { roundDuration } from '../../format/times.ts';
import type { Texts } from '../../i18n/texts.ts';

/** Map label notes by device id: how long a device has been offline, or how far its clock is off. */
export function deviceProblemNotes(
  devices: readonly MapDevice[],
  findings: readonly HealthFinding[],
  t: Texts,
): ReadonlyMap<string, string> {
  const notes = new Map<string, string>();
  for (const { id, state, heard_at: lastSeenAt } of devices) {
    if (state !== 'silent') continue;
    const offlineS = lastSeenAt === null ? undefined : (nowMs() - Date.parse(lastSeenAt)) / 1000;
    notes.set(id, offlineS === undefined ? t.devices.never : t.now.offlineFor(t.span(roundDuration(offlineS))));
  }
  for (const { details } of findings) {
    if (details?.kind !== 'clocks-off') continue;
    for (const { id, behind_ms: ms } of details.devices) {
      notes.set(id, t.now.clockIs(t.clockOffset(t.span(roundDuration(Math.abs(ms) / 1000)), ms > 0)));
    }
  }
  return notes;
}
