/** `GET /v1/alerts/{id}/notifications` */
import { z } from 'zod';
import { timestampSchema } from './common.ts';

/** The messages that went out together, for one reason and by one type of channel. */
const noticeSchema = z.object({
  alert: z.string().describe('The alert of the incident that the messages are about.'),
  occasion: z
    .enum(['start', 'update', 'escalation', 'reminder', 'end', 'missed'])
    .describe('`missed`: the recipients first heard of the alert after its end.'),
  in_summary: z.boolean().describe('The messages were part of a summary.'),
  outcome: z
    .enum(['delivered', 'partial', 'waiting', 'retrying', 'failed', 'skipped'])
    .describe("`partial`: only some of a channel's addresses accepted the message."),
  via: z.string().describe("The channel's type, or a webhook's preset."),
  at: timestampSchema.describe('When the first message arrived or, if it has not, when it is or was due.'),
  last_at: timestampSchema.describe('The same for the last message.'),
  messages: z.int(),
  repeat: z.boolean().describe('All of the recipients are also in earlier items of the same kind.'),
  names: z.array(z.string()).describe('Up to five of the people and channels whose names the caller may see.'),
  unnamed: z
    .object({ people: z.int(), channels: z.int(), subscribers: z.int() })
    .describe('The other recipients. A channel with its own addresses counts once.'),
  reason: z.string().nullable().describe('Why the messages did not arrive. Null for a caller who may not see names.'),
});
export type Notice = z.infer<typeof noticeSchema>;

export const noticesSchema = z.object({
  items: z.array(noticeSchema),
  expired: z.literal(true).optional().describe('The alert is older than the retention period of deliveries.'),
});
export type Notices = z.infer<typeof noticesSchema>;
