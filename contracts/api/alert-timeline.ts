import { z } from 'zod';
import { capStatusSchema, endReasonSchema, severitySchema } from '../../core/alerts/alert.ts';
import { causeFields, concernField } from './alert-causes.ts';
import { alertSchema, alertsQuerySchema, alertStateSchema } from './alerts.ts';
import { namedRefSchema, timestampSchema } from './common.ts';

/** `/v1/alerts/timeline` */

export const DEFAULT_LANES = 50;
export const MAX_LANES = 1000;
/** More incidents in one lane could not be told apart on a screen. */
export const MAX_LANE_INCIDENTS = 40;

export const timelineQuerySchema = alertsQuerySchema.pick({ status: true, zone: true }).extend({
  from: timestampSchema,
  /** Defaults to now. */
  to: timestampSchema.optional(),
  /** How many lanes with incidents to return. Those of rules are chosen first, and then the most urgent. */
  lanes: z.coerce.number().int().min(1).max(MAX_LANES).default(DEFAULT_LANES),
  group: z.literal('cause').optional().describe('Lists and counts an outage or a recurrence as one incident'),
});

/** Only the 40 most urgent incidents of a timeline have `excursion`, `formula`, `near` and `magnitude`. */
const timelineIncidentSchema = alertSchema.pick({ excursion: true, formula: true }).extend({
  /** The first of its alerts that the caller may see. For a `telltale` outage, which has none, the outage. */
  id: z.string(),
  headline: z.string(),
  state: alertStateSchema,
  /** Why it ended, unless its value recovered. Only for an incident of one device. */
  end_reason: endReasonSchema.optional(),
  /** The highest severity of its alerts. */
  severity: severitySchema,
  status: capStatusSchema,
  started_at: timestampSchema,
  ended_at: timestampSchema.nullable(),
  /** Present while it waits for an acknowledgement, and after its end if nobody acknowledged it. */
  unacknowledged: z.literal(true).optional(),
  /** Present once an escalation was due and tried. */
  escalated: z.literal(true).optional(),
  /** For an alert without a device: the nearest town or named place. */
  near: z.string().optional(),
  magnitude: z.number().optional(),
  ...concernField,
  outage: causeFields.outage,
  crossings: causeFields.crossings,
});
export type TimelineIncident = z.infer<typeof timelineIncidentSchema>;

/** Start and end in Unix milliseconds, severity, status, and whether it is unacknowledged. */
const briefIncidentSchema = z.tuple([z.number(), z.number().nullable(), severitySchema, capStatusSchema, z.boolean()]);
export type BriefIncident = z.infer<typeof briefIncidentSchema>;

const timelineLaneSchema = namedRefSchema.extend({
  /** A rule's lane has the incidents that are not about one device that the caller may see. Its name is their headline. */
  kind: z.enum(['device', 'rule']),
  /** With `group=cause`: this lane of the kind `rule` has the outages of a gateway or site, or of `network` or `telltale`. */
  outages: z.literal(true).optional(),
  /**
   * Set on a rule's lane if all its incidents are about devices that the caller can no longer see, because they were
   * deleted or have left the caller's zones.
   */
  devices_hidden: z.literal(true).optional(),
  site: z.string().nullable(),
  /** When the device was added. Null for a rule. */
  added_at: timestampSchema.nullable(),
  /** Oldest first. Of more than 40, only the three most urgent. */
  incidents: z.array(timelineIncidentSchema),
  /** Of more than 40 incidents, all in brief; otherwise empty. */
  crowd: z.array(briefIncidentSchema),
  maintenance: z.array(z.object({ starts_at: timestampSchema, ends_at: timestampSchema })),
});
export type TimelineLane = z.infer<typeof timelineLaneSchema>;

export const timelineSchema = z.object({
  from: timestampSchema,
  to: timestampSchema,
  /** These also count the incidents of omitted lanes. */
  totals: z.object({
    incidents: z.int(),
    active: z.int(),
    escalated: z.int(),
    /** Incidents that were cancelled, or ended by a change of limits or a calibration, are neither active nor resolved. */
    resolved: z.int(),
    median_resolved_s: z.number().nullable(),
    devices: z.int(),
    devices_with_incidents: z.int(),
  }),
  /** Rules and outages first, then devices by site and name. Devices without incidents are listed if there are at most 50 devices. */
  lanes: z.array(timelineLaneSchema),
  omitted_lanes: z.int(),
  /** The period has more than 20,000 incidents, and the oldest are neither listed nor counted. */
  truncated: z.boolean(),
});
export type Timeline = z.infer<typeof timelineSchema>;
