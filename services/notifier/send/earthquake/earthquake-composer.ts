import { matchAlertToZones } from '../../../../core/alerts/warned-area.ts';
import { earthquakeOfTracked, selectRecipientZones } from '../../../../core/notifications/earthquake/alert-warning.ts';
import { overlapsZones } from '../../../../core/notifications/route-match.ts';
import { recipientLocationZones } from '../../../../core/notifications/routing.ts';
import { purposeOf } from '../../../../core/place-warning/earthquake.ts';
import { localiseTownName } from '../../../../core/places/town-names.ts';
import { isForResidents } from '../../../../core/residents/audience.ts';
import type { NotifierRegistryCache } from '../../directory/registry-cache.ts';
import type { AlertMapCache } from '../../map/alert-map-cache.ts';
import { intensityClassesWithRings, toMapRenderRequest } from '../../map/map-request.ts';
import { describeMap } from '../../messages/earthquake/describe-shaking.ts';
import type { AppEarthquake, AppMessage, EarthquakeDetails } from '../../messages/earthquake/details.ts';
import { buildEarthquakeContent } from '../../messages/earthquake/earthquake-content.ts';
import { buildQuorumContent, type QuorumContext } from '../../messages/earthquake/quorum-content.ts';
import type { RenderedMap } from '../../messages/message.ts';
import type { AlertContentContext, NotificationDetails } from '../../messages/notification-details.ts';
import type { RecipientAlert } from '../../messages/recipient-alert.ts';
import type { AlertComposer, ComposedAlert, ComposeRequest, ComposeSources } from '../alert-composer.ts';
import { findAlertEnd } from '../notification-facts.ts';
import { buildEarthquakeDetails, selectNamedZones } from './earthquake-details.ts';
import {
  findTriggeredStations,
  publicViewOf,
  toPublicSubscriberAlert,
  toQuorumAlert,
  toRedactedAlert,
} from './quorum-view.ts';

export interface EarthquakeResources {
  readonly registry: NotifierRegistryCache;
  readonly maps: AlertMapCache;
}

type Attachments = Pick<AppMessage, 'drawMap' | 'earthquake'>;

/** Composes a quorum that is not known to be an earthquake: another kind of event, or one that is yet to be located. */
export const quorumComposer: AlertComposer = {
  mayWaitForReadings: false,
  firstLateAfterMs: 15_000,
  zonesToLoad: (request) => appZonesOf(request) ?? ownZonesOf(request),
  variantOf: (request) => [
    request.subscriber,
    request.item.hasOtherEarthquake,
    request.route?.urgency_by_shaking === true,
    ownZonesOf(request),
    isForApps(request) && appZonesOf(request),
  ],
  compose(request, sources, context) {
    const facts = findFacts(request, sources);
    const content = buildQuorumContent(viewOf(request, sources), facts, toQuorumContext(request, context));
    const attachments: Attachments = {
      earthquake: request.snapshot.evidence.warning_history && toAppEarthquake(request, sources),
    };
    return { content, attachments };
  },
};

export const createEarthquakeComposer = (resources: EarthquakeResources): AlertComposer => ({
  ...quorumComposer,
  compose: (request, sources, context) => composeEarthquake(resources, request, sources, context),
});

function composeEarthquake(
  { registry: { settings, listings }, maps }: EarthquakeResources,
  request: ComposeRequest,
  sources: ComposeSources,
  context: AlertContentContext,
): ComposedAlert {
  const { alert, snapshot, route, item } = request;
  const view = viewOf(request, sources);
  const official = listings.get(alert.id);
  const earthquake = { ...findDetails(request, sources, context, view.wave?.slow_m_s), official };
  const forApps = toAppEarthquake(request, sources);
  const path = `/public/earthquakes/${alert.id}`;
  const isOnPublicPage = isForResidents(settings.mode, { rule: alert.rule, status: snapshot.status });
  const content = buildEarthquakeContent(view, findFacts(request, sources), {
    ...toQuorumContext(request, context),
    earthquake,
    hasOtherEarthquake: item.hasOtherEarthquake,
    loudness: route?.urgency_by_shaking === true ? earthquake.warning.loudness : undefined,
    publicPage: isOnPublicPage ? { path, url: `${context.publicUrl}${path}` } : undefined,
    townInstructions: settings.instructions,
  });
  const attachments: Attachments = {
    // Only a live warning has an expiry, and a map.
    drawMap: content.expiry && (() => drawMap(maps, request, sources, context)),
    earthquake: forApps && { ...forApps, official },
  };
  return { content, attachments };
}

