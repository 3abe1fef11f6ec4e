/** Pushes about alerts other than earthquakes. Anybody can join a topic, so they name no device, rule, place or value. */
import { DAY_MS } from '../../../../core/time/units.ts';
import type { AlertMessageContent } from '../../messages/alert-content.ts';
import { exerciseDisclaimer, exerciseOrTestLabel } from '../../messages/notice.ts';
import { NOTIFICATION_TEXTS, type Language } from '../../messages/texts.ts';
import type { ChannelOf } from '../type-definition.ts';
import { TEST_TTL_MS, toMessage } from './fcm-message.ts';

type Settings = ChannelOf<'fcm'>['configuration'];

/** Separate from `android_channel`, so that a warm fridge does not sound like an earthquake. */
const ANDROID_CHANNELS = { active: 'alerts', ended: 'alerts-silent' };

const WORDS = {
  en: { active: 'Alert', ended: 'Alert ended', more: 'More alerts', details: 'Open the app for details.' },
  es: {
    active: 'Alerta',
    ended: 'Alerta finalizada',
    more: 'Más alertas',
    details: 'Abra la app para ver los detalles.',
  },
};

export interface AlertPush {
  readonly settings: Settings;
  readonly topic: string;
  readonly content: AlertMessageContent;
  readonly language: Language;
}

/** @param form Android does not show a `hidden` message. A `summary` stands for those, and has the data of the latest. */
export function alertMessage(
  { settings, topic, content: { alert, severity, urgency }, language }: AlertPush,
  form: 'alert' | 'hidden' | 'summary',
): object {
  const words = WORDS[language];
  const state = alert.state === 'active' ? 'active' : 'ended';
  const activeLoudness = urgency === 'emergency' ? 'act' : 'aware';
  const title = state === 'active' ? `${words.active}: ${severity}` : words.ended;
  return toMessage(settings, {
    topics: [topic],
    text: {
      title: form === 'summary' ? words.more : title,
      body: exerciseDisclaimer(alert.status, language) ?? words.details,
    },
    tag: form === 'summary' ? 'more-alerts' : alert.id,
    expiresMs: Date.now() + DAY_MS,
    androidChannel: ANDROID_CHANNELS[state],
    loudness: state === 'active' ? activeLoudness : 'silent',
    isCritical: false,
    isHiddenOnAndroid: form === 'hidden',
    data: {
      alert_id: alert.id,
      version: alert.version,
      state,
      severity: alert.severity,
      purpose: alert.status.toLowerCase(),
    },
  });
}

export function alertTestMessage(settings: Settings, topic: string, language: Language): object {
  return toMessage(settings, {
    topics: [topic],
    text: { title: exerciseOrTestLabel('Test', language), body: NOTIFICATION_TEXTS[language].notRealAlert },
    tag: 'alert-test',
    expiresMs: Date.now() + TEST_TTL_MS,
    androidChannel: ANDROID_CHANNELS.active,
    loudness: 'act',
    isCritical: false,
    data: { purpose: 'test' },
  });
}
