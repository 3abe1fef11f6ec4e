import { outlineExcursion } from '../../../control/alerting/excursions/excursion.ts';
import { emailSealContext as placeOfAccountEmail } from '../../../control/identity/accounts/stored-account.ts';
import { decryptPushSubscription } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { createAcknowledgeToken } from '../../../control/notifications/routes/acknowledge-by-link.ts';
import { createOptOutToken } from '../../../control/notifications/routes/email-opt-out.ts';
import {
  subscriberSealContext as placeOfSubscriberEmail,
  createSubscriberToken,
} from '../../../control/notifications/subscribers/subscriptions.ts';
import { intersectZones, type ZoneScope } from '../../../control/zone-scope.ts';
import { isEarthquake } from '../../../core/alerts/is-earthquake.ts';
import { matchAlertToZones } from '../../../core/alerts/warned-area.ts';
import type { Position } from '../../../core/geo/position.ts';
import { earthquakeOfTracked } from '../../../core/notifications/earthquake/alert-warning.ts';
import { overlapsZones } from '../../../core/notifications/route-match.ts';
import { accountIdOfRecipient, recipientLocationZones } from '../../../core/notifications/routing.ts';
import {
  alertVersionOrLatest,
  type ExcursionStart,
  type TrackedAlert,
} from '../../../core/notifications/tracked-alert.ts';
import { filterPlacesByZones } from '../../../core/places/place.ts';
import { isForResidents, isPublicDrill } from '../../../core/residents/audience.ts';
import { localiseTownName } from '../../../core/places/town-names.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import type { NotifierRegistryCache, ZoneShape } from '../directory/registry-cache.ts';
import type { AlertMapCache } from '../map/alert-map-cache.ts';
import { intensityClassesWithRings, toMapRenderRequest } from '../map/map-request.ts';
import { channelTraitsOf } from '../channels/channel-type.ts';
import { buildAlertContent, type AlertMessageContent } from '../messages/alert-content.ts';
import type { NotificationDetails } from '../messages/notification-details.ts';
import type { LanguageAndTimeZone } from '../messages/format.ts';
import type { AppEarthquake, OutgoingMessage } from '../messages/message.ts';
import type { SendAttempt, SendJobDelivery, SendJobAlertItem, SendJob } from '../send-job.ts';
import { wasRaiseSuppressed, withKnownStart } from './alert-start.ts';
import { selectNamedZones, buildEarthquakeDetails } from './earthquake-details.ts';
import type { ExcursionLookup } from './excursion-lookup.ts';
import { findNotificationFacts, mayHaveStartedEarlier } from './notification-facts.ts';
import { localeOf } from './recipient-locale.ts';
import {
  deviceIdsOfAlert,
  findTriggeredStations,
  publicViewOf,
  toExcursionSource,
  toPublicSubscriberAlert,
  toRedactedAlert,
  toZoneRestrictedAlert,
  type AlertViewContext,
} from './recipient-view.ts';

export interface MessageComposerContext {
  readonly directory: RoutingDirectory;
  readonly registry: NotifierRegistryCache;
  readonly maps: AlertMapCache;
  readonly excursions: Pick<ExcursionLookup, 'find'>;
  readonly keyRing: KeyRing;
  readonly publicUrl: string;
}

interface RecipientZones {
  /** Zones whose alerts the recipient may see in full; null for all. */
  readonly rights: ZoneScope;
  /** Zones that an earthquake message names as the recipient's own. */
  readonly ownZones: readonly string[];
  /** For an FCM channel whose route is limited to zones: those that may be shaken. */
  readonly appZones?: readonly string[] | undefined;
}

interface Recipient extends LanguageAndTimeZone, RecipientZones {
  readonly isMachine: boolean;
  readonly isSubscriber: boolean;
  readonly isUrgencyByShaking: boolean;
  /** A subscriber's own location. */
  readonly home: Position | undefined;
}

interface Rendered {
  readonly content: AlertMessageContent;
  readonly drawMap: OutgoingMessage['drawMap'];
}

/** Beyond this delay, a message states that it is late. */
const LATE_AFTER_MS = { firstEarthquakeWarning: 15_000, other: 60_000 };

type Registry = Pick<AlertViewContext, 'devices' | 'zoneNames'> & {
  readonly shapes: ReadonlyMap<string, ZoneShape>;
  readonly excursions: ReadonlyMap<string, AlertViewContext['excursion']>;
  readonly offlineGateways: ReadonlyMap<string, number>;
};

