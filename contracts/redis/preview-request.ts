import { z } from 'zod';
import { channelPreviewQuerySchema } from '../api/channel-preview.ts';

/** Asks the notifiers for a `ChannelPreview`, which they publish as JSON on `redisChannels.previewReply(id)`. */
export const previewRequestSchema = channelPreviewQuerySchema.extend({
  id: z.uuid(),
  /** The alerts that the caller may see. */
  alerts: z.array(z.uuid()),
  /** The caller's zones; null for all. */
  zones: z.array(z.string()).readonly().nullable(),
});
export type PreviewRequest = z.output<typeof previewRequestSchema>;
