/** The texts that mean on and off, in lower case. */
export interface StateTexts {
  readonly on: readonly string[];
  readonly off: readonly string[];
}

export const STATE_TEXTS_SYNTAX = 'must name both states, with different texts, such as on=Water Leak|Flood,off=Dry';

/** A field mapping names the texts in place of a unit, where releases that do not know them see an unknown unit. */
export const namesStateTexts = (unit: string | null | undefined): boolean => /^\s*(?:on|off)\s*=/i.test(unit ?? '');

/** Parses `on=<text>|<text>,off=<text>`, in either order. */
export function parseStateTexts(unit: string | null | undefined): StateTexts | undefined {
  const parts = (unit ?? '').toLowerCase().split(/(?:^|,)\s*(on|off)\s*=/);
  const [on, off] = ['on', 'off'].map((state) =>
    parts[parts[1] === state ? 2 : 4]?.split('|').map((text) => text.trim()),
  );
  if (parts.length !== 5 || parts[1] === parts[3] || on === undefined || off === undefined) return undefined;
  return [...on, ...off].includes('') || on.some((text) => off.includes(text)) ? undefined : { on, off };
}

/** In a field mapping, in place of a unit: the field is stored as the text that it is. */
export const KEEP_AS_TEXT = 'text';
