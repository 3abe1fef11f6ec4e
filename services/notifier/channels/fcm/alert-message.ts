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
  en: { active: 'Alert', ended: 'Alert ended', details: 'Open the app for details.' },
  es: { active: 'Alerta', ended: 'Alerta finalizada', details: 'Abra la app para ver los detalles.' },
};

export function alertMessage(
  settings: Settings,
  topic: string,
  { alert, severity, urgency }: AlertMessageContent,
  language: Language,
): object {
  const words = WORDS[language];
  const state = alert.state === 'active' ? 'active' : 'ended';
  const activeLoudness = urgency === 'emergency' ? 'act' : 'aware';
  return toMessage(settings, {
    topics: [topic],
    text: {
      title: state === 'active' ? `${words.active}: ${severity}` : words.ended,
      body: exerciseDisclaimer(alert.status, language) ?? words.details,
    },
    tag: alert.id,
    expiresMs: Date.now() + DAY_MS,
    androidChannel: ANDROID_CHANNELS[state],
    loudness: state === 'active' ? activeLoudness : 'silent',
    isCritical: false,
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
