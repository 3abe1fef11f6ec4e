/** Turns the names that sensors send, in any script, into device ids and metric names, which are ASCII. */
import { createHash } from 'node:crypto';
import { HASH_LENGTH, hashOf } from '../../../core/identity/name-hash.ts';

const DEVICE_ID = { forbidden: /[^A-Za-z0-9:._-]/gu, maxLength: 128 };
const METRIC_NAME = { forbidden: /[^A-Za-z0-9._-]/gu, maxLength: 64 };
const NOT_ASCII = /\P{ASCII}/u;

/** Whether an id loses letters of the name, so that it needs a hash to stay distinct, and a label to be read. */
export const isOutsideAscii = (text: string): boolean => NOT_ASCII.test(text);

/** The id without a hash, if it can do without. Different names may give the same one. */
export const toPlainDeviceId = (text: string): string => sanitize(text, DEVICE_ID, false);
export const toPlainMetricName = (text: string): string => sanitize(text, METRIC_NAME, false);

export const toHashedDeviceId = (plainId: string, origin: string): string => withHash(plainId, origin, DEVICE_ID);

export function toMetricName(text: string, needsHash = false): string {
  return sanitize(text, METRIC_NAME, needsHash || isOutsideAscii(text));
}

/** A fixed-length stand-in for untrusted text that is only compared. */
export function fingerprint(text: string | Uint8Array): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 24);
}

/** Replaces forbidden characters with `-`. A name that must be cut as well gets a hash, to keep it distinct. */
function sanitize(text: string, format: typeof DEVICE_ID, needsHash: boolean): string {
  const name = text.replace(format.forbidden, '-');
  if (!needsHash && name.length <= format.maxLength && /^[A-Za-z0-9]/.test(name)) return name;
  return withHash(name, fingerprint(text), format);
}

function withHash(name: string, origin: string, { maxLength }: typeof DEVICE_ID): string {
  const stem = name.replace(/^[^A-Za-z0-9]+/, '').slice(0, maxLength - HASH_LENGTH - 1);
  return stem === '' ? hashOf(origin) : `${stem}-${hashOf(origin)}`;
}
