/** Health notices as programs get them. They share no type or state with alerts, so that no program takes one for an alert. */
import type { OutgoingMessage } from '../messages/message.ts';
import { escapeAndTruncate, toMessageText } from './message-text.ts';

/** `recovered` ends every earlier `degraded`. A `notice`, such as an overdue calibration, has no end. */
export type HealthEvent = 'degraded' | 'recovered' | 'notice';

export interface HealthMessage extends OutgoingMessage {
  /** Present if `notice` is a health notice. */
  readonly health?: HealthEvent;
}

const MAX_SUMMARY_LENGTH = 1024;

/** The body for a webhook with the preset `standard` or `home-assistant`. */
export function healthWebhookBody(message: HealthMessage, health: HealthEvent, preset: string): string {
  const { title, text, url } = toMessageText(message);
  const type = `health.${health}`;
  const data = { title, message: text, url };
  const timestamp = new Date(message.dueMs).toISOString();
  return JSON.stringify(preset === 'standard' ? { type, timestamp, data } : { event: type, ...data });
}

/** An installation has one PagerDuty incident for its health, which the recovery resolves. */
export function healthPagerDutyEvent(message: HealthMessage, health: HealthEvent, source: string): object {
  const key = health === 'notice' ? message.id : `health-${source}`;
  if (health === 'recovered') return { event_action: 'resolve', dedup_key: key };
  const { title, text, url } = toMessageText(message);
  const payload = {
    summary: escapeAndTruncate(title, MAX_SUMMARY_LENGTH),
    source,
    severity: health === 'degraded' ? 'error' : 'warning',
    custom_details: { text },
  };
  return { event_action: 'trigger', dedup_key: key, payload, client: 'Telltale', client_url: url };
}
