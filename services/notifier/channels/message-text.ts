import type { AlertMessageContent } from '../messages/alert-content.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { noticeSubject } from '../messages/notice.ts';
import type { Urgency } from '../messages/urgency.ts';
import { summaryTitle } from '../messages/summary-title.ts';

/** A message as plain text. `title` and `text` contain user input, which each channel must escape. */
export interface MessageText {
  readonly title: string;
  readonly text: string;
  readonly url: string | undefined;
  readonly urgency: Urgency;
  /** State and version, such as `active, v2`, so that readers can order messages. Empty unless about a single alert. */
  readonly stamp: string;
}

const BY_URGENCY = ['emergency', 'high', 'normal', 'quiet'] as const;

const stampOf = ({ alert }: AlertMessageContent): string => `${alert.state}, v${alert.version}`;

function summaryLineOf(content: AlertMessageContent): string {
  const line = `${content.title} (${stampOf(content)})`;
  return content.recap === undefined ? line : `${line}. ${content.recap}`;
}

export function toMessageText({ contents, notice, language }: OutgoingMessage): MessageText {
  if (notice !== undefined) {
    const title = noticeSubject(notice, language);
    return { title, text: notice.text, url: notice.action?.url, urgency: 'normal', stamp: '' };
  }
  const [first] = contents;
  if (first === undefined) throw new Error('a message needs an alert or a notice');
  if (contents.length === 1) {
    const { chatTitle: title = first.title, text, url, urgency } = first;
    return { title, text, url, urgency, stamp: stampOf(first) };
  }
  return {
    title: summaryTitle(contents, language),
    text: contents.map(summaryLineOf).join('\n'),
    url: first.url.replace(/\/alerts\/[^/]+$/, '/alerts'),
    urgency: BY_URGENCY.find((urgency) => contents.some((each) => each.urgency === urgency)) ?? 'normal',
    stamp: '',
  };
}

/** The text for a phone: the alert's short message and its public page, where it has them. */
export function toShortMessageText(message: OutgoingMessage): MessageText {
  const complete = toMessageText(message);
  const [only, ...others] = message.contents;
  if (only === undefined || others.length > 0) return complete;
  const { short, publicPage } = only;
  const url = publicPage?.url ?? complete.url;
  const { title, text } = short ?? complete;
  // A message with a disclaimer is for the public, to whom a state and a version mean nothing.
  return { ...complete, title, text, stamp: only.disclaimer === undefined ? complete.stamp : '', url };
}

export const joinLines = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join('\n');

interface FitOptions {
  readonly escape?: (character: string) => string;
  readonly unit?: 'utf16' | 'bytes';
}

/** Escapes text and shortens the result to `limit`, never inside a character or an escape sequence. */
export function escapeAndTruncate(
  text: string,
  limit: number,
  { escape = String, unit = 'utf16' }: FitOptions = {},
): string {
  const sizeOf = (part: string): number => (unit === 'bytes' ? Buffer.byteLength(part) : part.length);
  let [complete, shortened, size] = ['', '', 0];
  for (const character of text) {
    const escaped = escape(character);
    size += sizeOf(escaped);
    if (size > limit) return `${shortened}...`;
    complete += escaped;
    if (size <= limit - 3) shortened = complete;
  }
  return complete;
}

/** Inserts a zero-width space after `@`, so that receivers do not treat `@name` in plain text as a mention. */
export const escapeMention = (character: string): string => (character === '@' ? '@\u200b' : character);