/** Subscribers, and recipients whose zones only the shaking reaches, get no more than the public view. */
const isPublic = ({ subscriber, snapshot, rights }: ComposeRequest): boolean =>
  subscriber !== undefined || (snapshot.evidence.shaking !== undefined && !overlapsZones(rights, snapshot.zones));

function viewOf(request: ComposeRequest, sources: ComposeSources): RecipientAlert {
  const { alert, snapshot, subscriber, rights } = request;
  if (subscriber !== undefined) return toPublicSubscriberAlert(alert, snapshot, sources);
  return isPublic(request)
    ? toRedactedAlert(alert, snapshot, sources)
    : toQuorumAlert(alert, snapshot, sources, rights);
}

const evidenceOf = (request: ComposeRequest) =>
  isPublic(request) ? publicViewOf(request.alert, request.snapshot).evidence : request.snapshot.evidence;

const purposeOfRequest = ({ alert, snapshot }: ComposeRequest) =>
  purposeOf({ rule: alert.rule, status: snapshot.status });

function toQuorumContext(request: ComposeRequest, context: AlertContentContext): QuorumContext {
  return { ...context, purpose: purposeOfRequest(request), home: request.subscriber?.home };
}

function findFacts(request: ComposeRequest, sources: ComposeSources): NotificationDetails {
  const found = findAlertEnd(request.alert, request.snapshot, sources);
  // A drill that is ended early was no false alarm.
  const end = found && purposeOfRequest(request) === 'drill' ? { ...found, reason: 'recovered' as const } : found;
  if (isPublic(request)) return { end: end && { ...end, change: 'changed' }, instruction: undefined };
  return { end, instruction: sources.parsedRule?.cap?.instruction };
}

function findDetails(
  request: ComposeRequest,
  { shapes, named }: ComposeSources,
  { reason, nowMs, language }: AlertContentContext,
  sWaveMS: number | undefined,
): EarthquakeDetails {
  const { alert, snapshot, subscriber } = request;
  const earthquake = earthquakeOfTracked(alert, { ...snapshot, evidence: evidenceOf(request) }, sWaveMS);
  const zones = ownZonesOf(request).flatMap((id) => shapes.get(id) ?? []);
  const hasMoreZones = !subscriber && selectRecipientZones(snapshot, locationOf(request)).length > zones.length;
  const location = { home: subscriber?.home, named, zones, hasMoreZones };
  const details = buildEarthquakeDetails(earthquake, location, reason, nowMs);
  const places = details.places.map((place) => ({
    ...place,
    name: place.name && localiseTownName(place.name, language),
  }));
  return { ...details, places, isForResidents: subscriber !== undefined };
}

async function drawMap(
  maps: AlertMapCache,
  request: ComposeRequest,
  sources: ComposeSources,
  { language }: AlertContentContext,
): Promise<RenderedMap | undefined> {
  const { alert, snapshot, subscriber, rights } = request;
  const stations = isPublic(request) ? [] : findTriggeredStations(snapshot, sources, rights);
  const map = toMapRenderRequest(evidenceOf(request), stations, sources.named);
  const png = map && (await maps.find(JSON.stringify([alert.id, subscriber !== undefined, rights]), map));
  return png && { png, ...describeMap(intensityClassesWithRings(map.footprints), map.isEpicentre, language) };
}

const locationOf = ({ rights, route, item }: ComposeRequest) =>
  recipientLocationZones(rights, route?.zones ?? item.reach);

/** The zones that a message names as the recipient's own. */
const ownZonesOf = (request: ComposeRequest): readonly string[] =>
  request.subscriber ? [] : selectNamedZones(request.snapshot, locationOf(request));

const isForApps = ({ channel }: ComposeRequest): boolean => channel.configuration.kind === 'fcm';

/** For an FCM channel whose route is limited to zones: those that may be shaken. */
function appZonesOf(request: ComposeRequest): readonly string[] | undefined {
  const { zones, evidence } = request.snapshot;
  const { shaking } = evidence;
  const mayBeShaken = (zone: string): boolean =>
    shaking?.warned_zones === undefined || matchAlertToZones([zone], { zones, shaking }) !== undefined;
  return isForApps(request) ? locationOf(request)?.filter(mayBeShaken) : undefined;
}

function toAppEarthquake(request: ComposeRequest, { shapes }: ComposeSources): AppEarthquake | undefined {
  if (!isForApps(request)) return undefined;
  const { alert, snapshot } = request;
  const outlines = appZonesOf(request)?.map((id) => shapes.get(id)?.outline);
  // If a shape is unavailable, warning too widely is safer than leaving a zone out.
  const zones = outlines?.every((zone) => zone !== undefined) ? outlines : null;
  return { view: publicViewOf(alert, snapshot), zones, isUnwatched: alert.end === 'unwatched' };
}
