import { muteUrlOf, type AlertLink, type AlertMessageContent } from '../../messages/alert-content.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import { NOTIFICATION_TEXTS } from '../../messages/texts.ts';
import type { HealthMessage } from '../health-events.ts';
import { escapeAndTruncate, toShortMessageText, truncateSummary } from '../message-text.ts';
import { replyButtonUrlOf, splitTopicUrl } from './ntfy-topic.ts';
import { HUMAN_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const PRIORITIES = { emergency: 5, high: 4, normal: 3, quiet: 2 } as const;
/** ntfy counts the text twice against FCM's 4,000 bytes, and cuts the whole excess from Android's copy. */
const MAX_TEXT_BYTES = 1400;

const isReal = ({ alert }: AlertMessageContent): boolean => alert.status === 'Actual' && alert.state !== 'cancelled';

const priorityOf = (content: AlertMessageContent): number => PRIORITIES[isReal(content) ? content.urgency : 'normal'];

/** ntfy shows the tag as an emoji before the title. */
function iconOf(contents: readonly AlertMessageContent[]): string {
  const real = contents.filter(isReal);
  if (real.length === 0) return 'mega';
  return real.some(({ alert }) => alert.state === 'active') ? 'warning' : 'information_source';
}

const directRequestOf = ({ postUrl, token }: AlertLink) => ({
  url: postUrl,
  headers: { 'Content-Type': 'application/json' },
  body: JSON.stringify({ token }),
  clear: true,
});

/** Tapping the message opens the alert without a sign-in, and its button acknowledges all that it names. */
function linkFieldsOf({ contents, acknowledgeLink: link, reply, language }: OutgoingMessage, replyUrl: string): object {
  const texts = NOTIFICATION_TEXTS[language];
  const only = contents.length === 1 ? contents[0] : undefined;
  const acknowledge = link && {
    action: 'http',
    label: only ? texts.acknowledge : texts.acknowledgeAll,
    method: 'POST',
    // After a reply, the alarm stays until Telltale has confirmed it.
    ...(reply ? { url: replyUrl, body: reply.token, clear: false } : directRequestOf(link)),
  };
  const muteUrl = only && muteUrlOf(only);
  const actions = [acknowledge, muteUrl && { action: 'view', label: texts.mute, url: muteUrl }].filter(Boolean);
  const click = (link ?? only?.link)?.pageUrl;
  return { ...(click && { click }), ...(actions.length > 0 && { actions }) };
}

/** Polls for replies take a third of the server's refill, and confirmations some more. */
export const NTFY_RATE_WITH_REPLIES = { count: 60, seconds: 600, isBucket: true };

/** JSON is posted to the server's root and names the topic (https://docs.ntfy.sh/publish/#publish-as-json). */
export const ntfyPreset: WebhookPreset = {
  // By default, every ntfy server allows a burst of 60 requests, and then one every 5 s.
  traits: { ...HUMAN_CHANNEL_TRAITS, rate: { count: 60, seconds: 300, isBucket: true } },
  write(message: HealthMessage, url) {
    const { root, topic } = splitTopicUrl(url);
    const replyUrl = replyButtonUrlOf(url);
    url.pathname = root.pathname;
    const { title, text, url: click, urgency, isAllClear } = toShortMessageText(message);
    const content = {
      topic,
      // Android is silent about a replacement, so each alarm has an id of its own.
      sequence_id: message.reply ? message.id : message.replaces,
      title: escapeAndTruncate(title, 400, { unit: 'bytes' }),
      message: truncateSummary(message, MAX_TEXT_BYTES) ?? escapeAndTruncate(text, MAX_TEXT_BYTES, { unit: 'bytes' }),
    };
    const { contents, health } = message;
    // Below `high`, a sleeping Android phone may get a message hours late.
    const noticeUrgency = health === undefined || health === 'recovered' ? urgency : 'high';
    if (contents.length === 0) return JSON.stringify({ ...content, priority: PRIORITIES[noticeUrgency] });
    const priority = Math.max(...contents.map(priorityOf));
    return JSON.stringify({
      ...content,
      priority,
      tags: [isAllClear ? 'white_check_mark' : iconOf(contents)],
      click,
      ...linkFieldsOf(message, replyUrl),
    });
  },
};
