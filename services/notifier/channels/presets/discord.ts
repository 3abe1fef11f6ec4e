import { defuseMention, fit, lines, textOf } from '../message-text.ts';
import { FOR_PEOPLE, perMinute } from '../type-definition.ts';
import type { WebhookPreset } from './preset.ts';

const MAX_CONTENT = 2000;
const SUPPRESS_EMBEDS = 1 << 2;
const SUPPRESS_NOTIFICATIONS = 1 << 12;

const escape = (character: string): string =>
  /[\\*_~`|<>[\]()#:-]/.test(character) ? `\\${character}` : defuseMention(character);

export const discord: WebhookPreset = {
  traits: { ...FOR_PEOPLE, concurrency: 1, rate: perMinute(30) },
  write(message, target) {
    // Without it, Discord reports success before it has saved the message.
    target.searchParams.set('wait', 'true');
    const { title, text, stamp, url, urgency } = textOf(message);
    const [head, foot] = [`**${fit(title, 300, { escape })}**`, lines(stamp, url)];
    return JSON.stringify({
      content: lines(head, fit(text, MAX_CONTENT - head.length - foot.length - 2, { escape }), foot),
      allowed_mentions: { parse: [] },
      flags: SUPPRESS_EMBEDS | (urgency === 'quiet' ? SUPPRESS_NOTIFICATIONS : 0),
    });
  },
};
