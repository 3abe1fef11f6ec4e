import { z } from 'zod';
import { alertNoteSchema } from '../operations/alerts.ts';
import { alertDetailsSchema } from './alerts.ts';

/** Body of `POST /v1/acknowledgements`: the token from an acknowledge link. Needs no sign-in. */
export const acknowledgeByLinkSchema = alertNoteSchema.extend({ token: z.string().max(400) });
export type AcknowledgeByLinkRequest = z.output<typeof acknowledgeByLinkSchema>;

const groupFields = {
  group: z
    .object({ alerts: z.int(), outages: z.int(), devices: z.int().describe('The silent devices of these outages') })
    .optional()
    .describe(
      'For the link of a summary or an outage: what it acknowledges, or if nothing is left, what is acknowledged',
    ),
  crossings: z.int().optional().describe('For a value that keeps crossing its limit. Later crossings are covered too'),
};

export const acknowledgedByLinkSchema = z.object({
  headline: z.string(),
  ...groupFields,
  /** The username or channel that has acknowledged the alert. */
  acknowledged_by: z.string(),
  /** True if the alert was acknowledged before. Nothing is changed then, and the note is not saved. */
  already: z.boolean(),
});
export type AcknowledgedByLink = z.infer<typeof acknowledgedByLinkSchema>;

/** Body of `POST /v1/acknowledgements/preview`. A POST keeps the token out of URLs and logs. */
export const acknowledgeLinkPreviewRequestSchema = acknowledgeByLinkSchema.pick({ token: true }).extend({
  /** Adds `alert` and `can_sign_in` to the reply, and answers for an ended alert too. */
  with_alert: z.boolean().optional(),
});

/** What a link discloses: no comments, notes, recipients or other alerts. */
export const linkedAlertSchema = alertDetailsSchema.pick({
  state: true,
  severity: true,
  status: true,
  headline: true,
  instruction: true,
  rule: true,
  device: true,
  site: true,
  near: true,
  began_at: true,
  first_crossing_at: true,
  settles_at: true,
  ended_at: true,
  end_reason: true,
  past: true,
  acknowledged: true,
  agreement: true,
  strongest: true,
  excursion: true,
  formula: true,
  wave: true,
  shaking: true,
});
export type LinkedAlert = z.infer<typeof linkedAlertSchema>;

export const acknowledgeLinkPreviewSchema = z.object({
  headline: z.string(),
  /** Name or id of the alert's device; null for an alert that is not about one device. */
  device: z.string().nullable(),
  /** The username or channel that has acknowledged the alert. */
  acknowledged_by: z.string().nullable(),
  ...groupFields,
  /** Absent for a `group`. */
  alert: linkedAlertSchema.optional(),
  /** False if the link is that of an account which has no password and has never signed in. */
  can_sign_in: z.boolean().optional(),
});
export type AcknowledgeLinkPreview = z.infer<typeof acknowledgeLinkPreviewSchema>;
