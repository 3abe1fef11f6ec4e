import { z } from 'zod';
import { emailSchema } from '../operations/account.ts';
import { PRESETS } from '../operations/channel-types/webhook.ts';
import { CHANNEL_TYPES, newChannelSchema } from '../operations/channels.ts';
import { routeSchema } from '../operations/routes.ts';
import { capStatusSchema, severitySchema, transitionKindSchema } from '../../core/alerts/alert.ts';
import { momentSchema, namedSchema, pageOf, pageQuerySchema } from './parts.ts';

/** `/v1/channels`, `/v1/routes`, `/v1/deliveries` */

/** In deliveries and drills, where every type that calls an HTTP API counts as `webhook`. */
export const channelKindSchema = z.enum(['email', 'webhook', 'push']);

export const channelSchema = z.object({
  id: z.string(),
  name: z.string(),
  kind: z.enum(CHANNEL_TYPES),
  version: z.int(),
  /** Zones whose admins manage it; null for a shared channel, which global admins manage. */
  zones: z.array(z.string()).nullable(),
  /** A zone admin chose its destination: it carries no sign-in links until a global admin sets `zones`. */
  needs_review: z.boolean(),
  /** Present when it is shared with zones that the caller does not hold. */
  read_only: z.literal(true).optional(),
  /** Present when the receiver also reports success for messages that it drops, so a person must confirm a test. */
  unconfirmed: z.literal(true).optional(),
  /** Host of the mail server or the receiver, for people; of push how many browsers and apps it reaches. */
  where: z.string(),
  disabled: z.boolean(),
  /** `untried` until something was told by it. */
  state: z.enum(['untried', 'well', 'failing', 'disabled']),
  failing_since: momentSchema.nullable(),
  /** Why nothing arrives, in words for people. */
  failure: z.string().nullable(),
  last: z.object({ at: momentSchema, failure: z.string().nullable() }).nullable(),
  /** Whether each of the last 24 attempts went well, the oldest first. */
  recent: z.array(z.boolean()),
  /** Half of what it told lately was handed over within this time, from the moment when it was due. */
  half_within_s: z.number().nullable(),
  /** What it is set to; of secrets and addresses whether there are any. */
  settings: z.object({
    host: z.string().optional(),
    port: z.int().optional(),
    security: z.enum(['tls', 'starttls', 'none']).optional(),
    user: z.string().nullable().optional(),
    from: z.string().optional(),
    /** Addresses that it always writes to. */
    recipients: z.int().optional(),
    preset: z.enum(PRESETS).optional(),
    /** Fixed recipients; only for admins who manage the channel. */
    to: z.array(z.string()).optional(),
    contact: z.string().optional(),
    /** Of web push, for `pushManager.subscribe`. */
    public_key: z.string().optional(),
    has_password: z.boolean().optional(),
    has_token: z.boolean().optional(),
    oauth: z.object({ token_url: z.string(), client_id: z.string(), scope: z.string().optional() }).optional(),
    ca: z.string().optional(),
    api_url: z.string().optional(),
    account_sid: z.string().optional(),
    retry_s: z.int().optional(),
    expire_s: z.int().optional(),
    /** Absent while the default of its type applies. */
    concurrency: z.int().optional(),
    rate_per_minute: z.int().optional(),
  }),
});
export type Channel = z.infer<typeof channelSchema>;
export const channelsSchema = pageOf(channelSchema);

/** `POST /v1/channels`, and `POST /v1/channels/{id}/secret`: what a webhook is signed with is told this once. */
export const newChannelReplySchema = z.object({ channel: channelSchema, secret: z.string().nullable() });
export const addChannelSchema = newChannelSchema;

/** `POST /v1/channels/{id}/test`: `GET /v1/deliveries/{id}` says what became of it. */
export const triedChannelSchema = z.object({ delivery: z.string() });

/** `POST /v1/recoveries` */
export const recoverySchema = z.strictObject({ email: emailSchema });

/** `GET /v1/me/push`: keys to subscribe with, and the browsers and apps that are subscribed. */
export const ownPushSchema = z.object({
  channels: z.array(namedSchema.extend({ public_key: z.string() })),
  devices: z.array(z.object({ id: z.string(), label: z.string(), created_at: momentSchema })),
});
export type OwnPush = z.infer<typeof ownPushSchema>;

export const addedPushSchema = z.object({ id: z.string() });

export const rotateSecretSchema = z.strictObject({
  /** How long what is sent is signed with the old one too. */
  overlap_s: z.int().min(0).max(2_592_000).default(86_400),
});

export const listedRouteSchema = routeSchema.extend({
  id: z.string(),
  version: z.int(),
  disabled: z.boolean(),
  /** Alerts of the last 30 days that it has told, or would have. */
  alerts: z.int(),
  /** Handles of those who have stopped its mails. */
  without_mails: z.array(z.string()),
  /** Present when it is shared with zones that the caller does not hold. */
  read_only: z.literal(true).optional(),
});
/** Present if the route would reach nobody, or names a rule that does not exist. */
const routeWarnings = { warnings: z.array(z.string()).optional() };
export const savedRouteSchema = listedRouteSchema.extend(routeWarnings);
export type ListedRoute = z.infer<typeof listedRouteSchema>;
export const routesSchema = pageOf(listedRouteSchema);

/** `PATCH /v1/routes/{id}` */
export const changeRouteSchema = z.strictObject({ route: routeSchema.optional(), disabled: z.boolean().optional() });

/** `POST /v1/routes/preview`: what a route would have told in the last 30 days. */
export const routePreviewSchema = z.object({ alerts: z.int(), days: z.int(), ...routeWarnings });

export const deliveryStateSchema = z.enum(['waiting', 'delivered', 'failed', 'skipped']);
export const deliveryPurposeSchema = z.enum([
  'alert',
  'escalation',
  'reminder',
  'summary',
  'test',
  'drill',
  'proof',
  'account',
  'subscription',
]);
export type DeliveryPurpose = z.infer<typeof deliveryPurposeSchema>;

export const deliverySchema = z.object({
  /** `webhook-id`, or the first part of a `Message-ID`. */
  id: z.string(),
  purpose: deliveryPurposeSchema,
  alert: z
    .object({
      id: z.string(),
      version: z.int(),
      kind: transitionKindSchema,
      severity: severitySchema,
      headline: z.string().nullable(),
      status: capStatusSchema.nullable(),
    })
    .nullable(),
  route: z.string().nullable(),
  channel: namedSchema.extend({ kind: channelKindSchema }),
  /** Name of somebody; null for a channel that has its own recipients. */
  recipient: z.object({ handle: z.string(), name: z.string() }).nullable(),
  /** Opaque; equal for all messages about one alert to one person, subscriber or channel with its own recipients. */
  recipient_key: z.string(),
  state: deliveryStateSchema,
  /** Why it has not arrived so far, or was not sent. */
  reason: z.string().nullable(),
  attempts: z.array(z.object({ at: momentSchema, took_ms: z.int(), failure: z.string().nullable() })),
  created_at: momentSchema,
  /** Of the next attempt, while it waits. */
  due_at: momentSchema.nullable(),
  done_at: momentSchema.nullable(),
});
export type Delivery = z.infer<typeof deliverySchema>;
export const deliveriesSchema = pageOf(deliverySchema);

export const deliveriesQuerySchema = pageQuerySchema.extend({
  alert: z.uuid().optional(),
  channel: z.string().max(64).optional(),
  route: z.string().max(64).optional(),
  drill: z.string().max(64).optional(),
  state: deliveryStateSchema.optional(),
});
