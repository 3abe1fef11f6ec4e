import type { FastifySchemaCompiler } from 'fastify';
import type { z } from 'zod';
import { parseInput, rejectWith, type OperationError } from '../../../control/outcome.ts';

/** What does not fit its schema; the error handler answers it. */
export class InvalidInput extends Error {
  readonly refusal: OperationError;
  readonly part: string;

  constructor(refusal: OperationError, part: string) {
    super(refusal.detail);
    this.refusal = refusal;
    this.part = part;
  }
}

/** No store keeps text with the character 0. Answers where it stands, as a JSON pointer. */
function findZero(input: unknown): string | undefined {
  if (typeof input === 'string') return input.includes('\0') ? '' : undefined;
  if (typeof input !== 'object' || input === null) return undefined;
  for (const [name, value] of Object.entries(input)) {
    const below = findZero(name) === undefined ? findZero(value) : '';
    if (below !== undefined) return `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}${below}`;
  }
  return undefined;
}

/** Names members as all other ways do: by JSON pointers. */
export const validateByZod: FastifySchemaCompiler<z.ZodType> =
  ({ schema, httpPart = 'body' }) =>
  (input: unknown) => {
    const pointer = findZero(input);
    if (pointer !== undefined) {
      const detail = 'has a character that no text has';
      const { error } = rejectWith('schema-invalid', `${pointer.slice(1)} ${detail}`, [{ pointer, detail }]);
      return { error: new InvalidInput(error, httpPart) };
    }
    const parsed = parseInput(schema, input ?? (httpPart === 'body' ? undefined : {}));
    return parsed.ok ? { value: parsed.value } : { error: new InvalidInput(parsed.error, httpPart) };
  };

/** Replies are checked too: what the document does not promise does not leave. */
export const serializeByZod =
  ({ schema }: { schema: unknown }) =>
  (data: unknown): string =>
    JSON.stringify((schema as z.ZodType).parse(data));
