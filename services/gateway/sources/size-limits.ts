/** How large a message may be. Larger ones are dropped unparsed. */
import { deviceOfPath, isWritePath, type DecodeResult, type SourceMessage } from './decoder.ts';

export const MAX_MESSAGE_BYTES = 256 * 1024;
/** InfluxDB's clients send batches of up to 5,000 lines. This allows 1 KiB for each, and 5 KiB for each of Telegraf's 1,000 points. */
export const MAX_BATCH_BYTES = 5 * 1024 * 1024;
/** These bound the time for which one batch keeps the gateway busy. */
export const MAX_LINES = 20_000;
export const MAX_VALUES = 100_000;
/** Bounds the memory of parsing, which takes up to 60 bytes for each `{}` or escape. Leaves 15 for the frame and tags of each point. */
const MAX_JSON_NODES = MAX_VALUES + 15 * MAX_LINES;
const NODE_STARTS = new Set(Buffer.from('[{,\\'));
const HEAD_BYTES = 64;
const TELEGRAF_BATCH = /^\uFEFF?\s*\{\s*"metrics"\s*:\s*\[/;

/** The limit before the content is known. */
export const maxBytesOf = (path: string): number =>
  isWritePath(path) || deviceOfPath(path) !== '' ? MAX_BATCH_BYTES : MAX_MESSAGE_BYTES;

export function isTooLarge({ payload, path = '' }: Pick<SourceMessage, 'payload' | 'path'>): boolean {
  const bytes = Buffer.byteLength(payload);
  if (bytes <= MAX_MESSAGE_BYTES) return false;
  if (bytes > maxBytesOf(path)) return true;
  return !isWritePath(path) && !mayBeTelegrafBatch(typeof payload === 'string' ? Buffer.from(payload) : payload);
}

function mayBeTelegrafBatch(bytes: Uint8Array): boolean {
  if (!TELEGRAF_BATCH.test(Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString())) return false;
  return bytes.reduce((nodes, byte) => nodes + Number(NODE_STARTS.has(byte)), 0) <= MAX_JSON_NODES;
}

export function explainSizeLimit(path: string): string {
  if (isWritePath(path)) return `The message is larger than ${MAX_BATCH_BYTES} bytes. Send smaller batches.`;
  const cause = `The message is larger than ${MAX_MESSAGE_BYTES / 1024} KiB.`;
  if (deviceOfPath(path) === '') return cause;
  return `${cause} Only a batch of Telegraf may have up to ${MAX_BATCH_BYTES} bytes and ${MAX_VALUES} values. Send less at once: in Telegraf, lower metric_batch_size.`;
}

export function tooLarge(path = ''): DecodeResult {
  const dropped = [{ code: 'too_large', message: explainSizeLimit(path) }] as const;
  return { source: undefined, readings: [], devices: [], dropped };
}
