import { z } from 'zod';
import { alertNoteSchema } from '../operations/alerts.ts';

/** Body of `POST /v1/acknowledgements`: the token from an email's acknowledge link. Needs no sign-in. */
export const acknowledgeByLinkSchema = alertNoteSchema.extend({ token: z.string().max(400) });
export type AcknowledgeByLinkRequest = z.output<typeof acknowledgeByLinkSchema>;

export const acknowledgedByLinkSchema = z.object({
  headline: z.string(),
  /** Username of whoever has acknowledged the alert. */
  acknowledged_by: z.string(),
  /** True if the alert was acknowledged before. Nothing is changed then, and the note is not saved. */
  already: z.boolean(),
});
export type AcknowledgedByLink = z.infer<typeof acknowledgedByLinkSchema>;

/** Body of `POST /v1/acknowledgements/preview`. A POST keeps the token out of URLs and logs. */
export const acknowledgeLinkPreviewRequestSchema = acknowledgeByLinkSchema.pick({ token: true });

export const acknowledgeLinkPreviewSchema = z.object({
  headline: z.string(),
  /** Name or id of the alert's device; null for an alert that is not about one device. */
  device: z.string().nullable(),
  /** Username of whoever has acknowledged the alert. */
  acknowledged_by: z.string().nullable(),
});
export type AcknowledgeLinkPreview = z.infer<typeof acknowledgeLinkPreviewSchema>;
