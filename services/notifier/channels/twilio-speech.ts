import type { AlertMessageContent } from '../messages/alert-content.ts';
import { joinNonEmpty } from '../messages/format.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import { isFullAlert } from '../messages/recipient-alert.ts';
import { sortAlertsByPriority } from '../messages/summary-title.ts';
import type { Language } from '../messages/texts.ts';
import { escapeAndTruncate, toMessageText } from './message-text.ts';

/** Three such parts and the fixed texts stay within Twilio's limit of 4,000 characters. */
const MAX_PART_BYTES = 1000;

const TEXTS = {
  en: {
    voice: 'voice="Polly.Joanna" language="en-US"',
    alert: 'Telltale alert.',
    more: (count: number) => (count === 1 ? 'There is one more alert.' : `There are ${count} more alerts.`),
    acknowledge:
      'Answering this call does not acknowledge the alert. Acknowledge it in the Telltale console, or in a message about it.',
    minus: 'minus ',
    plusMinus: 'plus or minus ',
    per: ' per ',
  },
  es: {
    // Messages have a decimal comma, which Mexican Spanish does not use.
    voice: 'voice="Polly.Conchita" language="es-ES"',
    alert: 'Alerta de Telltale.',
    more: (count: number) => (count === 1 ? 'Hay una alerta más.' : `Hay ${count} alertas más.`),
    acknowledge:
      'Contestar esta llamada no reconoce la alerta. Reconózcala en la consola de Telltale o en un mensaje sobre ella.',
    minus: 'menos ',
    plusMinus: 'más o menos ',
    per: ' por ',
  },
} satisfies Record<Language, unknown>;

/** By symbol. `~` stands for the plural's `s`. */
const UNITS: Readonly<Record<string, Record<Language, string>>> = {
  '°C': { en: 'degree~ Celsius', es: 'grado~ Celsius' },
  '°F': { en: 'degree~ Fahrenheit', es: 'grado~ Fahrenheit' },
  '%': { en: 'percent', es: 'por ciento' },
  ppm: { en: 'part~ per million', es: 'parte~ por millón' },
  µg: { en: 'microgram~', es: 'microgramo~' },
  hPa: { en: 'hectopascal~', es: 'hectopascales' },
  V: { en: 'volt~', es: 'voltio~' },
  A: { en: 'ampere~', es: 'amperio~' },
  W: { en: 'watt~', es: 'vatio~' },
  kW: { en: 'kilowatt~', es: 'kilovatio~' },
  kWh: { en: 'kilowatt hour~', es: 'kilovatio~ hora' },
  mm: { en: 'millimetre~', es: 'milímetro~' },
  cm: { en: 'centimetre~', es: 'centímetro~' },
  m: { en: 'metre~', es: 'metro~' },
  km: { en: 'kilometre~', es: 'kilómetro~' },
  'm³': { en: 'cubic metre~', es: 'metro~ cúbico~' },
  l: { en: 'litre~', es: 'litro~' },
  s: { en: 'second~', es: 'segundo~' },
  min: { en: 'minute~', es: 'minuto~' },
  h: { en: 'hour~', es: 'hora~' },
  d: { en: 'day~', es: 'día~' },
};
const SYMBOL = Object.keys(UNITS).join('|');
const QUANTITY = new RegExp(`(\\d[\\d.,]*) ?((?:${SYMBOL})(?:/(?:${SYMBOL}))*)(?![\\p{L}\\p{N}/-])`, 'gu');
const MINUS_SIGN = /(?<![\p{L}\p{N}])[-−](?=\d)/gu;

/** Writes out signs and units. @param names of the device and its site: `Freezer 2 A` has no amperes */
function toSpeech(text: string, language: Language, names: string): string {
  const { minus, plusMinus, per } = TEXTS[language];
  const writeOut = (quantity: string, number: string, unit: string): string => {
    if (/^[A-Za-z]$/.test(unit) && names.includes(quantity)) return quantity;
    const words = unit
      .split('/')
      .map((symbol, at) => UNITS[symbol]?.[language].replaceAll('~', at === 0 && number !== '1' ? 's' : ''));
    return `${number} ${words.join(per)}`;
  };
  return text.replace(QUANTITY, writeOut).replace(MINUS_SIGN, minus).replaceAll('±', plusMinus);
}

/** XML forbids most control characters and lone surrogates, even as references. */
function escape(character: string): string {
  if (/[\p{Cc}\p{Cs}\uFFFE\uFFFF]/u.test(character)) return ' ';
  return { '&': '&amp;', '<': '&lt;', '>': '&gt;' }[character] ?? character;
}

function toSentence(text: string): string {
  const escaped = escapeAndTruncate(text, MAX_PART_BYTES, { escape, unit: 'bytes' });
  return /[.!?]$/.test(escaped) ? escaped : `${escaped}.`;
}

function sayAlert(content: AlertMessageContent, others: number, language: Language): readonly (string | undefined)[] {
  const { alert, exerciseNote, title, evidenceText, instruction } = content;
  const texts = TEXTS[language];
  const names = isFullAlert(alert) ? joinNonEmpty([alert.device?.name, alert.site], ', ') : '';
  const parts = [title, evidenceText, instruction].map((part) => part && toSentence(toSpeech(part, language, names)));
  return [exerciseNote ?? texts.alert, ...parts, others > 0 ? texts.more(others) : undefined, texts.acknowledge];
}

/** A call describes the gravest alert, and counts the others. */
export function renderTwiml(message: OutgoingMessage): string {
  const { contents, language } = message;
  const [gravest, ...others] = sortAlertsByPriority(contents);
  const { title, text } = toMessageText(message);
  const speech = gravest === undefined ? [title, text].map(toSentence) : sayAlert(gravest, others.length, language);
  return `<Response><Pause/><Say loop="3" ${TEXTS[language].voice}>${joinNonEmpty(speech, ' ')}</Say></Response>`;
}
