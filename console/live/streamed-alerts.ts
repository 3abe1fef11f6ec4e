import type { AlertMessage } from '../../clients/js/src/index.ts';
import type { Alert } from '../../contracts/api/alerts.ts';
import type { Place } from '../../contracts/api/zones-and-rules.ts';
import { concernOf } from '../../core/alerts/concern.ts';
import { isNewerVersion } from '../../core/alerts/newer-version.ts';
import { selectPlacesToMention } from '../../core/places/choose-places.ts';
import { MAX_WARNED_PLACES, toWarnedPlace } from '../../contracts/api/warned-places.ts';
import { shakingSchema, warningHistorySchema } from '../../core/seismology/shaking-schema.ts';
import { pointToPosition } from '../components/arrivals.ts';
import { coversFrame, groupIdOf, withoutTakenOver } from './causes.ts';
import type { LatestAlertMessage } from './raise-time.ts';

const toIsoTime = (us: number): string => new Date(us / 1000).toISOString();

/**
 * Applies the stream's latest frames to a possibly stale list, and returns the active alerts.
 * @param nameOf looks up a device's display name
 * @param places previously loaded places, for recomputing which are warned
 */
export function applyAlertMessages(
  listed: readonly Alert[],
  frames: Iterable<LatestAlertMessage>,
  nameOf: (device: string) => string,
  places: readonly Place[] = [],
): readonly Alert[] {
  const alerts = new Map(listed.map((alert) => [alert.id, alert]));
  const groups = listed.filter(groupIdOf);
  for (const frame of frames) {
    const { alert_id: id, kind, version, severity, status, acknowledged_by: by } = frame;
    const known = alerts.get(id);
    if ((!known || groups.includes(known)) && groups.some((group) => coversFrame(group, frame))) continue;
    // `updated_at` has whole milliseconds.
    const next = { version, publishedMs: Math.floor(frame.decided_us / 1000) };
    if (known && !isNewerVersion(next, { version: known.version, publishedMs: Date.parse(known.updated_at) })) continue;
    if (kind === 'cleared' || kind === 'cancelled') {
      alerts.delete(id);
      continue;
    }
    const at = toIsoTime(frame.decided_us);
    const until = frame.acknowledged_until_us === undefined ? null : toIsoTime(frame.acknowledged_until_us);
    alerts.set(id, {
      ...(known ?? describeFrame(frame, nameOf)),
      version,
      severity,
      status,
      updated_at: at,
      acknowledged:
        by === undefined ? null : { ...(known?.acknowledged?.by === by && known.acknowledged), by, at, until },
      // The listed reading and vote count belong to an older version.
      strongest: null,
      agreement: null,
      ...describeEarthquake(frame, [...(known?.places ?? []), ...places]),
    });
  }
  return withoutTakenOver([...alerts.values()]);
}

/**
 * Ratio of P-wave to S-wave speed in a Poisson solid. A frame has only the S-wave speed; the console displays neither.
 */
const SPEED_RATIO = Math.sqrt(3);

/** Keeps magnitude, rings and countdowns current while the API is down. */
function describeEarthquake({ evidence }: AlertMessage, places: readonly Place[]): Partial<Alert> {
  const { origin } = evidence;
  const shaking = shakingSchema.safeParse(evidence.shaking).data;
  if (shaking === undefined) return {};
  const unique = [...new Map(places.map((place) => [place.id, place])).values()];
  const select = (isNamed: boolean) =>
    unique
      .filter(({ named = false }) => named === isNamed)
      .map(({ id, name, position }) => ({ id, name, position: pointToPosition(position) }));
  return {
    shaking,
    warning_history: warningHistorySchema.safeParse(evidence.warning_history).data,
    places: selectPlacesToMention(
      { origin, shaking },
      { named: select(true), towns: select(false) },
      MAX_WARNED_PLACES,
    ).map(toWarnedPlace),
    wave:
      origin === undefined
        ? null
        : {
            origin: { type: 'Point', coordinates: [origin.lon, origin.lat] },
            at: toIsoTime(origin.time_us),
            depth_m: origin.depth_m,
            error_m: origin.error_m,
            fast_m_s: shaking.s_wave_m_s * SPEED_RATIO,
            slow_m_s: shaking.s_wave_m_s,
          },
  };
}

/** A frame has no place names, zone names or wave speeds. */
function describeFrame(frame: LatestAlertMessage, nameOf: (device: string) => string) {
  const { subject, position } = frame;
  return {
    id: frame.alert_id,
    state: 'active',
    headline: frame.headline,
    concern: concernOf(frame.rule_kind, frame.evidence.readings),
    rule: { id: frame.rule, kind: frame.rule_kind, version: frame.evidence.rule_version },
    device: frame.rule_kind === 'quorum' ? null : { id: subject, name: nameOf(subject) },
    position: position && { type: 'Point', coordinates: [position.lon, position.lat] },
    began_at: toIsoTime(frame.at_us),
    raised_at: toIsoTime(frame.raisedUs ?? frame.decided_us),
    ...(frame.kind !== 'raised' && frame.raisedUs === undefined && { isRaiseTimeUnknown: true }),
    near: null,
    zones: [],
    ended_at: null,
    cause: null,
    follows: frame.follows,
    wave: null,
    // Only the public view repeats the id as its subject.
    ...(subject === frame.alert_id && { warned_only: true }),
  } satisfies Partial<Alert>;
}
