import { z } from 'zod';
import { emailSchema } from '../operations/account.ts';
import { CHANNEL_TYPES, newChannelSchema, readableChannelFields } from '../operations/channels.ts';
import { notificationRouteSchema } from '../operations/routes.ts';
import { capStatusSchema, severitySchema, transitionKindSchema } from '../../core/alerts/alert.ts';
import { DAY_MS } from '../../core/time/units.ts';
import { timestampSchema, namedRefSchema, pageSchemaOf, pageQuerySchema } from './common.ts';

/** `/v1/channels`, `/v1/routes`, `/v1/deliveries` */

/** Channel kind in deliveries and drills, where every type that calls an HTTP API counts as `webhook`. */
export const channelKindSchema = z.enum(['email', 'webhook', 'push']);

/** Secrets and addresses are reported only as present or absent. A field that is null is left out. */
const channelSettingsSchema = z
  .object(readableChannelFields)
  .extend({
    /** Null for a mail server without a login. */
    user: z.string().nullable(),
    /** Open to languages that a later release adds. */
    language: z.string(),
    /** Number of fixed recipients. */
    recipients: z.int(),
    /** Fixed recipients; only for admins who manage the channel. */
    to: z.array(z.string()),
    has_password: z.boolean(),
    has_token: z.boolean(),
    oauth: z.object({ token_url: z.string(), client_id: z.string(), scope: z.string().optional() }),
    /** Absent if the channel type's default applies. */
    concurrency: z.int(),
    rate_per_minute: z.int(),
  })
  .partial();

export const channelSchema = z.object({
  id: z.string(),
  name: z.string(),
  kind: z.enum(CHANNEL_TYPES),
  version: z.int(),
  /** Zones whose admins manage the channel; null for a shared channel, which global admins manage. */
  zones: z.array(z.string()).nullable(),
  /**
   * True if a zone admin chose the destination. The channel sends no sign-in links until a global admin sets `zones`.
   */
  needs_review: z.boolean(),
  /** Present for an operator's own phone: their username. Its zones are those of that account. */
  owner: z.string().optional(),
  /** Present if the channel is shared with zones outside the caller's. */
  read_only: z.literal(true).optional(),
  /** Present when the receiver also reports success for messages that it drops, so a person must confirm a test. */
  unconfirmed: z.literal(true).optional(),
  /** Display text: the host of the SMTP server or receiver or, for push, the number of subscribed devices. */
  where: z.string(),
  disabled: z.boolean(),
  /** Whether it carries health notices while enabled. Without fixed recipients, they go to the global admins' addresses. */
  health_notices: z.boolean(),
  /** `untried` until the first delivery; `well` means healthy. */
  state: z.enum(['untried', 'well', 'failing', 'disabled']),
  failing_since: timestampSchema.nullable(),
  /** Human-readable reason why deliveries fail. */
  failure: z.string().nullable(),
  last: z.object({ at: timestampSchema, failure: z.string().nullable() }).nullable(),
  /** Success of each of the last 24 attempts, oldest first. */
  recent: z.array(z.boolean()),
  /** Median delay of recent deliveries, from due time to hand-over. */
  half_within_s: z.number().nullable(),
  settings: channelSettingsSchema,
});
export type Channel = z.infer<typeof channelSchema>;
export const channelsSchema = pageSchemaOf(channelSchema);

/**
 * Response of `POST /v1/channels` and `POST /v1/channels/{id}/secret`. The webhook signing secret is shown only once.
 */
export const channelWithSecretSchema = z.object({ channel: channelSchema, secret: z.string().nullable() });
export const addChannelSchema = newChannelSchema;

export const channelTestQuerySchema = z.object({
  /** For the presets `standard` and `home-assistant`: an earthquake with the status `Test`, and its end 10 s later. */
  earthquake: z.stringbool().optional(),
});

/** Response of `POST /v1/channels/{id}/test`. Poll `GET /v1/deliveries/{id}` for the result. */
export const channelTestResponseSchema = z.object({
  delivery: z.string(),
  /** If the caller has no email address: the username of the route's recipient who gets the test instead. */
  sent_to: z.string().optional(),
});

export const accountRecoveryRequestSchema = z.strictObject({ email: emailSchema });

/** Response of `GET /v1/me/push`: the push channels' public keys and the user's subscribed devices. */
export const userPushSettingsSchema = z.object({
  channels: z.array(namedRefSchema.extend({ public_key: z.string() })),
  devices: z.array(z.object({ id: z.string(), label: z.string(), created_at: timestampSchema })),
});
export type UserPushSettings = z.infer<typeof userPushSettingsSchema>;

