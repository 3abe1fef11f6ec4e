import assert from 'node:assert/strict';
import type { NotificationRoute } from '../../contracts/operations/routes.ts';
import { residentSettingsSchema, type ResidentSettings } from '../../contracts/residents/settings.ts';
import type { MeasuredExcursion } from '../../control/alerting/alerts/stored-alert.ts';
import type { StoredChannel } from '../../control/notifications/channels/stored-channel.ts';
import { ruleSchema } from '../../core/detection/rules/rule.ts';
import { ZoneOutline } from '../../core/geo/zone-outline.ts';
import type { Position } from '../../core/geo/position.ts';
import type { NotificationReason } from '../../core/notifications/delivery.ts';
import type { GroupFacts } from '../../core/notifications/group-facts.ts';
import { applyAlertChange, type AlertChange, type TrackedAlert } from '../../core/notifications/tracked-alert.ts';
import type { NamedPlace } from '../../core/places/place.ts';
import { KeyRing } from '../../platform/crypto/key-ring.ts';
import { subscriberSealContext } from '../../control/notifications/subscribers/subscriptions.ts';
import type { AlertMessageContent } from '../../services/notifier/messages/alert-content.ts';
import type { EarthquakeDraft } from '../../services/notifier/messages/earthquake/earthquake-layout.ts';
import { renderAlertEmail } from '../../services/notifier/messages/alert-email.ts';
import type { Language } from '../../services/notifier/messages/texts.ts';
import type { AppMessage } from '../../services/notifier/messages/earthquake/details.ts';
import { MessageComposer, type MessageComposerContext } from '../../services/notifier/send/message-composer.ts';
import type { SendJobDelivery } from '../../services/notifier/send-job.ts';
import { SOUTH } from '../../testbed/alerts/quorums.ts';
import { PUEBLA_ZONE } from './earthquakes.ts';
import type { ProbeOffset } from '../../core/records/calibration.ts';
import type { VoidedRange } from '../../core/records/voids.ts';

const keyRing = KeyRing.parse(KeyRing.createKey('test'));
const SUBSCRIBER = '00000000-0000-4000-8000-000000000001';

/** Folds transitions into an alert. Each inherits from the first, and happened `agoS` seconds ago. */
export function track(...changes: readonly (Partial<AlertChange> & { readonly agoS?: number })[]): TrackedAlert {
  const nowUs = Date.now() * 1000;
  let alert: TrackedAlert | undefined;
  for (const [index, change] of changes.entries()) {
    const atUs = nowUs - (change.agoS ?? 0) * 1e6;
    alert = applyAlertChange(alert, {
      alert_id: 'a1',
      rule: 'mains',
      rule_kind: 'threshold',
      subject: 'meter',
      headline: 'Low voltage',
      severity: 'Minor',
      status: 'Actual',
      actor: 'detection',
      position: null,
      zones: ['south'],
      evidence: { rule_version: 1, readings: [] },
      ...changes[0],
      version: index + 1,
      kind: index === 0 ? 'raised' : 'updated',
      at_us: atUs,
      decided_us: atUs,
      ...change,
    });
  }
  assert.ok(alert);
  return alert;
}

/** A channel whose receiver is a program, which gets the wording of earlier releases. */
export const FOR_PROGRAMS = { configuration: { kind: 'webhook', preset: 'home-assistant' } };

export interface Setting {
  /** Of the channel; email by default. */
  readonly configuration?: object | undefined;
  /** Left out for a deleted rule. */
  readonly rule?: object | undefined;
  readonly reason?: NotificationReason;
  readonly language?: Language;
  readonly zones?: readonly string[];
  readonly isDeviceDisabled?: boolean;
  /** The device's metrics. */
  readonly units?: [string, string | null][];
  readonly labels?: Readonly<Record<string, string>>;
  readonly calibrations?: readonly ProbeOffset[];
  readonly voided?: readonly VoidedRange[] | undefined;
  /** Makes the recipient a public subscriber. */
  readonly home?: Position;
  readonly named?: readonly NamedPlace[];
  readonly hasOtherEarthquake?: boolean;
  readonly routeTimeZones?: readonly string[];
  readonly official?: { readonly magnitude: number; readonly region: string };
  readonly zoneName?: string;
  readonly settings?: Partial<ResidentSettings>;
  /** Makes the recipient the fixed destination of this route. */
  readonly route?: Partial<NotificationRoute>;
  readonly publicUrl?: string;
  /** What the stored readings say; left out while the database is down. */
  readonly excursion?: MeasuredExcursion;
  /** Reads a real database, in place of `excursion`. */
  readonly lookup?: MessageComposerContext['excursions'];
  /** How long the email waits before it is written. */
  readonly mailDelayS?: number;
  readonly group?: GroupFacts;
  /** Further alerts in the same message. */
  readonly others?: readonly TrackedAlert[];
  readonly purpose?: SendJobDelivery['purpose'];
}

