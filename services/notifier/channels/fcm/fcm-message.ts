import type { ChannelConfigurationOf } from '../../../../control/notifications/channels/configuration.ts';
import type { PublicEarthquakeView } from '../../../../core/alerts/public-view.ts';
import type { Position } from '../../../../core/geo/position.ts';
import { isOngoing, type Loudness, type PlaceWarning } from '../../../../core/place-warning/decide.ts';
import { toLocalWarning, wordWarning, type ResidentLanguage } from '../../../../core/residents/wording.ts';
import { intensityAt } from '../../../../core/seismology/shaking.ts';
import type { AppEarthquake } from '../../messages/earthquake/details.ts';
import { formatTime } from '../../messages/format.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import { escapeAndTruncate, toMessageText } from '../message-text.ts';
import type { TopicBatch } from './topic-plan.ts';

/** Only developers' phones subscribe to it. */
const TEST_TOPIC = 'quake-test';
/** How long a test waits for a phone that is offline. */
export const TEST_TTL_MS = 600_000;

type Settings = ChannelConfigurationOf<'fcm'>;

interface Notification {
  readonly topics: readonly string[];
  readonly text: { readonly title: string; readonly body: string };
  /** A later notification with the same tag replaces this one. */
  readonly tag: string;
  readonly expiresMs: number;
  readonly androidChannel: string | undefined;
  readonly loudness: Loudness;
  readonly isCritical: boolean;
  /** Android gets only `data`, whatever the channel's settings. */
  readonly isHiddenOnAndroid?: boolean;
  readonly data: Readonly<Record<string, string | number | undefined>>;
}

const PRIORITIES = {
  act: { android: 'PRIORITY_MAX', ios: 'time-sensitive' },
  aware: { android: 'PRIORITY_DEFAULT', ios: 'active' },
  silent: { android: 'PRIORITY_LOW', ios: 'passive' },
} as const;

const CLOCK_WORDS = {
  en: { expected: 'Expected at', sent: 'Sent at' },
  es: { expected: 'Llegada prevista:', sent: 'Enviado:' },
};

export function earthquakeMessage(
  settings: Settings,
  { view, official }: Pick<AppEarthquake, 'view' | 'official'>,
  { language, timeZone }: { readonly language: ResidentLanguage; readonly timeZone: string },
  batch: TopicBatch,
): object {
  const [{ warning, arrivalMs, centre }] = batch;
  const { purpose, level } = warning;
  const isWarning = isOngoing(warning);
  const endsMs = Math.max(...batch.map((each) => each.warning.endsMs));
  const graded = settings.graded_loudness ? warning.loudness : undefined;
  const loudness = graded ?? 'act';
  // Without a channel, Android uses the app's default, so that a cancellation does not sound like a warning.
  const loudChannel = isWarning ? settings.android_channel : undefined;
  // The end of a drill may have been published by a server whose clock is ahead.
  const wordedMs = isWarning ? Math.min(Date.now(), endsMs - 1) : Infinity;
  const { title, body } = wordWarning(
    { ...toLocalWarning(warning, undefined, official), arrivalMs, endsMs },
    language,
    wordedMs,
  );
  const isAhead = arrivalMs !== undefined && arrivalMs > wordedMs;
  const clock = (): string =>
    `${CLOCK_WORDS[language][isAhead ? 'expected' : 'sent']} ${formatTime(isAhead ? arrivalMs : wordedMs, timeZone, language)}.`;
  const endState = isCancellation(view, warning) ? 'cancelled' : 'ended';
  return toMessage(settings, {
    topics: batch.map(({ topic }) => topic),
    text: { title, body: settings.clock_time && isWarning ? `${body} ${clock()}` : body },
    tag: view.alert_id,
    expiresMs: Math.max(...batch.map((each) => each.warning.expiresMs)),
    androidChannel: loudness === 'act' ? loudChannel : `${settings.android_channel}-${loudness}`,
    loudness,
    isCritical: settings.critical_alerts && purpose === 'actual' && isWarning && loudness === 'act',
    data: {
      alert_id: view.alert_id,
      state: isWarning ? 'active' : endState,
      version: view.version,
      purpose,
      loudness: graded,
      ...(isWarning && {
        intensity: level,
        arrives_ms: arrivalMs,
        ends_ms: Math.ceil(endsMs),
        evidence: JSON.stringify(compactEvidence(view, centre)),
      }),
    },
  });
}