export const addedPushSubscriptionSchema = z.object({ id: z.string() });

export const rotateSecretSchema = z.strictObject({
  /** How long requests are also signed with the old secret. */
  overlap_s: z.int().min(0).max(2_592_000).default(86_400),
});

export const routeListItemSchema = notificationRouteSchema.extend({
  id: z.string(),
  version: z.int(),
  disabled: z.boolean(),
  /** Number of alerts in the last 30 days that match the route. */
  alerts: z.int(),
  /** Usernames of the people who unsubscribed from the route's emails. */
  without_mails: z.array(z.string()),
  /** Present if the route also covers zones outside the caller's. */
  read_only: z.literal(true).optional(),
});
/** Present if the route would reach nobody, or names a rule that does not exist. */
const routeWarnings = { warnings: z.array(z.string()).optional() };
export const savedRouteSchema = routeListItemSchema.extend(routeWarnings);
export type NotificationRouteListItem = z.infer<typeof routeListItemSchema>;
export const routesSchema = pageSchemaOf(routeListItemSchema);

export const updateRouteSchema = z.strictObject({
  route: notificationRouteSchema.optional(),
  disabled: z.boolean().optional(),
});

/** Response of `POST /v1/routes/preview`: how many alerts the route would have matched in the last 30 days. */
export const routePreviewSchema = z.object({
  alerts: z.int(),
  days: z.int(),
  /** The zones that the route gives an account which follows its routes; null for all. */
  recipient_zones: z.array(z.string()).nullable().optional(),
  ...routeWarnings,
});

/** A week with a change of summer time is an hour longer. */
const MAX_COVERAGE_DAYS = 8;

export const routeCoverageQuerySchema = z
  .object({ from: z.iso.datetime({ offset: true }), to: z.iso.datetime({ offset: true }) })
  .refine(
    ({ from, to }) =>
      Date.parse(from) < Date.parse(to) && Date.parse(to) - Date.parse(from) <= MAX_COVERAGE_DAYS * DAY_MS,
    { path: ['to'], error: `must be after from, by at most ${MAX_COVERAGE_DAYS} days` },
  );

const spansSchema = z.array(z.object({ from: timestampSchema, to: timestampSchema }));

/** Response of `GET /v1/route-coverage`: when real alerts notify somebody at once, with the present routes. */
export const routeCoverageSchema = z.object({
  /** Each route's hours. They are empty if it is disabled, reaches nobody, or sends only a daily summary. */
  routes: z.array(z.object({ id: z.string(), spans: spansSchema })),
  /** When none of them is on duty. */
  nobody: spansSchema,
  /** When a route is on duty, but some rule's Moderate or higher alerts reach nobody. */
  partly: spansSchema,
  /** The titles of those rules. */
  partly_rules: z.array(z.string()),
});
export type RouteCoverage = z.infer<typeof routeCoverageSchema>;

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
  /** Equals the `webhook-id` header, or the first part of an email's `Message-ID`. */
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
  channel: namedRefSchema.extend({ kind: channelKindSchema }),
  /** Null for a channel with fixed recipients. */
  recipient: z.object({ handle: z.string(), name: z.string() }).nullable(),
  /** Opaque; equal for all messages about one alert to one person, subscriber or channel with its own recipients. */
  recipient_key: z.string(),
  state: deliveryStateSchema,
  /** Why the delivery has not succeeded yet, or was skipped. */
  reason: z.string().nullable(),
  attempts: z.array(z.object({ at: timestampSchema, took_ms: z.int(), failure: z.string().nullable() })),
  created_at: timestampSchema,
  /** When the notification became due, even if no notifier ran then. Its delay counts from here. */
  first_due_at: timestampSchema.optional(),
  /** Time of the next attempt of a waiting delivery. */
  due_at: timestampSchema.nullable(),
  done_at: timestampSchema.nullable(),
});
export type Delivery = z.infer<typeof deliverySchema>;
export const deliveriesSchema = pageSchemaOf(deliverySchema);

export const deliveriesQuerySchema = pageQuerySchema.extend({
  alert: z.uuid().optional(),
  cause: z.uuid().optional().describe('The messages about this outage or recurrence as a whole'),
  channel: z.string().max(64).optional(),
  route: z.string().max(64).optional(),
  drill: z.string().max(64).optional(),
  state: deliveryStateSchema.optional(),
});
