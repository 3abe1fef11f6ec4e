import type { z } from 'zod';
import type { OperatorRefusalCode } from '../contracts/operations/operator-refusal.ts';
import { accept, reject, type Result } from '../core/result.ts';

/** One member of the input that is wrong. */
export interface MemberError {
  /** RFC 6901, such as `/tags/0`. */
  readonly pointer: string;
  /** What is said of it, without its name: `north is no number`. */
  readonly detail: string;
}

export interface Refusal {
  readonly code: OperatorRefusalCode;
  /** A sentence without its full stop, for people. */
  readonly detail: string;
  readonly errors?: readonly MemberError[];
  /** The id of what is in the way, where `detail` names one. */
  readonly about?: string;
  /** Proves what was right so far, for who has to say more. */
  readonly challenge?: string;
  /** When it may be tried again. */
  readonly retryAfterS?: number;
}

/** What was asked for, or why not. What nobody could expect is thrown. */
export type Outcome<T> = Result<T, Refusal>;

export function refuse(
  code: OperatorRefusalCode,
  detail: string,
  errors?: readonly MemberError[],
): { readonly ok: false; readonly error: Refusal } {
  return reject({ code, detail, ...(errors !== undefined && { errors }) });
}

/** Reads input by its schema in contracts/operations: every way refuses the same input for the same reason. */
export function parseInput<T extends z.ZodType>(schema: T, input: unknown): Outcome<z.output<T>> {
  const parsed = schema.safeParse(input);
  if (parsed.success) return accept(parsed.data);
  const errors = parsed.error.issues.map(({ path, message }) => ({ pointer: pointerOf(path), detail: message }));
  return refuse('schema-invalid', errors.map(describe).join('; '), errors);
}

function describe({ pointer, detail }: MemberError): string {
  return `${pointer.slice(1).replaceAll('/', ' ')} ${detail}`.trim();
}

function pointerOf(path: readonly PropertyKey[]): string {
  return path.map((name) => `/${String(name).replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
