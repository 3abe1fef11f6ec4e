import type { AlertMessageContent } from '../messages/alert-content.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { noticeSubject } from '../messages/notice.ts';
import type { Urgency } from '../messages/urgency.ts';
import { sortAlertsByPriority, summaryTitle } from '../messages/summary-title.ts';
import { NOTIFICATION_TEXTS } from '../messages/texts.ts';

/** A message as plain text. `title` and `text` contain user input, which each channel must escape. */
export interface MessageText {
  readonly title: string;
  readonly text: string;
  readonly url: string | undefined;
  readonly urgency: Urgency;
  /** Every alert in the message is resolved. */
  readonly isAllClear: boolean;
}

const BY_URGENCY = ['emergency', 'high', 'normal', 'quiet'] as const;

const summaryLineOf = ({ title, recap }: AlertMessageContent): string =>
  recap === undefined ? title : `${title}. ${recap}`;

export function toMessageText({ contents, notice, language, isConfirmation }: OutgoingMessage): MessageText {
  if (notice !== undefined) {
    const title = noticeSubject(notice, language);
    const urgency = isConfirmation === true ? 'quiet' : 'normal';
    return { title, text: notice.text, url: notice.action?.url, urgency, isAllClear: false };
  }
  const [first] = contents;
  if (first === undefined) throw new Error('a message needs an alert or a notice');
  if (contents.length === 1) {
    const { chatTitle: title = first.title, text, url, urgency, isAllClear = false } = first;
    return { title, text, url, urgency, isAllClear };
  }
  return {
    title: summaryTitle(contents, language),
    text: sortAlertsByPriority(contents).map(summaryLineOf).join('\n'),
    url: first.url.replace(/\/alerts\/[^/]+$/, '/alerts'),
    urgency: BY_URGENCY.find((urgency) => contents.some((each) => each.urgency === urgency)) ?? 'normal',
    isAllClear: contents.every(({ isAllClear }) => isAllClear === true),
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
  return { ...complete, title, text, url };
}

/** Marks an all-clear on a channel that has no icon or colour of its own for it. */
export const withTick = (message: MessageText): MessageText =>
  message.isAllClear ? { ...message, title: `✅ ${message.title}` } : message;

export const joinLines = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join('\n');

/** The lines of a summary that fit, followed by the number of further alerts. Undefined for any other message. */
export function truncateSummary({ contents, language }: OutgoingMessage, maxBytes: number): string | undefined {
  if (contents.length < 2) return undefined;
  const lines = sortAlertsByPriority(contents).map(summaryLineOf);
  const textOf = (count: number): string =>
    joinLines(
      ...lines.slice(0, count).map((line) => escapeAndTruncate(line, maxBytes / 2, { unit: 'bytes' })),
      count < lines.length ? NOTIFICATION_TEXTS[language].notListed(lines.length - count) : undefined,
    );
  let count = 1;
  while (count < lines.length && Buffer.byteLength(textOf(count + 1)) <= maxBytes) count += 1;
  return textOf(count);
}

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
