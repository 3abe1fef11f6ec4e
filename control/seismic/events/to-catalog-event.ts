import { z } from 'zod';
import type { Evidence } from '../../../core/alerts/alert.ts';
import { distanceM } from '../../../core/geo/position.ts';
import type { Place } from '../../../core/places/place.ts';
import type {
  CatalogArrival,
  CatalogEvent,
  CatalogOrigin,
  CatalogPick,
} from '../../../core/seismic-formats/catalog-event.ts';
import { overlaps, type SeismicChannel } from '../../../core/seismic-formats/channel.ts';
import { travelTimeS } from '../../../core/seismology/arrival.ts';
import { precedesOrigin } from '../../alerting/alerts/quorum-summary.ts';
import type { StoredAlert } from '../../alerting/alerts/stored-alert.ts';
import { toApiNearbyPlace } from '../../alerting/places/alert-places.ts';

/** The depth trades off against the distance, so it counts as estimated only where the epicentre is known this well. */
const RESOLVED_DEPTH_ERROR_M = 10_000;

const ruleSchema = z.object({
  wave: z.object({ fast_m_s: z.number(), slow_m_s: z.number(), depths_m: z.array(z.number()).default([]) }),
});
type Wave = z.output<typeof ruleSchema>['wave'];
type Vote = Evidence['readings'][number];

/**
 * @param alert already redacted if it is outside the reader's zones
 * @param channels those that the reader may see: a vote without one gets no pick
 * @param named the named places that the reader may see
 */
export function toCatalogEvent(
  alert: StoredAlert,
  channels: readonly SeismicChannel[],
  named: readonly Place[],
): CatalogEvent {
  const { id, version, status, evidence, lat, lon } = alert;
  const wave = ruleSchema.safeParse(alert.rule).data?.wave;
  const origin = originOf(evidence, wave);
  const position = origin ?? (lat === null || lon === null ? undefined : { lat, lon });
  const picks = evidence.readings.flatMap((vote): CatalogPick[] => {
    const found = findChannel(vote, channels);
    if (found === undefined) return [];
    const { network, station, location, channel } = found;
    const arrival = origin && {
      ...identifyPhase(origin, wave, found, vote),
      isEarly: precedesOrigin(evidence, vote.time_us),
    };
    return [{ network, station, location, channel, timeUs: vote.time_us, arrival }];
  });
  return {
    id,
    version,
    status,
    origin,
    picks,
    isCancelled: alert.state === 'cancelled',
    timeUs: origin?.timeUs ?? Number(alert.began_us),
    updatedUs: Math.round(alert.updated_ms * 1000),
    place: position && toApiNearbyPlace(evidence, position, named)?.name,
    magnitude: evidence.shaking?.magnitude,
    stationCount: evidence.measure,
  };
}

function originOf({ origin }: Evidence, wave: Wave | undefined): CatalogOrigin | undefined {
  if (origin === undefined) return undefined;
  const { lat, lon, time_us: timeUs, depth_m: depthM, error_m: errorM } = origin;
  const isFixed = wave !== undefined && wave.depths_m.length <= 1;
  const depthKind = isFixed ? 'fixed' : errorM <= RESOLVED_DEPTH_ERROR_M ? 'estimated' : 'unresolved';
  return { lat, lon, timeUs, depthM, depthKind, errorM };
}

/** The vote of a geophone names the acceleration that is derived from it, so it falls back to the vertical channel. */
function findChannel({ device, metric, time_us: timeUs }: Vote, channels: readonly SeismicChannel[]) {
  const open = channels.filter((each) => each.device === device && overlaps(each, timeUs / 1000, timeUs / 1000));
  return open.find((each) => each.metric === metric) ?? open.find((each) => each.metric === 'vel_z') ?? open[0];
}

/** A trigger does not know its phase: a distant station often misses the P wave. */
function identifyPhase(
  origin: CatalogOrigin,
  wave: Wave | undefined,
  { position, isMobile }: SeismicChannel,
  vote: Vote,
): Omit<CatalogArrival, 'isEarly'> {
  if (position === null || isMobile) return { phase: 'P' };
  const awayM = distanceM(origin, position);
  if (wave === undefined) return { phase: 'P', distanceM: awayM };
  const residualAt = (speed: number): number =>
    (vote.time_us - origin.timeUs) / 1e6 - travelTimeS(awayM, origin.depthM, speed);
  const [p, s] = [residualAt(wave.fast_m_s), residualAt(wave.slow_m_s)];
  return Math.abs(p) <= Math.abs(s)
    ? { phase: 'P', distanceM: awayM, residualS: p }
    : { phase: 'S', distanceM: awayM, residualS: s };
}
