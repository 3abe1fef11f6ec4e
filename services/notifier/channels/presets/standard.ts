import { PUBLIC_DRILL_RULE } from '../../../../core/residents/audience.ts';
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
        ...expectedShakingFields(content),
      },
    });
    cache.set(content, { event, body });
    return body;
  },
};

/** For an earthquake: the magnitude and the shaking expected in the receiver's zone. Unknown values are omitted. */
export function expectedShakingFields({ alert, earthquake }: AlertMessageContent): object {
  const { intensity, warning } = earthquake?.places.find(({ isOwn }) => isOwn) ?? {};
  const [arrivalMs, endsMs] = [warning?.deadlineMs, earthquake?.warning.endsMs];
  return {
    drill: (isFullAlert(alert) && alert.rule.id === PUBLIC_DRILL_RULE) || undefined,
    magnitude: earthquake?.magnitude,
    intensity: intensity && Math.floor(intensity * 10) / 10,
    arrives_at: arrivalMs && new Date(arrivalMs).toISOString(),
    shaking_ends_at: endsMs && new Date(endsMs).toISOString(),
  };
}

export function buildTestWebhookBody(message: OutgoingMessage): object {
  const { title, text } = toMessageText(message);
  return { status: message.notice?.status, title, message: text };
}
