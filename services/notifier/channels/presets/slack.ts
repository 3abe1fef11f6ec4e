import { escapeAndTruncate, joinLines, toMessageText, withTick } from '../message-text.ts';
import { HUMAN_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };
const escape = (character: string): string => ENTITIES[character] ?? character;

const plain = (text: string, limit: number) => ({
  type: 'plain_text',
  text: escapeAndTruncate(text, limit, { escape }),
  emoji: false,
});

/** An incoming webhook. Phone notifications show `text`; the channel shows `blocks`. */
export const slackPreset: WebhookPreset = {
  traits: { ...HUMAN_CHANNEL_TRAITS, concurrency: 1, rate: { count: 1, seconds: 1 } },
  write(message) {
    const { title, text, url } = withTick(toMessageText(message));
    const footer = url === undefined ? '' : `<${url}|Telltale>`;
    return JSON.stringify({
      text: escapeAndTruncate(joinLines(title, text), 3000, { escape }),
      mrkdwn: false,
      unfurl_links: false,
      blocks: [
        { type: 'header', text: plain(title, 150) },
        { type: 'section', text: plain(text, 3000) },
        ...(footer === '' ? [] : [{ type: 'context', elements: [{ type: 'mrkdwn', text: footer }] }]),
      ],
    });
  },
};
