import { emailSealContext as placeOfAccountEmail } from '../../../control/identity/accounts/stored-account.ts';
import { decryptPushSubscription } from '../../../control/notifications/channels/push-subscriptions.ts';
import type { StoredChannel } from '../../../control/notifications/channels/stored-channel.ts';
import { createOptOutToken } from '../../../control/notifications/routes/email-opt-out.ts';
import {
  subscriberSealContext as placeOfSubscriberEmail,
  createSubscriberToken,
} from '../../../control/notifications/subscribers/subscriptions.ts';
import { intersectZones } from '../../../control/zone-scope.ts';
import { accountIdOfRecipient } from '../../../core/notifications/routing.ts';
import { alertVersionOrLatest, type TrackedAlert } from '../../../core/notifications/tracked-alert.ts';
import { filterPlacesByZones } from '../../../core/places/place.ts';
import type { KeyRing } from '../../../platform/crypto/key-ring.ts';
import type { RoutingDirectory } from '../directory/directory.ts';
import { channelTraitsOf } from '../channels/channel-type.ts';
import { isFollowUpReason } from '../messages/describe-state.ts';
import type { AlertContentContext } from '../messages/notification-details.ts';
import type { LanguageAndTimeZone } from '../messages/format.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import type { SendJobDelivery, SendJobAlertItem, SendJob } from '../send-job.ts';
import type { ComposedAlert, ComposeRequest, ComposeSources } from './alert-composer.ts';
import { withLinks } from './alert-link.ts';
import { chooseComposer, type ComposerResources } from './choose-composer.ts';
import type { ExcursionLookup } from './excursion-lookup.ts';
import { localeOf } from './recipient-locale.ts';
import { deviceIdsOfAlert, toExcursionSource } from './recipient-view.ts';

export interface MessageComposerContext extends ComposerResources {
  readonly directory: RoutingDirectory;
  readonly excursions: Pick<ExcursionLookup, 'find' | 'findResult' | 'findLastValues'>;
  readonly keyRing: KeyRing;
  readonly publicUrl: string;
}

/** Beyond this delay, a message states that it is late. */
const LATE_AFTER_MS = 60_000;

type StoredFacts = Pick<ComposeSources, 'excursion' | 'currentResult' | 'lastValues'>;

type Registry = Pick<ComposeSources, 'devices' | 'zoneNames' | 'shapes'> & {
  /** What the stored readings say of each alert. */
  readonly excursions: ReadonlyMap<string, StoredFacts>;
  readonly offlineGateways: ReadonlyMap<string, ComposeSources['offlineGateway']>;
};

/** Turns the messages of one job into what their recipients may see. Recipients who see the same share one rendering. */
export class MessageComposer {
  readonly #context: MessageComposerContext;
  readonly #alerts: SendJob['alerts'];
  readonly #registry: Registry;
  readonly #nowMs = Date.now();
  readonly #rendered = new Map<string, ComposedAlert>();

  private constructor(context: MessageComposerContext, alerts: SendJob['alerts'], registry: Registry) {
    this.#context = context;
    this.#alerts = alerts;
    this.#registry = registry;
  }

