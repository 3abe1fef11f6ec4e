import { escapeAndTruncate, toMessageText, withTick } from '../message-text.ts';
import { HUMAN_CHANNEL_TRAITS } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

/** Keeps a card, including per-line markup, below Teams' 28 kB limit. */
const MAX_TEXT_LENGTH = 4000;
const MAX_LINES = 60;

/** `TextRun` is never read as Markdown, unlike `TextBlock`. */
const paragraph = (text: string, style: object = {}) => ({
  type: 'RichTextBlock',
  inlines: [{ type: 'TextRun', text, ...style }],
});

/** An Adaptive Card for a workflow with the trigger "When a Teams webhook request is received". */
export const teamsPreset: WebhookPreset = {
  traits: { ...HUMAN_CHANNEL_TRAITS, concurrency: 1, rate: { count: 25, seconds: 300 } },
  write(message) {
    const { title, text, url } = withTick(toMessageText(message));
    const rows = escapeAndTruncate(text, MAX_TEXT_LENGTH).split('\n').filter(Boolean);
    const shown = rows.length > MAX_LINES ? [...rows.slice(0, MAX_LINES), '...'] : rows;
    const content = {
      type: 'AdaptiveCard',
      version: '1.4',
      body: [
        paragraph(escapeAndTruncate(title, 300), { weight: 'Bolder', size: 'Medium' }),
        ...shown.map((row) => paragraph(row)),
      ],
      actions: url === undefined ? [] : [{ type: 'Action.OpenUrl', title: 'Telltale', url }],
    };
    return JSON.stringify({
      type: 'message',
      attachments: [{ contentType: 'application/vnd.microsoft.card.adaptive', content }],
    });
  },
};
