import { z } from 'zod';
import { capStatusSchema, severitySchema } from '../../core/alerts/alert.ts';
import { minIntensitySchema } from '../../core/alerts/warned-area.ts';
import { scheduleSchema } from '../../core/detection/rules/active-hours.ts';
import { handleSchema } from './account.ts';
import { slugSchema } from './channels.ts';

const timeZone = scheduleSchema.shape.time_zone;

/** People of the platform. Channels that know their own recipients need none. */
export const audienceSchema = z.strictObject({
  people: z.array(handleSchema).max(1000).default([]),
  /** Everybody who has the role. */
  roles: z
    .array(z.enum(['viewer', 'operator', 'admin']))
    .max(3)
    .default([]),
});
export type Audience = z.output<typeof audienceSchema>;

export const channelsOfRoute = z.array(slugSchema).min(1, 'names at least one channel').max(10);

/** Who is told of which alerts, by which channels. */
export const routeSchema = z.strictObject({
  name: z
    .string()
    .trim()
    .max(100)
    .regex(/^\P{Cc}*$/u, 'is one line, without control characters')
    .default(''),
  /** This and above; left out for all. */
  min_severity: severitySchema.optional(),
  /** Of earthquakes: the lowest intensity expected in the route's and the recipient's zones. Other alerts ignore it. */
  min_intensity: minIntensitySchema.optional(),
  /** In one of them; left out for everywhere. */
  zones: z.array(z.string().max(64)).min(1).max(100).optional(),
  /** By their ids; left out for all. */
  rules: z.array(z.string().max(64)).min(1).max(100).optional(),
  /** Of rules, such as `quorum` for earthquakes; left out for all. */
  kinds: z
    .array(z.enum(['threshold', 'rate', 'deviation', 'absence', 'geofence', 'quorum']))
    .min(1)
    .optional(),
  status: z
    .array(capStatusSchema)
    .min(1)
    .default(() => ['Actual' as const]),
  /** Hours in which it tells; left out for always. */
  schedule: scheduleSchema.optional(),
  /** In which its messages say times, and in which `summary_at` is meant. */
  time_zone: timeZone.default('UTC'),
  to: audienceSchema.default(() => ({ people: [], roles: [] })),
  channels: channelsOfRoute,
  /** False: by the first channel that works. True: by all of them. */
  every_channel: z.boolean().default(false),
  /** Whether people are told when an alert ends. True for a new route; when a route is replaced without it, it is kept. */
  all_clear: z.boolean().optional(),
  /** A time of day: everything of a day in one message, and not when it happens. */
  summary_at: z
    .string()
    .regex(/^([01]\d|2[0-3]):[0-5]\d$/, 'is a time of day, such as 08:00')
    .optional(),
  /** When more than `after` alerts come within the time, the others come in one message at its end. Programs are told each. */
  storm: z
    .strictObject({ after: z.int().min(1).max(1000), within_s: z.int().min(1).max(86_400) })
    .default({ after: 10, within_s: 60 }),
  /** While it goes on and nobody looks after it. */
  remind_every_s: z.int().min(60).max(604_800).optional(),
  /** Who is told when nobody looks after it within a time from its beginning. */
  escalation: z
    .array(
      z.strictObject({
        after_s: z.int().min(1).max(604_800),
        /** Defaults to nobody, for channels with a fixed destination. Always stored: release 38b2dba requires it. */
        to: audienceSchema.default(() => ({ people: [], roles: [] })),
        channels: channelsOfRoute.optional(),
      }),
    )
    .max(10)
    .default(() => []),
});
export type Route = z.output<typeof routeSchema>;

export const newRouteSchema = routeSchema.extend({ id: slugSchema.optional() });
export type NewRoute = z.output<typeof newRouteSchema>;
