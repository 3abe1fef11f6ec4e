import { MAX_INSTRUCTION_LENGTH } from '../../../contracts/api/limits.ts';
import type { OutgoingMessage } from '../messages/message.ts';
import type { ShortWarning } from '../messages/content-slots.ts';
import { fitsOneSegment, toGsm, toGsmCharacter as escape } from './gsm.ts';
import { escapeAndTruncate, joinLines, toShortMessageText } from './message-text.ts';

const MAX_TEXT_LENGTH = 320;
/** A name cut any shorter may not be recognised, so the link gives way instead. */
const MIN_PLACE_LENGTH = 16;
/** The end of a link, such as `/alerts/<id>`, without which it still leads to the alert. */
const COLLECTION_AND_ID = /\/[^/]+\/[^/]+$/;

export const shortWarningOf = ({ contents }: OutgoingMessage): ShortWarning | undefined =>
  contents.length === 1 ? contents[0]?.short?.warning : undefined;

export function renderSms(message: OutgoingMessage): string {
  const { title, text, url } = toShortMessageText(message);
  const warning = shortWarningOf(message);
  if (warning !== undefined) return fitWarning(title, warning, url);
  return joinLines(escapeAndTruncate(title, 140, { escape }), fitText(text, message), url);
}

/** A warning takes one segment, because a sender's segments are queued and every further one delays all recipients. */
function fitWarning(title: string, { place, wordLead, instruction }: ShortWarning, url: string | undefined): string {
  const links = [url, url?.replace(COLLECTION_AND_ID, ''), undefined];
  // A name in another script cannot be spelled, and is left out.
  for (const names of [shortenings(toGsm(place ?? '')), [undefined]]) {
    for (const link of links) {
      const write = (name: string | undefined, extra?: string): string =>
        toGsm(joinLines(title, wordLead(name), extra, link));
      if (!fitsOneSegment(write(names.at(-1)))) continue;
      const longest = names.find((name) => fitsOneSegment(write(name)));
      const complete = write(longest, instruction);
      return fitsOneSegment(complete) ? complete : write(longest);
    }
  }
  return toGsm(title);
}

/** The name, then ever shorter beginnings of it. */
function shortenings(name: string): readonly (string | undefined)[] {
  if (name === '') return [undefined];
  const cuts = Array.from({ length: Math.max(0, name.length - MIN_PLACE_LENGTH) }, (_, cut) => name.length - 1 - cut);
  return [name, ...cuts.map((length) => `${name.slice(0, length - 1).trimEnd()}.`)];
}

/** A text with a disclaimer keeps it, and is truncated by whole lines, as half a countdown would mislead. */
function fitText(text: string, { contents }: OutgoingMessage): string {
  const disclaimer = contents.length === 1 ? contents[0]?.disclaimer : undefined;
  // Half an instruction could mislead, so it gets room of its own.
  const instruction = contents.length === 1 ? contents[0]?.instruction : undefined;
  const room = Math.min(toGsm(instruction ?? '').length, MAX_INSTRUCTION_LENGTH);
  if (disclaimer === undefined) return escapeAndTruncate(text, MAX_TEXT_LENGTH + room, { escape });
  const included: string[] = [];
  // A rule's long instruction must leave room for the warning itself.
  for (const line of text
    .split('\n')
    .slice(0, -1)
    .map((each) => escapeAndTruncate(each, MAX_TEXT_LENGTH / 2 - 20, { escape }))) {
    if (joinLines(...included, line, disclaimer).length > MAX_TEXT_LENGTH) break;
    included.push(line);
  }
  return joinLines(...included, escapeAndTruncate(disclaimer, MAX_TEXT_LENGTH, { escape }));
}
