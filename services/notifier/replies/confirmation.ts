import { randomUUID } from 'node:crypto';
import { formatTimestamp, joinNonEmpty, stripControlCharacters } from '../messages/format.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { Language } from '../messages/texts.ts';
import type { Answer } from './question-state.ts';
import type { Question } from './questions.ts';

const en = {
  title: (by: string) => (by === '' ? 'Acknowledged' : `Acknowledged by ${by}`),
  titleOfDevice: (device: string, by: string) => `${device}: acknowledged${by === '' ? '' : ` by ${by}`}`,
  stopped: 'Reminders and escalation have stopped.',
  pausedUntil: (time: string) => `Reminders and escalation are paused until ${time}.`,
  note: (note: string) => `Note: ${note}`,
  message: (time: string, title: string) => `Message of ${time}: ${title}`,
};

const es: typeof en = {
  title: (by) => (by === '' ? 'Alerta reconocida' : `Reconocida por ${by}`),
  titleOfDevice: (device, by) => `${device}: alerta reconocida${by === '' ? '' : ` por ${by}`}`,
  stopped: 'Se han detenido los recordatorios y el escalado.',
  pausedUntil: (time) => `Los recordatorios y el escalado quedan en pausa hasta las ${time}.`,
  note: (note) => `Nota: ${note}`,
  message: (time, title) => `Mensaje de las ${time}: ${title}`,
};

const TEXTS: Readonly<Record<Language, typeof en>> = { en, es };

export interface AnsweredQuestion extends Question {
  readonly message: NonNullable<Question['message']>;
  readonly answer: Answer;
}

/** One quiet message about a channel's questions that one person has answered. It may replace the alarm, so it repeats what to do. */
export function writeConfirmation(questions: readonly [AnsweredQuestion, ...AnsweredQuestion[]]): OutgoingMessage {
  const [{ message, answer }] = questions;
  const { language, timeZone, status } = message;
  const texts = TEXTS[language];
  const nowMs = Date.now();
  const timeOf = (ms: number): string => formatTimestamp(ms, message, nowMs, 'minute');
  // The notifier does not know the names of API tokens.
  const by = answer.by.startsWith('token:') ? '' : answer.by;
  const device = questions.every((each) => each.message.device === message.device) ? message.device : undefined;
  const lines = [
    answer.note && texts.note(stripControlCharacters(answer.note)),
    answer.untilMs === undefined ? texts.stopped : texts.pausedUntil(timeOf(answer.untilMs)),
    ...questions.flatMap((each) => [texts.message(timeOf(each.askedMs), each.message.title), each.message.instruction]),
  ];
  return {
    id: randomUUID(),
    purpose: 'alert',
    dueMs: nowMs,
    language,
    timeZone,
    routeName: null,
    email: null,
    pushTargets: [],
    contents: [],
    notice: {
      ...(status !== 'Actual' && { status }),
      title: stripControlCharacters(device === undefined ? texts.title(by) : texts.titleOfDevice(device, by)),
      text: joinNonEmpty([...new Set(lines)], '\n'),
    },
    isConfirmation: true,
    replaces: message.id,
    receipts: questions.flatMap((each) => each.message.receipts),
  };
}
