import { successResult, failureResult, type Result } from '../result.ts';

const MAX_NAME_LENGTH = 100;
/** Control characters, line breaks and bidirectional overrides, which would corrupt the surrounding line. */
const FORBIDDEN_CHARACTERS = /[\p{Cc}\p{Zl}\p{Zp}\u202a-\u202e\u2066-\u2069]/u;

/**
 * Validates a device's display name (any script; empty for none) and normalises it to NFC, so that equal names compare
 * equal.
 */
export function parseDeviceName(text: string): Result<string, string> {
  const name = text.trim().normalize('NFC');
  if (FORBIDDEN_CHARACTERS.test(name))
    return failureResult('has control characters or a line break in it: leave them out');
  // U+FFFD means that a terminal or program decoded the name with the wrong encoding.
  if (name.includes('\ufffd'))
    return failureResult('has characters that were decoded wrongly: set the terminal to UTF-8');
  const length = Array.from(name).length;
  return length <= MAX_NAME_LENGTH
    ? successResult(name)
    : failureResult(`has ${length} characters, and ${MAX_NAME_LENGTH} is the most`);
}