/** Turns the messages of one job into what their recipients may see. Recipients who see the same share one rendering. */
export class MessageComposer {
  readonly #context: MessageComposerContext;
  readonly #alerts: SendJob['alerts'];
  readonly #registry: Registry;
  readonly #nowMs = Date.now();
  readonly #rendered = new Map<string, Rendered>();
  readonly #starts = new Map<string, ExcursionStart>();

  private constructor(context: MessageComposerContext, alerts: SendJob['alerts'], registry: Registry) {
    this.#context = context;
    this.#alerts = alerts;
    this.#registry = registry;
  }

  static async open(context: MessageComposerContext, { alerts, messages }: SendJob): Promise<MessageComposer> {
    const all = Object.values(alerts);
    const ownZones = messages.flatMap((message) =>
      'items' in message
        ? message.items.flatMap((item) => {
            const zones = zonesOf(context.directory, alerts, message, item);
            return zones.appZones ?? zones.ownZones;
          })
        : [],
    );
    const hasSilentSensor = all.some(
      ({ ruleKind, subject }) => ruleKind === 'absence' && context.directory.deviceGateways.has(subject),
    );
    const [devices, zoneNames, shapes, offlineGateways] = await Promise.all([
      context.registry.readDevices(all.flatMap(deviceIdsOfAlert)),
      context.registry.readZoneNames(all.flatMap(({ latest }) => latest.zones.concat(latest.evidence.zone ?? []))),
      context.registry.readZoneShapes(ownZones),
      hasSilentSensor ? context.registry.readOfflineGateways() : new Map<string, number>(),
      context.registry.refresh(),
    ]);
    // An earthquake warning that shares the job must not wait for readings.
    const measured = all.some(({ ruleKind }) => ruleKind === 'quorum') ? [] : all;
    const hasFirstMessage = messages.some(
      (message) => 'items' in message && message.items.some(({ reason }) => reason === 'raised' || reason === 'missed'),
    );
    const excursions = await Promise.all(
      measured.map(async (alert) => {
        const { definition, rule } = context.registry.rules.get(alert.rule) ?? {};
        const excursion = await context.excursions.find({
          ...toExcursionSource(alert, definition),
          id: alert.id,
          isRuleChanged: rule?.version !== alert.raiseEvidence?.rule_version,
          wasSuppressed: wasRaiseSuppressed(alert, rule, devices.get(alert.subject)),
          mayWaitForSlot: !hasFirstMessage,
        });
        return [alert.id, withKnownStart(alert, excursion)] as const;
      }),
    );
    return new MessageComposer(context, alerts, {
      devices,
      zoneNames,
      shapes,
      offlineGateways,
      excursions: new Map(excursions),
    });
  }