  static async open(context: MessageComposerContext, { alerts, messages }: SendJob): Promise<MessageComposer> {
    const all = Object.values(alerts);
    const zones = messages.flatMap((message) => ('items' in message ? zonesToLoad(context, alerts, message) : []));
    const hasSilentSensor = all.some(
      ({ ruleKind, subject }) => ruleKind === 'absence' && context.directory.deviceGateways.has(subject),
    );
    const [devices, zoneNames, shapes, offlineGateways] = await Promise.all([
      context.registry.readDevices(all.flatMap(deviceIdsOfAlert)),
      context.registry.readZoneNames(all.flatMap(({ latest }) => latest.zones.concat(latest.evidence.zone ?? []))),
      context.registry.readZoneShapes(zones),
      hasSilentSensor ? context.registry.readOfflineGateways() : new Map<string, undefined>(),
      context.registry.refresh(),
    ]);
    const items = messages.flatMap((message) => ('items' in message ? message.items : []));
    const withReadings = new Set(items.filter(usesStoredReadings).map(({ alert }) => alert));
    const mayWait = all.every((alert) => chooseComposer(context, alert).mayWaitForReadings);
    const measured = all.filter(({ id }) => mayWait && withReadings.has(id));
    const hasFirstMessage = items.some(({ reason }) => reason === 'raised' || reason === 'missed');
    const withOtherNews = new Set(items.filter(({ reason }) => reason !== 'raised').map(({ alert }) => alert));
    const repeated = new Set(items.filter(({ reason }) => isFollowUpReason(reason)).map(({ alert }) => alert));
    const excursions = await Promise.all(
      measured.map(async (alert) => {
        const { definition, rule } = context.registry.rules.get(alert.rule) ?? {};
        if (rule?.kind === 'formula' && alert.end === null && repeated.has(alert.id)) {
          const currentResult = await context.excursions.findResult(rule, alert.subject, !hasFirstMessage);
          return [alert.id, { currentResult }] as const;
        }
        const offlineUs = alert.end === null ? alert.latest.evidence.offline_since_us : undefined;
        if (offlineUs !== undefined) {
          const lastValues = await context.excursions.findLastValues(alert.subject, offlineUs);
          return [alert.id, { lastValues }] as const;
        }
        const excursion = await context.excursions.find({
          ...toExcursionSource(alert, definition),
          id: alert.id,
          isRuleChanged: rule?.version !== alert.raiseEvidence?.rule_version,
          isRaiseOnly: !withOtherNews.has(alert.id),
          isFollowUp: repeated.has(alert.id),
          mayWaitForSlot: !hasFirstMessage,
        });
        return [alert.id, { excursion }] as const;
      }),
    );
    return new MessageComposer(context, alerts, {
      devices,
      zoneNames,
      shapes,
      offlineGateways,
      excursions: new Map<string, StoredFacts>(excursions),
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
    const rendered = message.items.map((item) => {
      const request = toRequest(directory, this.#alerts, message, item, channel);
      if (request === undefined) throw new Error(`the job lacks the alert ${item.alert}`);
      return this.#render(request, message, { language, timeZone });
    });
    const contents = rendered.map(({ content }) => content);
    const openEmail = (): string | null => {
      if (subscriber) return keyRing.open(subscriber.email_sealed, placeOfSubscriberEmail(subscriber.id));
      return account?.email_sealed ? keyRing.open(account.email_sealed, placeOfAccountEmail(account.id)) : null;
    };
    const email = openEmail();
    const unsubscribeToken = subscriber
      ? createSubscriberToken(keyRing, subscriber.id)
      : account && route && createOptOutToken(keyRing, route.id, account.id, email);
    const linkRecipient = { route, channel, accountId: account?.id, email };
    return {
      id,
      // A resent escalation or reminder reports the end instead, if all its alerts have ended.
      purpose: purpose === 'summary' || contents.some(({ alert }) => alert.state === 'active') ? purpose : 'alert',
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
      ...withLinks(id, contents, this.#alerts, linkRecipient, this.#context),
      unsubscribeUrl: unsubscribeToken && `${publicUrl}/leave/${unsubscribeToken}`,
      ...rendered[0]?.attachments,
      ...((purpose === 'summary' || rendered.length > 1) && { drawMap: undefined }),
    };
  }

  #offlineGatewayOf({ ruleKind, subject, end }: TrackedAlert): ComposeSources['offlineGateway'] {
    const id = ruleKind === 'absence' && end === null ? this.#context.directory.deviceGateways.get(subject) : undefined;
    return this.#registry.offlineGateways.get(id ?? '');
  }

  #sourcesOf({ item, alert, rights, subscriber }: ComposeRequest): ComposeSources {
    const { directory, registry } = this.#context;
    const { definition: rule, rule: parsedRule } = registry.rules.get(alert.rule) ?? {};
    // Each view visits all its devices, so those of the whole job would make a large summary quadratic.
    const devices = deviceIdsOfAlert(alert).flatMap((id) => this.#registry.devices.get(id) ?? []);
    return {
      ...this.#registry,
      devices: new Map(devices.map((device) => [device.id, device])),
      rule,
      parsedRule,
      named: filterPlacesByZones(registry.places, subscriber ? null : rights),
      cause: directory.causes.get(alert.id) ?? null,
      ...(usesStoredReadings(item) && this.#registry.excursions.get(alert.id)),
      offlineGateway: this.#offlineGatewayOf(alert),
    };
  }

  #render(request: ComposeRequest, message: SendJobDelivery, locale: LanguageAndTimeZone): ComposedAlert {
    const { alert, snapshot, item, channel, rights } = request;
    const composer = chooseComposer(this.#context, alert, snapshot);
    const limitMs = (item.reason === 'raised' ? composer.firstLateAfterMs : undefined) ?? LATE_AFTER_MS;
    const context: AlertContentContext = {
      kind: item.kind,
      reason: item.reason,
      publicUrl: this.#context.publicUrl,
      nowMs: this.#nowMs,
      lateByMs: latenessMs(
        message,
        item.group || item.wasCovered ? message.dueMs : snapshot.decidedMs,
        this.#nowMs,
        limitMs,
      ),
      detectionDelayMs: item.group ? undefined : alert.detectionDelayMs,
      isMachine: channelTraitsOf(channel.configuration).isMachine,
      ...locale,
    };
    const key = JSON.stringify([alert.id, item.version, rights, context, composer.variantOf?.(request)]);
    const composed =
      this.#rendered.get(key) ?? markContinuation(composer.compose(request, this.#sourcesOf(request), context), alert);
    this.#rendered.set(key, composed);
    return composed;
  }
}

/** Undefined if the job lacks the alert. */
function toRequest(
  directory: RoutingDirectory,
  alerts: SendJob['alerts'],
  message: SendJobDelivery,
  item: SendJobAlertItem,
  channel: StoredChannel,
): ComposeRequest | undefined {
  const alert = alerts[item.alert];
  if (alert === undefined) return undefined;
  const { recipient } = message;
  const account = directory.accounts.get(accountIdOfRecipient(recipient) ?? '');
  const subscriber = recipient.startsWith('subscriber:')
    ? { home: directory.findSubscriber(recipient.slice('subscriber:'.length))?.position }
    : undefined;
  // A fixed destination has no account, and sees what the route's author may see.
  const ownZones = account === undefined ? item.reach : account.zones;
  const rights = subscriber ? [] : intersectZones(ownZones, channel.zones);
  return {
    item,
    alert,
    snapshot: alertVersionOrLatest(alert, item.version),
    channel,
    route: directory.routes.get(message.route ?? '')?.route,
    rights,
    subscriber,
  };
}

function zonesToLoad(context: MessageComposerContext, alerts: SendJob['alerts'], message: SendJobDelivery): string[] {
  const channel = context.directory.channels.get(message.channel);
  return message.items.flatMap((item) => {
    const request = channel && toRequest(context.directory, alerts, message, item, channel);
    return (request && chooseComposer(context, request.alert, request.snapshot).zonesToLoad?.(request)) ?? [];
  });
}

function markContinuation(composed: ComposedAlert, { raiseEvidence }: TrackedAlert): ComposedAlert {
  const { alert } = composed.content;
  const isContinuation = isFullAlert(alert) && (alert.continues ?? raiseEvidence?.replaces) !== undefined;
  return { ...composed, content: { ...composed.content, isContinuation } };
}

/** The message's delay, or zero if it is on time. Summaries, escalations and reminders count from their due time. */
function latenessMs({ purpose, dueMs }: SendJobDelivery, decidedMs: number, nowMs: number, limitMs: number): number {
  const delayMs = nowMs - (purpose === 'alert' ? Math.min(dueMs, decidedMs) : dueMs);
  return delayMs > limitMs ? delayMs : 0;
}

/** Of a group's messages, only the reminders and escalations of a recurrence give a present value. */
function usesStoredReadings({ group, reason }: SendJobDelivery['items'][number]): boolean {
  return group === undefined || (group.kind === 'recurrence' && isFollowUpReason(reason));
}