/** What the notifier writes for one recipient, with the directory and the registry in memory. */
export async function compose(alert: TrackedAlert, setting: Setting) {
  const { rule, reason = 'raised', language = 'en', zones = null, home } = setting;
  const device = (id: string, name: string, metrics: [string, string | null][]) =>
    [
      id,
      {
        id,
        name,
        zones: ['south'],
        position: SOUTH,
        disabled: setting.isDeviceDisabled,
        metrics: new Map(metrics),
        labels: new Map(Object.entries(setting.labels ?? {})),
        calibrations: setting.calibrations,
        voided: setting.voided,
      },
    ] as const;
  const subscriber = {
    id: SUBSCRIBER,
    language,
    time_zone: 'UTC',
    position: home,
    email_sealed: keyRing.seal('eva@example.org', subscriberSealContext(SUBSCRIBER)),
  };
  const routes = new Map(setting.routeTimeZones?.map((zone) => [zone, { id: zone, route: { time_zone: zone } }]));
  if (setting.route) routes.set('town', { id: 'town', route: { time_zone: 'UTC', ...setting.route } });
  const { configuration = { kind: 'email', to: [], host: 'mail.example.org' } } = setting;
  const channel = { id: 'mail', zones: null, configuration } as StoredChannel;
  const context = {
    keyRing,
    excursions: setting.lookup ?? {
      find: () => setting.excursion,
      findResult: () => undefined,
      findLastValues: () => undefined,
    },
    publicUrl: setting.publicUrl ?? 'https://alerts.example.org',
    directory: {
      accounts: new Map([['ana', { language, zones }]]),
      routes,
      causes: new Map(),
      channels: new Map([['mail', channel]]),
      deviceGateways: new Map(),
      findSubscriber: () => subscriber,
    },
    registry: {
      listings: new Map(setting.official && [[alert.id, setting.official]]),
      rules: new Map(rule ? [[alert.rule, { definition: rule, rule: ruleSchema.parse(rule) }]] : []),
      settings: residentSettingsSchema.parse(setting.settings ?? {}),
      places: setting.named ?? [],
      readZoneShapes: () =>
        new Map([['puebla', { name: setting.zoneName ?? 'Puebla', outline: new ZoneOutline(PUEBLA_ZONE) }]]),
      refresh: () => undefined,
      readDevices: () =>
        new Map([
          device('meter', 'Mains meter', setting.units ?? [['v', 'V']]),
          device('south-family', 'Pier', []),
          ...(setting.lookup ? [device(alert.subject, alert.subject, [])] : []),
        ]),
      readZoneNames: () => new Map([['south', 'South']]),
    },
  } as unknown as MessageComposerContext;
  const all = [alert, ...(setting.others ?? [])];
  const isRequest = reason === 'escalation' || reason === 'reminder';
  const planned: SendJobDelivery = {
    id: 'm1',
    channel: 'mail',
    route: null,
    recipient: home ? `subscriber:${SUBSCRIBER}` : 'account:ana',
    ...(setting.route && { route: 'town', recipient: 'channel' }),
    purpose: setting.purpose ?? (isRequest ? reason : 'alert'),
    dueMs: isRequest || setting.group ? Date.now() : alert.latest.decidedMs,
    items: all.map(({ id, latest: { version, kind } }) => ({
      alert: id,
      version,
      kind,
      reason,
      reach: null,
      hasOtherEarthquake: setting.hasOtherEarthquake,
      group: id === alert.id ? setting.group : undefined,
    })),
  };
  const alerts = Object.fromEntries(all.map((each) => [each.id, each]));
  const job = { id: 'j1', term: '1', directory: '1', alerts, messages: [planned] };
  const composer = await MessageComposer.open(context, job);
  const message: AppMessage = composer.compose(planned, channel);
  const content: (AlertMessageContent & Partial<Pick<EarthquakeDraft, 'earthquake'>>) | undefined = message.contents[0];
  assert.ok(content);
  const frame = {
    language,
    timeZone: message.timeZone,
    sentMs: Date.now() + (setting.mailDelayS ?? 0) * 1000,
    reason: '',
    unsubscribeUrl: message.unsubscribeUrl,
  };
  return {
    message,
    content,
    mail: renderAlertEmail(content, frame),
    hasMap: message.drawMap !== undefined,
    composer,
    planned,
    channel,
  };
}
