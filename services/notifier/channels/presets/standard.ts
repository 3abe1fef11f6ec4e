import type { AlertMessageContent } from '../../messages/alert-content.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import { isFullAlert } from '../../messages/recipient-alert.ts';
import { toMessageText } from '../message-text.ts';
import { MACHINE_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

/** Cache of serialised bodies: in an alert storm, many receivers get the same one. */
const cache = new WeakMap<AlertMessageContent, { readonly event: string; readonly body: string }>();

export const standardWebhookPreset: WebhookPreset = {
  traits: MACHINE_CHANNEL_TRAITS,
  write(message) {
    const [content] = message.contents;
    const due = new Date(message.dueMs).toISOString();
    if (content === undefined)
      return JSON.stringify({ type: 'channel.test', timestamp: due, data: buildTestWebhookBody(message) });
    const { alert, title, url, reason } = content;
    const event = message.purpose === 'alert' ? content.kind : message.purpose;
    const cached = cache.get(content);
    if (cached?.event === event) return cached.body;
    const body = JSON.stringify({
      type: `alert.${event}`,
      timestamp: isFullAlert(alert) ? alert.updated_at : due,
      data: {
        status: alert.status,
        state: alert.state,
        version: alert.version,
        reason,
        title,
        url,
        alert,
        ...content.machineFields,
      },
    });
    cache.set(content, { event, body });
    return body;
  },
};

export function buildTestWebhookBody(message: OutgoingMessage): object {
  const { title, text } = toMessageText(message);
  return { status: message.notice?.status, title, message: text };
}
