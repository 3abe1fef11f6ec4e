/** What a field mapping says about texts. It does so in place of a unit, where older releases see an unknown unit. */

/** The texts that mean on and off, and those that say nothing about the state, in lower case. */
export interface StateTexts {
  readonly on: readonly string[];
  readonly off: readonly string[];
  readonly ignore: readonly string[];
}

/** The field is stored as the text that it is. */
export const KEEP_AS_TEXT = 'text';

export const STATE_TEXTS_SYNTAX =
  'must name both states, with different texts, such as on=Water Leak|Flood,off=Dry, and may add ,ignore=Battery Report';

const STATE_NAME = /(?:^|,)\s*(on|off|ignore)\s*=/;

export const namesStateTexts = (unit: string | null | undefined): boolean =>
  /^\s*(?:on|off|ignore)\s*=/i.test(unit ?? '');

/** Parses `on=<text>|<text>,off=<text>,ignore=<text>`, in any order. `ignore` is optional. */
export function parseStateTexts(unit: string | null | undefined): StateTexts | undefined {
  const [start, ...parts] = (unit ?? '').toLowerCase().split(STATE_NAME);
  const lists = new Map<string | undefined, string[]>();
  for (let index = 0; index < parts.length; index += 2) {
    const texts = (parts[index + 1] ?? '').split('|').map((text) => text.trim());
    lists.set(parts[index], [...new Set(texts)]);
  }
  const on = lists.get('on');
  const off = lists.get('off');
  if (start !== '' || lists.size * 2 !== parts.length || on === undefined || off === undefined) return undefined;
  const all = [...lists.values()].flat();
  return all.includes('') || new Set(all).size < all.length
    ? undefined
    : { on, off, ignore: lists.get('ignore') ?? [] };
}

/** What a text means by a mapping's state texts. Undefined if they do not name it. */
export function stateOfText(unit: string | undefined, sent: string): boolean | 'ignored' | undefined {
  const texts = parseStateTexts(unit);
  const text = sent.trim().toLowerCase();
  if (texts?.ignore.includes(text) === true) return 'ignored';
  if (texts?.on.includes(text) === true) return true;
  return texts?.off.includes(text) === true ? false : undefined;
}

/** Whether a gateway of release 0.7.0 would misread the mapping's unit. */
export const needsNewGateway = (unit: string | null): boolean =>
  unit === KEEP_AS_TEXT || (parseStateTexts(unit)?.ignore.length ?? 0) > 0;
