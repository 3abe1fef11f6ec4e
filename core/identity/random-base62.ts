export const BASE62_ALPHABET = '0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** Generates random base62 text. Bytes of 248 and above are skipped to avoid modulo bias. */
export function randomBase62(length: number, random: (length: number) => Uint8Array): string {
  let text = '';
  while (text.length < length) {
    for (const byte of random(length)) {
      if (byte < 248 && text.length < length) text += BASE62_ALPHABET.charAt(byte % 62);
    }
  }
  return text;
}
