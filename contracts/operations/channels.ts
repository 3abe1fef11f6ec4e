import { z } from 'zod';
import { emailChannelSchema, emailSecretFields } from './channel-types/email.ts';
import { fcmChannelSchema, fcmSecretFields } from './channel-types/fcm.ts';
import {
  apiUrlSchema,
  caCertificateSchema,
  deliveryLimitFields,
  textLineSchema,
  type ChannelSecretFields,
} from './channel-types/fields.ts';
import { mqttChannelSchema, mqttSecretFields } from './channel-types/mqtt.ts';
import { pagerdutyChannelSchema, pagerdutySecretFields } from './channel-types/pagerduty.ts';
import { pushChannelSchema, pushSecretFields } from './channel-types/push.ts';
import { pushoverChannelSchema, pushoverSecretFields } from './channel-types/pushover.ts';
import { telegramChannelSchema, telegramSecretFields } from './channel-types/telegram.ts';
import { twilioChannelSchema, twilioSecretFields } from './channel-types/twilio.ts';
import { webhookChannelSchema, webhookSecretFields } from './channel-types/webhook.ts';
import { isRelayPreset } from './siren-channels.ts';

export { slugSchema } from './channel-types/fields.ts';

export const CHANNEL_TYPES = [
  'email',
  'webhook',
  'push',
  'telegram',
  'pushover',
  'pagerduty',
  'twilio',
  'mqtt',
  'fcm',
] as const;
export type ChannelType = (typeof CHANNEL_TYPES)[number];

/** Types that are stored with the fields of their input schema. */
export const PROVIDER_CHANNEL_SCHEMAS = [
  telegramChannelSchema,
  pushoverChannelSchema,
  pagerdutyChannelSchema,
  twilioChannelSchema,
  mqttChannelSchema,
  fcmChannelSchema,
] as const;

export const SECRET_FIELDS_BY_CHANNEL_TYPE: Readonly<Record<ChannelType, ChannelSecretFields>> = {
  email: emailSecretFields,
  webhook: webhookSecretFields,
  push: pushSecretFields,
  telegram: telegramSecretFields,
  pushover: pushoverSecretFields,
  pagerduty: pagerdutySecretFields,
  twilio: twilioSecretFields,
  mqtt: mqttSecretFields,
  fcm: fcmSecretFields,
};

export const newChannelSchema = z
  .discriminatedUnion(
    'kind',
    [emailChannelSchema, webhookChannelSchema, pushChannelSchema, ...PROVIDER_CHANNEL_SCHEMAS],
    `must be one of ${CHANNEL_TYPES.join(', ')}`,
  )
  .refine((channel) => channel.kind !== 'email' || !channel.oauth || channel.user !== null, {
    path: ['user'],
    error: 'is required with oauth',
  })
  .refine(
    (channel) =>
      channel.kind !== 'webhook' ||
      !channel.certificate_sha256 ||
      (isRelayPreset(channel.preset) && /^https:/i.test(channel.url)),
    { path: ['certificate_sha256'], error: 'is only for a relay with an https:// URL' },
  );
export type NewChannel = z.output<typeof newChannelSchema>;

/** A browser's push subscription, as returned by `PushSubscription.toJSON()`. */
export const webPushSubscriptionSchema = z.object({
  endpoint: z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }).max(2000),
  keys: z.object({
    p256dh: z.string().regex(/^[A-Za-z0-9_-]{87}=?$/, 'must be a key of 65 bytes, base64url'),
    auth: z.string().regex(/^[A-Za-z0-9_-]{22}(?:==)?$/, 'must be a secret of 16 bytes, base64url'),
  }),
});
export type WebPushSubscription = z.output<typeof webPushSubscriptionSchema>;

export const newWebPushSubscriptionSchema = webPushSubscriptionSchema.extend({ label: textLineSchema(100) });
export type NewWebPushSubscription = z.output<typeof newWebPushSubscriptionSchema>;

/** Omitted fields keep their values. The result is validated against the schema of the channel's type. */
export const channelUpdateSchema = z
  .strictObject({
    name: textLineSchema(100),
    ...deliveryLimitFields,
    disabled: z.boolean(),
    /** Zones whose admins manage it; null for a shared channel. Setting it also clears `needs_review`. */
    zones: z.array(z.string().max(64)).min(1, 'must name at least one zone, or be null').max(100).nullable(),
    host: emailChannelSchema.shape.host,
    port: emailChannelSchema.shape.port.unwrap(),
    security: emailChannelSchema.shape.security.unwrap(),
    user: emailChannelSchema.shape.user.unwrap(),
    password: emailChannelSchema.shape.password.unwrap(),
    oauth: emailChannelSchema.shape.oauth,
    ca: caCertificateSchema,
    certificate_sha256: webhookChannelSchema.shape.certificate_sha256,
    follows_maintenance: z.boolean(),
    from: z.string().max(360),
    to: z.array(z.string().max(254)).max(100, 'must have at most 100 addresses'),
    url: z.union(
      [webhookChannelSchema.shape.url, mqttChannelSchema.shape.url],
      'must be an http(s):// URL or, for MQTT, like mqtt://host:1883',
    ),
    topic: mqttChannelSchema.shape.topic.unwrap(),
    discovery_prefix: mqttChannelSchema.shape.discovery_prefix.unwrap(),
    preset: webhookChannelSchema.shape.preset.unwrap(),
    token: webhookChannelSchema.shape.token.unwrap(),
    contact: pushChannelSchema.shape.contact,
    api_url: apiUrlSchema,
    user_key: pushoverChannelSchema.shape.user_key,
    retry_s: pushoverChannelSchema.shape.retry_s.unwrap(),
    expire_s: pushoverChannelSchema.shape.expire_s.unwrap(),
    routing_key: pagerdutyChannelSchema.shape.routing_key,
    account_sid: twilioChannelSchema.shape.account_sid,
    service_account: fcmChannelSchema.shape.service_account,
    android_channel: fcmChannelSchema.shape.android_channel.unwrap(),
    critical_alerts: fcmChannelSchema.shape.critical_alerts.unwrap(),
    graded_loudness: fcmChannelSchema.shape.graded_loudness.unwrap(),
    data_only: fcmChannelSchema.shape.data_only.unwrap(),
    clock_time: fcmChannelSchema.shape.clock_time.unwrap(),
    alert_topic: fcmChannelSchema.shape.alert_topic,
    language: fcmChannelSchema.shape.language.unwrap(),
  })
  .partial();
export type ChannelUpdate = z.output<typeof channelUpdateSchema>;
