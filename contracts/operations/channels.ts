import { z } from 'zod';
import type { ChannelDeclaration, ChannelFields, ShapeOf } from './channel-types/declaration.ts';
import { mergeFields, valueSchemaOf, withoutChecks, withoutDefault } from './channel-types/derive-fields.ts';
import { emailChannel } from './channel-types/email.ts';
import { fcmChannel } from './channel-types/fcm.ts';
import { commonSettingFields, textLineSchema } from './channel-types/fields.ts';
import { mqttChannel } from './channel-types/mqtt.ts';
import { pagerdutyChannel } from './channel-types/pagerduty.ts';
import { pushChannel } from './channel-types/push.ts';
import { pushoverChannel } from './channel-types/pushover.ts';
import { telegramChannel } from './channel-types/telegram.ts';
import { twilioChannel } from './channel-types/twilio.ts';
import { webhookChannel } from './channel-types/webhook.ts';
import { isRelayPreset, isSirenChannel, type ChannelKind } from './siren-channels.ts';

export { slugSchema } from './channel-types/fields.ts';

/** Every schema of a channel, and the console's form, is derived from these. */
const DECLARATIONS = [
  emailChannel,
  webhookChannel,
  pushChannel,
  telegramChannel,
  pushoverChannel,
  pagerdutyChannel,
  twilioChannel,
  mqttChannel,
  fcmChannel,
] as const;

export type DeclaredChannel = (typeof DECLARATIONS)[number];
export type ChannelType = DeclaredChannel['kind'];
export const CHANNEL_TYPES: readonly ChannelType[] = DECLARATIONS.map(({ kind }) => kind);

export function channelDeclarationOf(kind: ChannelType): ChannelDeclaration {
  const declared = DECLARATIONS.find((each) => each.kind === kind);
  if (declared === undefined) throw new Error(`there is no channel type ${kind}`);
  return declared;
}

/** The entered and the generated fields of a type. */
export function storedFieldsOf(kind: ChannelType): ChannelFields {
  const { fields, generated } = channelDeclarationOf(kind);
  return { ...fields, ...generated };
}

/** A notice must not sound a siren, make a call, or go to a topic that anybody can join. Nor does a zone's channel carry notices. */
export const canCarryHealthNotices = (channel: ChannelKind): boolean =>
  channel.kind !== 'fcm' && channel.call !== true && !isSirenChannel(channel);

const [firstType, ...otherTypes] = DECLARATIONS;

export const newChannelSchema = z
  .discriminatedUnion(
    'kind',
    [firstType.schema, ...otherTypes.map(({ schema }) => schema)],
    `must be one of ${CHANNEL_TYPES.join(', ')}`,
  )
  .refine((channel) => channel.kind !== 'email' || !channel.oauth || channel.user !== null, {
    path: ['user'],
    error: 'is required with oauth',
  })
  .refine((channel) => channel.kind !== 'twilio' || channel.call !== true || channel.from.startsWith('+'), {
    path: ['from'],
    error: 'must be a phone number for calls, such as +15005550006',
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

/** For a union of types, the names of the fields that any of them has, and those fields. */
type NameIn<Fields> = Fields extends unknown ? keyof Fields : never;
type FieldIn<Fields, Name> = Fields extends unknown ? Fields[Name & keyof Fields] : never;

type Entered = ShapeOf<DeclaredChannel['fields']>;
type UpdateShape = {
  [Name in NameIn<Entered>]: z.ZodType<z.output<FieldIn<Entered, Name>>, z.input<FieldIn<Entered, Name>>>;
};

const enteredFields = CHANNEL_TYPES.flatMap((kind) => Object.entries(channelDeclarationOf(kind).fields));
const updateShape = mergeFields(enteredFields.map(([name, { schema }]) => [name, withoutDefault(schema)]));

/** Omitted fields keep their values. The result is validated against the schema of the channel's type. */
export const channelUpdateSchema = z
  .strictObject({
    name: textLineSchema(100),
    ...commonSettingFields,
    disabled: z.boolean(),
    /** Zones whose admins manage it; null for a shared channel. Setting it also clears `needs_review`. */
    zones: z.array(z.string().max(64)).min(1, 'must name at least one zone, or be null').max(100).nullable(),
    ...(updateShape as UpdateShape),
  })
  // The types have different rules for these names, and the error of a plain union would quote the wrong type's rule.
  .extend({
    from: z.string().max(360),
    to: z.array(z.string().max(254)).max(100, 'must have at most 100 addresses'),
    token: webhookChannel.fields.token.schema.unwrap(),
    url: z.union(
      [webhookChannel.fields.url.schema, mqttChannel.fields.url.schema],
      'must be an http(s):// URL or, for MQTT, like mqtt://host:1883',
    ),
  })
  .partial();
export type ChannelUpdate = z.output<typeof channelUpdateSchema>;

type Stored = DeclaredChannel['fields'] | Extract<DeclaredChannel, { generated: unknown }>['generated'];
type Readable<Name> = Extract<FieldIn<Stored, Name>, { access: 'readable' }>;
type ValueOf<Name> = NonNullable<z.output<Readable<Name>['schema']>>;
type ReadableShape = {
  [Name in NameIn<Stored> as [Readable<Name>] extends [never] ? never : Name]: z.ZodType<ValueOf<Name>, ValueOf<Name>>;
};

/** The fields that some type declares `readable`, as the API returns them. */
export const readableChannelFields = mergeFields(
  CHANNEL_TYPES.flatMap((kind) => Object.entries(storedFieldsOf(kind)))
    .filter(([, { access }]) => access === 'readable')
    .map(([name, { schema }]) => [name, withoutChecks(valueSchemaOf(schema))]),
) as ReadableShape;
