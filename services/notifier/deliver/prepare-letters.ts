import { isOpen } from '../../../core/detection/in-force.ts';
import { isFullAlert, type RecipientAlert } from '../messages/recipient-alert.ts';
import type { WrittenNews } from '../messages/written-news.ts';
import type { Letter } from './letter.ts';
import type { WaitingDelivery } from './load-letters.ts';
import { nextReminderMs, skip, type DeliveryOutcome } from './record-attempts.ts';
import type { SeenAlerts, Subject } from './seen-alerts.ts';

const NOT_STORED_WAIT_MS = 1000;

export interface Prepared {
  readonly letters: readonly Letter[];
  /** What became of all that is not told, or not yet. */
  readonly outcomes: readonly DeliveryOutcome[];
}

export interface LetterSources {
  readonly alerts: SeenAlerts;
  readonly news: WrittenNews;
  /** Of the console. */
  readonly publicUrl: string;
}

/** Makes letters of what is to be told, as it is now and as far as whoever gets them may see it. */
export async function prepareLetters(sources: LetterSources, waiting: readonly WaitingDelivery[]): Promise<Prepared> {
  const outcomes: DeliveryOutcome[] = [];
  const letters = new Map<string, Letter>();
  const alerts = await sources.alerts.find(waiting);
  for (const delivery of waiting) {
    const found = alerts.get(delivery);
    const outcome = found === undefined ? waitFor(delivery) : decideAgainst(delivery, found);
    if (outcome !== undefined) outcomes.push(outcome);
    else if (found !== undefined)
      addLetter(letters, delivery, found === 'none' || found === 'hidden' ? undefined : found, sources);
  }
  return { letters: [...letters.values()], outcomes };
}

const waitFor = ({ id }: WaitingDelivery): DeliveryOutcome => ({
  ...skip(id, 'the alert is being stored'),
  state: 'waiting',
  due_ms: Date.now() + NOT_STORED_WAIT_MS,
});

/** Undefined for what is to be told. */
function decideAgainst(delivery: WaitingDelivery, subject: Subject): DeliveryOutcome | undefined {
  const { id, told_otherwise: isTold, recipient, person, purpose } = delivery;
  if (isTold) return skip(id, 'another channel has told it');
  if (recipient.startsWith('account:') && (person === undefined || person.disabled)) {
    return skip(id, 'the account is gone or disabled');
  }
  if (recipient.startsWith('subscriber:') && delivery.subscriber === undefined) return skip(id, 'they have left');
  if (delivery.is_too_late) return skip(id, 'the drill was over');
  if (subject === 'hidden') return skip(id, 'who was to be told may not see it');
  if (subject === 'none' || (purpose !== 'escalation' && purpose !== 'reminder')) return undefined;
  if (subject.state !== 'active') return skip(id, 'it was over by then');
  if (isFullAlert(subject) && subject.acknowledged !== null)
    return skip(id, `acknowledged by ${subject.acknowledged.by}`);
  const { schedule } = delivery;
  if (schedule === null || isOpen(schedule, Date.now())) return undefined;
  return { ...skip(id, 'it was outside the hours of the route'), again_ms: nextReminderMs(delivery) };
}

function addLetter(
  letters: Map<string, Letter>,
  delivery: WaitingDelivery,
  alert: RecipientAlert | undefined,
  { news: written, publicUrl }: LetterSources,
): void {
  const { id, purpose, person, recipient, kind, time_zone: timeZone, route_id: route, told_as: toldAs } = delivery;
  const language = person?.language ?? delivery.subscriber?.language ?? 'en';
  const news = alert === undefined ? [] : [written.of(alert, { language, timeZone, publicUrl, purpose, kind })];
  const together = purpose === 'summary' ? (toldAs ?? `${route} ${recipient}`) : id;
  const known = letters.get(together);
  letters.set(
    together,
    known === undefined
      ? { id: toldAs ?? id, deliveries: [delivery], language, news }
      : { ...known, deliveries: [...known.deliveries, delivery], news: [...known.news, ...news] },
  );
}
