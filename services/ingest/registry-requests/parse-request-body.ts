import type { z } from 'zod';
import { successResult, failureResult, type Result } from '../../../core/result.ts';
import { pointerOf } from '../../../core/text/json-pointer.ts';
import { rejectedOutcome, type RejectedOutcome } from '../outcome.ts';
import { explainInvalidJson, parseStrictJson } from '../parse-json.ts';

/** Parses and validates the JSON body of a registry request. */
export function parseRequestBody<T>(content: Uint8Array, schema: z.ZodType<T>): Result<T, RejectedOutcome> {
  const input = parseStrictJson(content);
  if (input === undefined) {
    return failureResult(rejectedOutcome('malformed-body', { detail: explainInvalidJson(content) }));
  }
  const parsed = schema.safeParse(input.json);
  if (parsed.success) return successResult(parsed.data);
  const errors = parsed.error.issues.map((issue) => ({ pointer: pointerOf(issue.path), detail: explain(issue) }));
  return failureResult(rejectedOutcome('schema-invalid', { errors }));
}

const TYPES: Readonly<Record<string, string>> = { string: 'a text', number: 'a number', int: 'a whole number' };

/** Rewords Zod's generic issues. Format issues already carry the schema's own message. */
function explain(issue: z.core.$ZodIssue): string {
  switch (issue.code) {
    case 'invalid_type':
      return `must be ${TYPES[issue.expected] ?? 'an object with the fields listed in docs/protocol.md'}`;
    case 'unrecognized_keys':
      return `this request has no ${issue.keys.map((key) => `"${key.slice(0, 32)}"`).join(', ')}: leave it out`;
    case 'too_big':
      return 'is too large';
    case 'too_small':
      return 'is too small';
    default:
      return issue.message;
  }
}
