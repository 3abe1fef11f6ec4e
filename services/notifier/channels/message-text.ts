import { summaryTitle, type AlertNews } from '../messages/alert-news.ts';
import type { Message } from '../messages/message.ts';
import { subjectOf } from '../messages/notice.ts';
import type { Urgency } from '../messages/urgency.ts';

/** A message as plain text. `title` and `text` contain user input, which each channel must escape. */
export interface MessageText {
  readonly title: string;
  readonly text: string;
  readonly url: string | undefined;
  readonly urgency: Urgency;
  /** `active, v2`: tells which of two messages is newer. Empty unless the message is about one alert. */
  readonly stamp: string;
}

const BY_URGENCY = ['emergency', 'high', 'normal', 'quiet'] as const;

const stampOf = ({ alert }: AlertNews): string => `${alert.state}, v${alert.version}`;

export function textOf({ news, notice, language }: Message): MessageText {
  if (notice !== undefined) {
    const title = subjectOf(notice, language);
    return { title, text: notice.text, url: notice.action?.url, urgency: 'normal', stamp: '' };
  }
  const [first] = news;
  if (first === undefined) throw new Error('a message needs an alert or a notice');
  if (news.length === 1) {
    const { title, text, url, urgency } = first;
    return { title, text, url, urgency, stamp: stampOf(first) };
  }
  return {
    title: summaryTitle(news, language),
    text: news.map((each) => `${each.title} (${stampOf(each)})`).join('\n'),
    url: first.url.replace(/\/alerts\/[^/]+$/, '/alerts'),
    urgency: BY_URGENCY.find((urgency) => news.some((each) => each.urgency === urgency)) ?? 'normal',
    stamp: '',
  };
}

export const lines = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join('\n');

interface FitOptions {
  /** Applied to each character. */
  readonly escape?: (character: string) => string;
  readonly unit?: 'utf16' | 'bytes';
}

/** Escapes text and shortens the result to `limit`, never inside a character or an escape sequence. */
export function fit(text: string, limit: number, { escape = String, unit = 'utf16' }: FitOptions = {}): string {
  const sizeOf = (part: string): number => (unit === 'bytes' ? Buffer.byteLength(part) : part.length);
  let [whole, shortened, size] = ['', '', 0];
  for (const character of text) {
    const escaped = escape(character);
    size += sizeOf(escaped);
    if (size > limit) return `${shortened}...`;
    whole += escaped;
    if (size <= limit - 3) shortened = whole;
  }
  return whole;
}

/** For receivers that find mentions in plain text: a zero-width space keeps `@name` from being one. */
export const defuseMention = (character: string): string => (character === '@' ? '@\u200b' : character);
