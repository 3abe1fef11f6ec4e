import type { Delivery } from '../../contracts/api/notifications.ts';
import { roundDuration } from '../format/times.ts';
import { listNames } from './cause-text.ts';
import { joinParts, type Wording } from './story/story-model.ts';

type Progress = Pick<Delivery, 'state'> & { readonly attempts: readonly unknown[] };

const hasFailed = ({ state, attempts }: Progress): boolean =>
  state === 'failed' || (state === 'waiting' && attempts.length > 0);

/** How the deliveries that are due have fared. One that waits for a retry has failed so far. */
export function progressOf(due: readonly Progress[]): 'arrived' | 'failed' | 'sending' {
  const missing = due.filter(({ state }) => state !== 'delivered');
  if (missing.length === 0) return 'arrived';
  return missing.some(hasFailed) ? 'failed' : 'sending';
}

/** `Ana and Ben notified · Could not reach On-call phone · Escalates in 2 min` */
export function describeProgress(
  deliveries: readonly Delivery[],
  wording: Wording,
  channelNameOf: (channel: Delivery['channel']) => string,
): string | undefined {
  const { t, words, nowMs } = wording;
  const say = (word: (who: string) => string, matches: (delivery: Delivery) => boolean): string | false => {
    const names = deliveries.filter(matches).map(({ recipient, channel }) => recipient?.name ?? channelNameOf(channel));
    return names.length > 0 && word(listNames([...new Set(names)].sort(), wording));
  };
  const waitMsOf = (each: Delivery): number =>
    each.state === 'waiting' && !hasFailed(each) ? Date.parse(each.due_at ?? each.created_at) - nowMs : Infinity;
  const escalations = deliveries.filter(({ purpose }) => purpose === 'escalation');
  const nextMs = Math.min(...escalations.map(waitMsOf));
  return joinParts(
    [
      say(words.notified, ({ state, purpose }) => state === 'delivered' && purpose !== 'escalation'),
      say(words.escalated, ({ state, purpose }) => state === 'delivered' && purpose === 'escalation'),
      say(words.notReached.failed, hasFailed),
      say(t.causes.sending, (each) => waitMsOf(each) <= 0),
      nextMs > 0 && nextMs < Infinity && t.causes.escalatesIn(t.span(roundDuration(nextMs / 1000))),
    ],
    ' · ',
  );
}
