import { randomBytes } from 'node:crypto';

const FINAL_TEXT = 0x81;
const MASKED = 0x80;

/** A masked text frame, as a client sends it (RFC 6455, section 5.2). @param text less than 64 KiB */
export function clientTextFrame(text: string): Buffer {
  const payload = Buffer.from(text);
  const { length } = payload;
  const head = length < 126 ? [MASKED | length] : [MASKED | 126, length >> 8, length & 0xff];
  const mask = randomBytes(4);
  return Buffer.concat([Buffer.of(FINAL_TEXT, ...head), mask, payload.map((byte, at) => byte ^ (mask[at % 4] ?? 0))]);
}