  compose(message: SendJobDelivery, channel: StoredChannel): OutgoingMessage {
    const { directory, registry, keyRing, publicUrl } = this.#context;
    const { id, purpose, dueMs, recipient, addresses } = message;
    const account = directory.accounts.get(accountIdOfRecipient(recipient) ?? '');
    const isSubscriber = recipient.startsWith('subscriber:');
    const subscriber = isSubscriber ? directory.findSubscriber(recipient.slice('subscriber:'.length)) : undefined;
    const route = directory.routes.get(message.route ?? '');
    const choices = { account, subscriber, route: route?.route, installation: registry.settings };
    const { language, timeZone } = localeOf(choices, directory.routes);
    const { isMachine } = channelTraitsOf(channel.configuration);
    const rendered = message.items.map((item) => {
      const zones = zonesOf(directory, this.#alerts, message, item, channel);
      return this.#render(item, message, {
        ...zones,
        isSubscriber,
        isMachine,
        isUrgencyByShaking: route?.route.urgency_by_shaking === true,
        language,
        timeZone,
        home: subscriber?.position,
      });
    });
    const email = subscriber
      ? keyRing.open(subscriber.email_sealed, placeOfSubscriberEmail(subscriber.id))
      : account?.email_sealed
        ? keyRing.open(account.email_sealed, placeOfAccountEmail(account.id))
        : null;
    const unsubscribeToken = subscriber
      ? createSubscriberToken(keyRing, subscriber.id)
      : account && route && createOptOutToken(keyRing, route.id, account.id, email);
    const alertId = message.items[0]?.alert;
    // A personal link is a credential, and a zone admin may control the server of an unreviewed channel.
    const acknowledgeUrl =
      route?.route.acknowledge_by_link === true &&
      !channel.needs_review &&
      account !== undefined &&
      alertId !== undefined
        ? `${publicUrl}/alerts/${alertId}#acknowledge=${createAcknowledgeToken(keyRing, alertId, route.id, account.id, email)}`
        : undefined;
    return {
      id,
      // A resent escalation or reminder reports the end instead, if the alert has ended.
      purpose: purpose !== 'summary' && rendered[0]?.content.alert.state !== 'active' ? 'alert' : purpose,
      dueMs,
      language,
      timeZone,
      addresses,
      routeName: route?.route.name ?? null,
      email,
      pushTargets:
        channel.configuration.kind === 'push'
          ? (account?.push ?? []).map((row) => decryptPushSubscription(row, keyRing))
          : [],
      contents: rendered.map(({ content }) => content),
      earthquake: channel.configuration.kind === 'fcm' ? this.#appEarthquakeOf(message, channel) : undefined,
      unsubscribeUrl: unsubscribeToken && `${publicUrl}/leave/${unsubscribeToken}`,
      acknowledgeUrl,
      drawMap: purpose === 'summary' ? undefined : rendered[0]?.drawMap,
    };
  }

  /** The starts that a composed message has given. */
  startsOf({ items }: SendJobDelivery): SendAttempt['starts'] {
    const entries = items.flatMap(({ alert }) => {
      const start = this.#starts.get(alert);
      return start === undefined ? [] : [[alert, start] as const];
    });
    return entries.length === 0 ? undefined : Object.fromEntries(entries);
  }

  #appEarthquakeOf(message: SendJobDelivery, channel: StoredChannel): AppEarthquake | undefined {
    const [item] = message.items;
    const alert = this.#alerts[item?.alert ?? ''];
    if (item === undefined || alert === undefined) return undefined;
    const view = publicViewOf(alert, alertVersionOrLatest(alert, item.version));
    const { rule } = this.#context.registry.rules.get(alert.rule) ?? {};
    if (view.evidence.warning_history === undefined && !isEarthquake(view, rule)) return undefined;
    const { appZones } = zonesOf(this.#context.directory, this.#alerts, message, item, channel);
    const zones = appZones?.map((id) => this.#registry.shapes.get(id)?.outline);
    const isUnwatched = alert.end === 'unwatched';
    // If a shape is unavailable, warning too widely is safer than leaving a zone out.
    return { view, zones: zones?.every((zone) => zone !== undefined) ? zones : null, isUnwatched };
  }

  #offlineGatewayOf({ ruleKind, subject, end }: TrackedAlert): NotificationDetails['offlineGateway'] {
    const id = ruleKind === 'absence' && end === null ? this.#context.directory.deviceGateways.get(subject) : undefined;
    const lastSeenMs = this.#registry.offlineGateways.get(id ?? '');
    return id === undefined || lastSeenMs === undefined ? undefined : { id, lastSeenMs };
  }

  #render(item: SendJobAlertItem, message: SendJobDelivery, viewer: Recipient): Rendered {
    const { kind, reason, version, hasOtherEarthquake } = item;
    const alert = this.#alerts[item.alert];
    if (alert === undefined) throw new Error(`the job lacks the alert ${item.alert}`);
    const snapshot = alertVersionOrLatest(alert, version);
    const nowMs = this.#nowMs;
    const limitMs =
      LATE_AFTER_MS[alert.ruleKind === 'quorum' && reason === 'raised' ? 'firstEarthquakeWarning' : 'other'];
    const lateByMs = latenessMs(message, snapshot.decidedMs, nowMs, limitMs);
    const key = JSON.stringify([item.alert, version, kind, reason, lateByMs, hasOtherEarthquake, viewer]);
    const known = this.#rendered.get(key);
    if (known !== undefined) return known;
    const { directory, registry, maps, publicUrl } = this.#context;
    const { rights, ownZones, isSubscriber, language, timeZone, home } = viewer;
    const { definition: rule, rule: parsedRule } = registry.rules.get(alert.rule) ?? {};
    const named = filterPlacesByZones(registry.places, isSubscriber ? null : rights);
    const [cause, excursion] = [directory.causes.get(alert.id) ?? null, this.#registry.excursions.get(alert.id)];
    const around = { ...this.#registry, rule, parsedRule, named, cause, excursion };
    const isOnlyWarned = snapshot.evidence.shaking !== undefined && !overlapsZones(rights, snapshot.zones);
    const zones = isSubscriber || isOnlyWarned ? 'public' : rights;
    const view = isSubscriber
      ? toPublicSubscriberAlert(alert, snapshot, around)
      : isOnlyWarned
        ? toRedactedAlert(alert, snapshot, around)
        : toZoneRestrictedAlert(alert, snapshot, around, rights);
    const { evidence } = zones === 'public' ? publicViewOf(alert, snapshot) : snapshot;
    const recipientLocation = { home, named, zones: ownZones.flatMap((id) => this.#registry.shapes.get(id) ?? []) };
    const earthquake = isEarthquake({ rule_kind: alert.ruleKind, kind: snapshot.kind, evidence }, parsedRule)
      ? buildEarthquakeDetails(
          earthquakeOfTracked(alert, { ...snapshot, evidence }, view.wave?.slow_m_s),
          recipientLocation,
          reason,
          nowMs,
        )
      : undefined;
    const isStartUncertain = zones !== 'public' && mayHaveStartedEarlier(alert, around, reason);
    if (alert.ruleKind === 'threshold' && (alert.end === null || alert.replacedBy !== undefined)) {
      const atMs = excursion?.started_ms ?? outlineExcursion(toExcursionSource(alert, rule))?.startedMs;
      const isUncertain = mayHaveStartedEarlier(alert, around, 'updated');
      if (atMs !== undefined) this.#starts.set(alert.id, { atMs, isUncertain });
    }
    const offlineGateway = this.#offlineGatewayOf(alert);
    const facts = {
      ...findNotificationFacts(alert, snapshot, around, zones),
      earthquake: earthquake && {
        ...earthquake,
        isForResidents: isSubscriber,
        places: earthquake.places.map((place) => ({
          ...place,
          name: place.name && localiseTownName(place.name, language),
        })),
      },
      isStartUncertain,
      offlineGateway,
    };
    const context = { language, timeZone, publicUrl, kind, reason, nowMs, lateByMs, hasOtherEarthquake };
    const audience = { rule: alert.rule, status: snapshot.status };
    const content = buildAlertContent(view, facts, {
      ...context,
      isMachine: viewer.isMachine,
      isUrgencyByShaking: viewer.isUrgencyByShaking,
      home,
      detectionDelayMs: alert.detectionDelayMs,
      marking: isPublicDrill(audience) ? 'Drill' : snapshot.status,
      isOnPublicPage: isForResidents(registry.settings.mode, audience),
      townInstructions: registry.settings.instructions,
    });
    const drawMap = content.isWarning
      ? async () => {
          const request = toMapRenderRequest(
            evidence,
            zones === 'public' ? [] : findTriggeredStations(snapshot, around, zones),
            named,
          );
          const png = request && (await maps.find(JSON.stringify([alert.id, isSubscriber, rights]), request));
          return png && { png, classes: intensityClassesWithRings(request.footprints) };
        }
      : undefined;
    this.#rendered.set(key, { content, drawMap });
    return { content, drawMap };
  }
}

function zonesOf(
  { accounts, routes, channels }: RoutingDirectory,
  alerts: SendJob['alerts'],
  message: SendJobDelivery,
  { alert: id, version, reach }: SendJobAlertItem,
  channel = channels.get(message.channel),
): RecipientZones {
  const alert = alerts[id];
  if (alert === undefined || channel === undefined || message.recipient.startsWith('subscriber:'))
    return { rights: [], ownZones: [] };
  const account = accounts.get(accountIdOfRecipient(message.recipient) ?? '');
  const rights = intersectZones(account === undefined ? reach : account.zones, channel.zones);
  const routeZones = routes.get(message.route ?? '')?.route.zones ?? reach;
  const [snapshot, located] = [alertVersionOrLatest(alert, version), recipientLocationZones(rights, routeZones)];
  const { shaking } = snapshot.evidence;
  const mayBeShaken = (zone: string): boolean =>
    shaking?.warned_zones === undefined || matchAlertToZones([zone], { zones: snapshot.zones, shaking }) !== undefined;
  return {
    rights,
    ownZones: selectNamedZones(snapshot, located),
    appZones: channel.configuration.kind === 'fcm' ? located?.filter(mayBeShaken) : undefined,
  };
}

/** The message's delay, or zero if it is on time. Summaries, escalations and reminders count from their due time. */
function latenessMs({ purpose, dueMs }: SendJobDelivery, decidedMs: number, nowMs: number, limitMs: number): number {
  const delayMs = nowMs - (purpose === 'alert' ? Math.min(dueMs, decidedMs) : dueMs);
  return delayMs > limitMs ? delayMs : 0;
}
