import { eastAsianWidth } from 'get-east-asian-width';

const CHARACTERS = new Intl.Segmenter('en', { granularity: 'grapheme' });
const ASCII = /^[ -~]*$/;
const EMOJI = /^\p{Emoji_Presentation}|\ufe0f/u;
const ZERO_WIDTH = /^[\p{Mn}\p{Me}\p{Cf}]/u;

/** Returns the terminal columns that the text occupies: two for a wide (CJK) character, none for a combining mark. */
export function displayWidth(text: string): number {
  if (ASCII.test(text)) return text.length;
  return charactersOf(text).reduce((sum, character) => sum + widthOfCharacter(character), 0);
}

/** Returns the longest prefix of the text that fits in `width` columns. */
export function truncateToWidth(text: string, width: number): string {
  let left = width;
  const characters = charactersOf(text);
  const end = characters.findIndex((character) => (left -= widthOfCharacter(character)) < 0);
  return characters.slice(0, end < 0 ? undefined : end).join('');
}

function charactersOf(text: string): readonly string[] {
  return Array.from(CHARACTERS.segment(text), ({ segment }) => segment);
}

function widthOfCharacter(character: string): number {
  if (ZERO_WIDTH.test(character)) return 0;
  return EMOJI.test(character) ? 2 : eastAsianWidth(character.codePointAt(0) ?? 0);
}
