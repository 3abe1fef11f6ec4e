import type { z } from 'zod';
import type { OperationErrorCode } from '../contracts/operations/error-codes.ts';
import { boundingLists } from '../core/bounded-lists.ts';
import { successResult, failureResult, type Result } from '../core/result.ts';
import { pointerOf } from '../core/text/json-pointer.ts';
import { inputErrorMap } from './explain-input-issue.ts';

export const MAX_LISTED_ERRORS = 100;

export interface FieldError {
  /** JSON pointer (RFC 6901), such as `/tags/0`. */
  readonly pointer: string;
  /** The message without the field name, such as `north is not a number`. */
  readonly detail: string;
}

export interface OperationError {
  readonly code: OperationErrorCode;
  /** Human-readable sentence without a final full stop. */
  readonly detail: string;
  readonly errors?: readonly FieldError[];
  /** Id of the conflicting resource, if `detail` names one. */
  readonly about?: string;
  /** Signed token that continues a sign-in with the second factor. */
  readonly challenge?: string;
  readonly retryAfterS?: number;
}

/** An operation's result or its expected error. Unexpected errors are thrown. */
export type Outcome<T> = Result<T, OperationError>;

export function errorOutcome(
  code: OperationErrorCode,
  detail: string,
  errors?: readonly FieldError[],
): { readonly ok: false; readonly error: OperationError } {
  return failureResult({ code, detail, ...(errors !== undefined && { errors }) });
}

/** A validation error in one top-level input field. @param detail the message without the field name */
export const fieldErrorOutcome = (field: string, detail: string) =>
  errorOutcome('schema-invalid', `${field} ${detail}`, [{ pointer: `/${field}`, detail }]);

/** Validates input against a schema from contracts/operations, so that the API and the CLI report the same errors. */
export function parseInput<T extends z.ZodType>(schema: T, input: unknown): Outcome<z.output<T>> {
  const parsed = boundingLists(schema).safeParse(input, { error: inputErrorMap });
  if (parsed.success) return successResult(parsed.data);
  const errors = parsed.error.issues
    .slice(0, MAX_LISTED_ERRORS)
    .map(({ path, message }) => ({ pointer: pointerOf(path), detail: message }));
  return errorOutcome('schema-invalid', errors.map(describe).join('; '), errors);
}

function describe({ pointer, detail }: FieldError): string {
  if (pointer === '' && /^(is|has|must) /.test(detail)) return `the input ${detail}`;
  return `${pointer.slice(1).replaceAll('/', ' ')} ${detail}`.trim();
}
