import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { minIntensitySchema } from '../../core/alerts/warned-area.ts';
import { weeklyScheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { RULE_KINDS } from '../../core/detection/rules/rule-kinds.ts';
import { TAG_PATTERN } from '../../core/detection/rules/rule-parts.ts';
import { RESIDENT_LANGUAGES } from '../../core/residents/wording.ts';
import { usernameSchema } from './account.ts';
import { slugSchema } from './channels.ts';

const timeZone = weeklyScheduleSchema.shape.time_zone;

/** The users to notify. May be empty for channels with fixed recipients. */
export const routeRecipientsSchema = z.strictObject({
  people: z.array(usernameSchema).max(1000).default([]),
  /** Notifies every user with one of these roles. */
  roles: z
    .array(z.enum(['viewer', 'operator', 'admin']))
    .max(3)
    .default([]),
});
export type RouteRecipients = z.output<typeof routeRecipientsSchema>;

export const routeChannelsSchema = z.array(slugSchema).min(1, 'must name at least one channel').max(10);

export const MAX_ROUTE_ZONES = 100;

/** For the route of a new phone. `Severe` is the default severity of a limit, and of the offline switch. */
export const PHONE_REMINDERS = { remind_every_s: 1800, remind_min_severity: 'Severe' } as const;

const FORMULA_KIND_HINT =
  'the alerts of formulas match the kind threshold: write "threshold", or name the formula rules in "rules"';

export const notificationRouteSchema = z.strictObject({
  name: z
    .string()
    .trim()
    .max(100)
    .regex(/^\P{Cc}*$/u, 'must be one line, without control characters')
    .default(''),
  /** Lowest matching severity; omit to match all. */
  min_severity: severitySchema.optional(),
  /**
   * For earthquakes, the lowest intensity expected in the route's and the recipient's zones. Other alerts ignore it.
   */
  min_intensity: minIntensitySchema.optional(),
  /** Matches alerts in any of these zones; omit to match all. */
  zones: z.array(z.string().max(64)).min(1).max(MAX_ROUTE_ZONES).optional(),
  /** Rule ids to match; omit to match all. */
  rules: z.array(z.string().max(64)).min(1).max(100).optional(),
  /** Matches alerts about a device with any of these tags; omit to match all. Quorum alerts have no such device. */
  tags: z.array(z.string().regex(TAG_PATTERN, 'letters, digits and _ . -, at most 64')).min(1).max(100).optional(),
  /** Rule kinds to match, such as `quorum` for earthquakes; omit to match all. `threshold` includes formulas. */
  kinds: z
    .array(
      z
        .enum(RULE_KINDS)
        .exclude(['formula'], { error: ({ input }) => (input === 'formula' ? FORMULA_KIND_HINT : undefined) }),
    )
    .min(1)
    .optional(),
  status: z
    .array(capStatusSchema)
    .min(1)
    .default(() => ['Actual' as const]),
  /** Whether the route gets public drills. Omit for the default, which depends on `status` and the channel. */
  drills: z.boolean().optional(),
  /** Hours during which the route notifies; omit for always. */
  schedule: weeklyScheduleSchema.optional(),
  /** Language for recipients who have none of their own; omit to use the installation's. */
  language: z.enum(RESIDENT_LANGUAGES).optional(),
  /**
   * Time zone for times in notifications and for `summary_at`. With `UTC`, notifications show the installation's time
   * zone; `Etc/UTC` always shows UTC.
   */
  time_zone: timeZone.default('UTC'),
  to: routeRecipientsSchema.default(() => ({ people: [], roles: [] })),
  channels: routeChannelsSchema,
  /** True sends through all channels; false uses the first that works. */
  every_channel: z.boolean().default(false),
  /**
   * Whether to notify when an alert is resolved. Defaults to true for a new route, and to the stored value on
   * replacement.
   */
  all_clear: z.boolean().optional(),
  /** Whether recipients can acknowledge an alert with the link in their email or the button in ntfy, without signing in and with any role. */
  acknowledge_by_link: z.boolean().optional(),
  /** Whether an earthquake message is an emergency only if the expected shaking calls for taking cover. */
  urgency_by_shaking: z.boolean().optional(),
  /** Whether people get each alert of a value that keeps crossing its limit, instead of one message for all. */
  every_crossing: z.boolean().optional(),
  /** Time of day for a daily digest, which replaces immediate notifications. */
  summary_at: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'must be a time of day, such as 08:00')
    .optional(),
  /**
   * Alerts beyond `after` within the window are grouped into one notification at its end. Machine receivers still get
   * each alert.
   */
  storm: z
    .strictObject({ after: z.int().min(1).max(1000), within_s: z.int().min(1).max(86_400) })
    .default({ after: 10, within_s: 60 }),
  /** Reminder interval while the alert is active and unacknowledged. */
  remind_every_s: z.int().min(60).max(604_800).optional(),
  /** Lowest severity that gets those reminders; omit for all. */
  remind_min_severity: severitySchema.optional(),
  /** Whom to notify if the alert is still unacknowledged `after_s` seconds after it began. */
  escalation: z
    .array(
      z.strictObject({
        after_s: z.int().min(1).max(604_800),
        /** Defaults to nobody, for channels with a fixed destination. */
        to: routeRecipientsSchema.default(() => ({ people: [], roles: [] })),
        channels: routeChannelsSchema.optional(),
      }),
    )
    .max(10)
    .default(() => []),
});
export type NotificationRoute = z.output<typeof notificationRouteSchema>;

export const newRouteSchema = notificationRouteSchema.extend({ id: slugSchema.optional() });
export type NewNotificationRoute = z.output<typeof newRouteSchema>;
