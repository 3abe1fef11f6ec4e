import type { AlertMessage } from '../../clients/js/src/index.ts';
import type { Alert } from '../../contracts/api/alerts.ts';

const toMoment = (us: number): string => new Date(us / 1000).toISOString();

/**
 * The active alerts after applying the stream's latest frames to a list that may be out of date.
 *
 * @param nameOf a device's name, as far as the console knows it
 */
export function applyFrames(
  listed: readonly Alert[],
  frames: Iterable<AlertMessage>,
  nameOf: (device: string) => string,
): readonly Alert[] {
  const alerts = new Map(listed.map((alert) => [alert.id, alert]));
  for (const frame of frames) {
    const { alert_id: id, kind, version, severity, status, acknowledged_by: by } = frame;
    const known = alerts.get(id);
    if (known !== undefined && known.version >= version) continue;
    if (kind === 'cleared' || kind === 'cancelled') {
      alerts.delete(id);
      continue;
    }
    const at = toMoment(frame.decided_us);
    const until = frame.acknowledged_until_us === undefined ? null : toMoment(frame.acknowledged_until_us);
    alerts.set(id, {
      ...(known ?? describeFrame(frame, nameOf)),
      ...{ version, severity, status, updated_at: at },
      acknowledged: by === undefined ? null : { by, at, until },
      // The listed reading and vote count belong to an older version.
      strongest: null,
      agreement: null,
    });
  }
  return [...alerts.values()];
}

/** A frame has no place names, zone names or wave speeds. */
function describeFrame(frame: AlertMessage, nameOf: (device: string) => string) {
  const { subject, position } = frame;
  return {
    id: frame.alert_id,
    state: 'active',
    headline: frame.headline,
    rule: { id: frame.rule, kind: frame.rule_kind, version: frame.evidence.rule_version },
    device: frame.rule_kind === 'quorum' ? null : { id: subject, name: nameOf(subject) },
    position: position && { type: 'Point', coordinates: [position.lon, position.lat] },
    began_at: toMoment(frame.at_us),
    raised_at: toMoment(frame.decided_us),
    ...{ near: null, zones: [], ended_at: null, cause: null, wave: null },
  } satisfies Partial<Alert>;
}
