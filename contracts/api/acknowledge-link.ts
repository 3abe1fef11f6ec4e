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
