import type { MapDevice } from '../../../contracts/api/devices.ts';
import type { HealthFinding } from '../../../contracts/api/health.ts';
import { nowMs } from '../../api/clock.ts';
import { spanOf } from '../../format/times.ts';
import type { Texts } from '../../i18n/texts.ts';

/** What is wrong with those that are silent, for their labels on the map: by device. */
export function notesOf(
  devices: readonly MapDevice[],
  findings: readonly HealthFinding[],
  t: Texts,
): ReadonlyMap<string, string> {
  const notes = new Map<string, string>();
  for (const { id, state, heard_at: heardAt } of devices) {
    if (state !== 'silent') continue;
    const silentS = heardAt === null ? undefined : (nowMs() - Date.parse(heardAt)) / 1000;
    notes.set(id, silentS === undefined ? t.devices.never : t.now.silentFor(t.span(spanOf(silentS))));
  }
  for (const { details } of findings) {
    if (details?.kind !== 'clocks-off') continue;
    for (const { id, behind_ms: ms } of details.devices) {
      notes.set(id, t.now.clockIs(t.off(t.span(spanOf(Math.abs(ms) / 1000)), ms > 0)));
    }
  }
  return notes;
}
