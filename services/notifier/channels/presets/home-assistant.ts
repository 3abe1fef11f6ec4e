import { siteOf } from '../../messages/recipient-alert.ts';
import { escapeAndTruncate, toShortMessageText } from '../message-text.ts';
import { MACHINE_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';
import { buildTestWebhookBody } from './standard.ts';

/** A flat object, for `trigger.json` in an automation. */
export const homeAssistantPreset: WebhookPreset = {
  traits: MACHINE_CHANNEL_TRAITS,
  write(message) {
    const [content] = message.contents;
    if (content === undefined) return JSON.stringify(buildTestWebhookBody(message));
    const { alert, title, url, kind: event, reason } = content;
    const { id, status, severity, state, version } = alert;
    const text = escapeAndTruncate(toShortMessageText(message).text, 3000);
    return JSON.stringify({
      status,
      title: content.short?.title ?? title,
      message: text,
      severity,
      event,
      alert_id: id,
      url,
      state,
      version,
      reason,
      site: siteOf(alert),
      ...content.machineFields,
    });
  },
};
