import { z } from 'zod';
import { severitySchema } from '../../core/alerts/alert.ts';
import { notificationRouteSchema } from '../operations/routes.ts';
import { timestampSchema } from './common.ts';

/** `/v1/channel-preview` */

/** As in a route. Without them, the installation's language and time zone apply. */
export const channelPreviewQuerySchema = z.object({
  language: notificationRouteSchema.shape.language,
  time_zone: notificationRouteSchema.shape.time_zone,
});
export type ChannelPreviewQuery = z.output<typeof channelPreviewQuerySchema>;

const previewMessageSchema = z.object({
  title: z.string(),
  text: z.string(),
  /** When the message was due. */
  at: timestampSchema,
  /** Null for the test message. */
  severity: severitySchema.nullable(),
  /** True if the message reports the end of its alert. */
  is_over: z.boolean(),
  can_acknowledge: z.boolean(),
});
export type PreviewMessage = z.infer<typeof previewMessageSchema>;

/**
 * The ntfy message for each of the caller's two latest alerts, newest first: its end or, while it is active, its start or
 * last rise in severity. Without alerts, the test message.
 */
export const channelPreviewSchema = z.object({ messages: z.array(previewMessageSchema) });
export type ChannelPreview = z.infer<typeof channelPreviewSchema>;
