import { pagerdutyChannel } from '../../../contracts/operations/channel-types/pagerduty.ts';
import { alertStartedAt } from '../../../contracts/alerts/alert-period.ts';
import type { NotificationReason } from '../../../core/notifications/delivery.ts';
import { sendFailure, type Sent } from '../../../platform/sending/sent.ts';
import { describeHttpError, classifyHttpReply, type HttpReply } from '../../../platform/sending/web/http-reply.ts';
import type { AlertMessageContent } from '../messages/alert-content.ts';
import { siteOf } from '../messages/recipient-alert.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { healthPagerDutyEvent, type HealthMessage } from './health-events.ts';
import { escapeAndTruncate, toMessageText } from './message-text.ts';
import { joinUrl, JSON_HEADERS, sendInSteps } from './requests.ts';
import { MACHINE_CHANNEL_TRAITS, ratePerMinute, type ChannelTypeDefinition } from './type-definition.ts';

const SEVERITIES = {
  Extreme: 'critical',
  Severe: 'critical',
  Moderate: 'error',
  Minor: 'warning',
  Unknown: 'warning',
} as const;
const EVENTS = '/v2/enqueue';
const CHANGES = '/v2/change/enqueue';

/** Messages that must page although their incident may be open, and acknowledged in Telltale or in PagerDuty. */
const PAGES_AGAIN: ReadonlySet<NotificationReason> = new Set(['worsened', 'escalation', 'reminder']);
/** PagerDuty's limit counts calls. An update takes two if the alert is acknowledged. */
const RATE = { ...ratePerMinute(120), requests: { worsened: 2, escalation: 2, reminder: 2, updated: 2, missed: 2 } };

type Event = readonly [step: string, path: string, body: object];

/** Events API v2, with one open incident for each alert. Every release uses the alert's id as `dedup_key`. */
export const pagerdutyChannelType: ChannelTypeDefinition<'pagerduty'> = {
  traits: () => ({ ...MACHINE_CHANNEL_TRAITS, mirrorsAcknowledgement: true, concurrency: 4, rate: RATE }),
  open: ({ poster, publicUrl }) => ({
    async send({ configuration: { routing_key, api_url: apiUrl } }, message) {
      const source = new URL(publicUrl).host;
      const events =
        message.notice === undefined
          ? message.contents.flatMap((content) => eventsOf(content, source))
          : [noticeEvent(message, source)];
      const post = (path: string, event: object) =>
        poster.post(
          {
            url: joinUrl(apiUrl ?? pagerdutyChannel.apiUrl, path),
            headers: JSON_HEADERS,
            body: JSON.stringify({ routing_key, ...event }),
            secrets: [routing_key],
          },
          classifyResponse,
        );
      return await sendInSteps(message, new Map(events.map(([step, path, event]) => [step, () => post(path, event)])));
    },
  }),
};

function eventsOf(
  { alert, title, text, url, reason, isContinuation }: AlertMessageContent,
  source: string,
): readonly Event[] {
  const { id, state, version, status, severity } = alert;
  const details = { text: escapeAndTruncate(text, 10_000), state, version, status, severity, site: siteOf(alert) };
  const payload = {
    summary: escapeAndTruncate(title, 1024),
    source,
    timestamp: alertStartedAt(alert),
    custom_details: details,
  };
  const links = [{ href: url, text: 'Telltale' }];
  const event = (action: string, fields: object = {}): Event => [
    `${action} ${id}`,
    EVENTS,
    { event_action: action, dedup_key: id, ...fields },
  ];
  if (state !== 'active') {
    // An alert that ended before it was sent to PagerDuty has no incident. A change event records it without paging.
    const record: Event = [`change ${id}`, CHANGES, { payload, links }];
    return reason === 'missed' ? [event('resolve'), record] : [event('resolve')];
  }
  const level = status === 'Actual' ? SEVERITIES[severity] : 'info';
  const trigger = event('trigger', {
    payload: { ...payload, severity: level },
    links,
    client: 'Telltale',
    client_url: url,
  });
  // A trigger only adds a log entry to an open incident. After a resolve, it opens a new one.
  if (PAGES_AGAIN.has(reason)) return [event('resolve'), trigger];
  const isAcknowledged =
    isFullAlert(alert) && alert.acknowledged !== null && (reason === 'updated' || isContinuation === true);
  return isAcknowledged ? [trigger, event('acknowledge')] : [trigger];
}

function noticeEvent(message: HealthMessage, source: string): Event {
  if (message.health !== undefined) return ['health', EVENTS, healthPagerDutyEvent(message, message.health, source)];
  const { title, text } = toMessageText(message);
  const payload = { summary: escapeAndTruncate(title, 1024), source, severity: 'info', custom_details: { text } };
  return ['trigger', EVENTS, { event_action: 'trigger', dedup_key: message.id, payload }];
}

const classifyResponse = (reply: HttpReply): Sent =>
  reply.status === 400 ? sendFailure(describeHttpError(reply), 'channel', { isFinal: true }) : classifyHttpReply(reply);