/** A false alarm, or a drill that an operator stopped. */
export const isCancellation = ({ kind }: PublicEarthquakeView, { announce, purpose }: PlaceWarning): boolean =>
  announce === 'withdrawal' || (purpose === 'drill' && kind === 'cancelled');

/** Sounds like a real warning, so that developers can check a silenced phone. */
export function testMessage(settings: Settings, message: OutgoingMessage): object {
  const { title, text } = toMessageText(message);
  return toMessage(settings, {
    topics: [TEST_TOPIC],
    text: {
      title: escapeAndTruncate(title, 200, { unit: 'bytes' }),
      // A data-only message has the text twice.
      body: escapeAndTruncate(text, settings.data_only ? 400 : 800, { unit: 'bytes' }),
    },
    tag: 'test',
    expiresMs: Date.now() + TEST_TTL_MS,
    androidChannel: settings.android_channel,
    loudness: 'act',
    isCritical: settings.critical_alerts,
    data: { purpose: 'test' },
  });
}

/** Enough for the client's `shakingAt`. A topic message has 2,048 bytes, which leaves room for only one site. */
function compactEvidence({ evidence: { origin, shaking } }: PublicEarthquakeView, near: Position): object {
  const sites = shaking?.sites.toSorted((a, b) => intensityAt([b], near) - intensityAt([a], near)).slice(0, 1);
  const { magnitude, source, s_wave_m_s: speed } = shaking ?? {};
  return { origin, shaking: shaking && { magnitude, source, sites, warned: [], s_wave_m_s: speed } };
}

export function toMessage({ data_only: isDataOnly }: Settings, notification: Notification): object {
  const { topics, text, tag, expiresMs, androidChannel, loudness, isCritical, isHiddenOnAndroid, data } = notification;
  const isShownByAndroid = !isDataOnly && isHiddenOnAndroid !== true;
  const isSilent = loudness === 'silent';
  const nowMs = Date.now();
  const forApp = isDataOnly && { ...text, android_channel: androidChannel };
  const fields = Object.entries<Notification['data'][string]>({ ...data, ...forApp, sent_ms: nowMs }).filter(
    ([, value]) => value !== undefined,
  );
  const ordinarySound = isSilent ? undefined : 'default';
  return {
    ...(topics.length === 1
      ? { topic: topics[0] }
      : { condition: topics.map((topic) => `'${topic}' in topics`).join(' || ') }),
    // With either `notification`, Android shows the message itself, and an app in the background never sees it.
    notification: isShownByAndroid ? text : undefined,
    data: Object.fromEntries(fields.map(([name, value]) => [name, String(value)])),
    android: {
      // Android demotes an app whose urgent messages show nothing.
      priority: isSilent || isHiddenOnAndroid === true ? 'NORMAL' : 'HIGH',
      ttl: `${Math.max(0, Math.floor((expiresMs - nowMs) / 1000))}s`,
      // Google rations collapsible messages, which those with a `notification` always are: see alert-allowance.ts.
      collapse_key: isShownByAndroid ? tag : undefined,
      notification: isShownByAndroid
        ? {
            channel_id: androidChannel,
            tag,
            default_sound: !isSilent,
            notification_priority: PRIORITIES[loudness].android,
            visibility: 'PUBLIC',
          }
        : undefined,
    },
    apns: {
      headers: {
        'apns-priority': isSilent ? '5' : '10',
        'apns-push-type': 'alert',
        'apns-expiration': String(Math.floor(expiresMs / 1000)),
        'apns-collapse-id': tag,
      },
      payload: {
        aps: {
          alert: isShownByAndroid ? undefined : text,
          'interruption-level': isCritical ? 'critical' : PRIORITIES[loudness].ios,
          sound: isCritical ? { critical: 1, name: 'default', volume: 1 } : ordinarySound,
          // Lets a notification service extension reword the countdown on arrival.
          'mutable-content': 1,
        },
      },
    },
  };
}
