/** The GSM 7-bit alphabet (3GPP TS 23.038). One character outside it shortens a segment from 160 characters to 70. */
const BASIC = new Set(
  '@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !"#¤%&\'()*+,-./0123456789:;<=>?¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà',
);
/** Each of these takes two septets. */
const EXTENSION = new Set('^{}\\[~]|€');
const SEGMENT_SEPTETS = 160;

/** For characters that Unicode does not decompose into GSM characters and accents. */
const SUBSTITUTES: Readonly<Record<string, string>> = {
  ı: 'i',
  ł: 'l',
  Ł: 'L',
  đ: 'd',
  Đ: 'D',
  ð: 'd',
  Ð: 'D',
  þ: 'th',
  Þ: 'Th',
  œ: 'oe',
  Œ: 'OE',
  ħ: 'h',
  Ħ: 'H',
  ə: 'e',
  Ə: 'E',
  '°': '',
  '±': '+/-',
  '·': '-',
  '–': '-',
  '—': '-',
  '−': '-',
  '`': "'",
  '‘': "'",
  '’': "'",
  ʻ: "'",
  ʼ: "'",
  '“': '"',
  '”': '"',
  '«': '"',
  '»': '"',
};

const septetsOf = (character: string): number => (BASIC.has(character) ? 1 : EXTENSION.has(character) ? 2 : Infinity);
const countSeptets = (text: string): number => Array.from(text, septetsOf).reduce((sum, each) => sum + each, 0);

/** The nearest GSM spelling of a character, or the character itself if there is none. */
export function toGsmCharacter(character: string): string {
  if (septetsOf(character) < Infinity) return character;
  const plain = SUBSTITUTES[character] ?? character.normalize('NFKD').replace(/[\u0300-\u036f]/g, '');
  return countSeptets(plain) < Infinity ? plain : character;
}

export const toGsm = (text: string): string => Array.from(text, toGsmCharacter).join('');

export const fitsOneSegment = (text: string): boolean => countSeptets(text) <= SEGMENT_SEPTETS;
