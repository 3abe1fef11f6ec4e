import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { decodeText } from '../../core/text/decode-text.ts';
import { CommandFailure } from '../lifecycle/command-failure.ts';

const REASONS = new Map([
  ['ENOENT', 'there is no such file'],
  ['ENOTDIR', 'there is no such file'],
  ['EISDIR', 'it is a folder, not a file'],
  ['EACCES', 'this user may not read it'],
  ['EPERM', 'this user may not read it'],
]);

/** Reads a user-supplied text file in any supported encoding. Use this for all files that users provide. */
export function readTextFile(path: string): string {
  const text = decodeText(readFileBytes(path));
  if (!text.ok) throw new CommandFailure(`${path} is ${text.error}`);
  return text.value;
}

export function readFileBytes(path: string): Uint8Array {
  const bytes = readBytes(path);
  if (bytes[0] !== 0x1f || bytes[1] !== 0x8b) return bytes;
  try {
    return gunzipSync(bytes);
  } catch {
    throw new CommandFailure(`${path} cannot be read: its gzip compression is damaged, or its end is missing`);
  }
}

function readBytes(path: string): Uint8Array {
  try {
    return readFileSync(path);
  } catch (error) {
    throw new CommandFailure(`${path} cannot be read: ${explainFileReadError(error)}`);
  }
}

export function explainFileReadError(error: unknown): string {
  const code = error instanceof Error && 'code' in error ? String(error.code) : '';
  return REASONS.get(code) ?? `the system refuses it (${code === '' ? String(error) : code})`;
}
