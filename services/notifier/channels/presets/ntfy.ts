import { unescape } from 'node:querystring';
import type { AlertMessageContent } from '../../messages/alert-content.ts';
import type { OutgoingMessage } from '../../messages/message.ts';
import { NOTIFICATION_TEXTS } from '../../messages/texts.ts';
import { escapeAndTruncate, joinLines, toShortMessageText } from '../message-text.ts';
import { HUMAN_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const PRIORITIES = { emergency: 5, high: 4, normal: 3, quiet: 2 } as const;
/** ntfy turns a message of more than 4,096 bytes into an attachment. */
const MAX_TEXT_BYTES = 3500;

const isReal = ({ alert }: AlertMessageContent): boolean => alert.status === 'Actual' && alert.state !== 'cancelled';

const priorityOf = (content: AlertMessageContent): number => PRIORITIES[isReal(content) ? content.urgency : 'normal'];

/** Tapping the message opens the alert without a sign-in, and its button acknowledges it. */
function linkFieldsOf({ contents: [content], purpose, language }: OutgoingMessage): object {
  if (content?.link === undefined || purpose === 'summary') return {};
  const { token, pageUrl, postUrl } = content.link;
  const button = {
    action: 'http',
    label: NOTIFICATION_TEXTS[language].acknowledge,
    method: 'POST',
    url: postUrl,
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({ token }),
    clear: true,
  };
  return { click: pageUrl, ...(content.canAcknowledge && { actions: [button] }) };
}

/** JSON is posted to the server's root and names the topic (https://docs.ntfy.sh/publish/#publish-as-json). */
export const ntfyPreset: WebhookPreset = {
  // By default, every ntfy server allows a burst of 60 requests, and then one every 5 s.
  traits: { ...HUMAN_CHANNEL_TRAITS, rate: { count: 60, seconds: 300, isBucket: true } },
  write(message, url) {
    const topic = unescape(url.pathname.replace(/\/+$/, '').split('/').at(-1) ?? '');
    url.pathname = url.pathname.replace(/[^/]*\/*$/, '');
    const { title, text, stamp, url: click } = toShortMessageText(message);
    const content = {
      topic,
      title: escapeAndTruncate(title, 400, { unit: 'bytes' }),
      message: joinLines(escapeAndTruncate(text, MAX_TEXT_BYTES, { unit: 'bytes' }), stamp),
    };
    const { contents } = message;
    if (contents.length === 0) return JSON.stringify({ ...content, priority: PRIORITIES.normal });
    const priority = Math.max(...contents.map(priorityOf));
    return JSON.stringify({
      ...content,
      priority,
      tags: [contents.some(isReal) ? 'warning' : 'mega'],
      click,
      ...linkFieldsOf(message),
    });
  },
};
