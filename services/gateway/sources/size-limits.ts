/** How large a message may be. Larger ones are dropped unparsed. */
import { isWritePath, type DecodeResult, type SourceMessage } from './decoder.ts';

export const MAX_MESSAGE_BYTES = 256 * 1024;
/** InfluxDB's clients send batches of up to 5,000 lines. This allows 1 KiB for each. */
const MAX_WRITE_BYTES = 5 * 1024 * 1024;

export const maxBytesOf = (path = ''): number => (isWritePath(path) ? MAX_WRITE_BYTES : MAX_MESSAGE_BYTES);

export const isTooLarge = ({ payload, path }: SourceMessage): boolean => Buffer.byteLength(payload) > maxBytesOf(path);

export function tooLarge(path: string | undefined): DecodeResult {
  const message = `The message is larger than ${maxBytesOf(path) / 1024} KiB.`;
  return { source: undefined, readings: [], devices: [], dropped: [{ code: 'too_large', message }] };
}
