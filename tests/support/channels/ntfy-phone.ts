import assert from 'node:assert/strict';
import { z } from 'zod';
import { eventually } from '../eventually.ts';

const buttonSchema = z.object({
  label: z.string(),
  url: z.string(),
  method: z.string().optional(),
  headers: z.record(z.string(), z.string()).optional(),
  body: z.string().optional(),
  clear: z.boolean(),
});
export type NtfyButton = z.infer<typeof buttonSchema>;

const messageSchema = z.object({
  title: z.string(),
  message: z.string(),
  priority: z.number(),
  sequence_id: z.string().optional(),
  click: z.string().optional(),
  actions: z.array(buttonSchema).optional(),
});
export type NtfyMessage = z.infer<typeof messageSchema>;

/** What a subscriber of the topic has received. */
export async function readTopic(topicUrl: string): Promise<NtfyMessage[]> {
  const lines = (await (await fetch(`${topicUrl}/json?poll=1`)).text()).split('\n').filter(Boolean);
  return lines.map((line) => messageSchema.parse(JSON.parse(line)));
}

export const untilMessage = (topicUrl: string, title: RegExp, deadlineMs?: number): Promise<NtfyMessage> =>
  eventually(
    async () =>
      (await readTopic(topicUrl)).findLast((each) => title.test(each.title)) ?? assert.fail(`no message ${title}`),
    deadlineMs,
  );

export const buttonOf = ({ actions }: NtfyMessage): NtfyButton => actions?.[0] ?? assert.fail('there is no button');

export async function press({ url, method = 'POST', headers = {}, body = '' }: NtfyButton): Promise<void> {
  const response = await fetch(url, { method, headers, body });
  assert.equal(response.status, 200, await response.text());
}
