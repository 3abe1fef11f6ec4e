import type { FastifySchemaCompiler } from 'fastify';
import type { z } from 'zod';
import { parseInput, rejectWith, type OperationError } from '../../../control/outcome.ts';

/** A request that fails schema validation; the error handler sends the response. */
export class InvalidInput extends Error {
  readonly reason: OperationError;
  readonly part: string;

  constructor(reason: OperationError, part: string) {
    super(reason.detail);
    this.reason = reason;
    this.part = part;
  }
}

/** Returns the JSON pointer of the first string that contains NUL, which PostgreSQL cannot store. */
function findNulCharacter(input: unknown): string | undefined {
  if (typeof input === 'string') return input.includes('\0') ? '' : undefined;
  if (typeof input !== 'object' || input === null) return undefined;
  for (const [name, value] of Object.entries(input)) {
    const below = findNulCharacter(name) === undefined ? findNulCharacter(value) : '';
    if (below !== undefined) return `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}${below}`;
  }
  return undefined;
}

/** Validates a request part with zod and locates errors by JSON pointer. */
export const validateByZod: FastifySchemaCompiler<z.ZodType> =
  ({ schema, httpPart = 'body' }) =>
  (input: unknown) => {
    const pointer = findNulCharacter(input);
    if (pointer !== undefined) {
      const detail = 'must not contain a NUL character';
      const { error } = rejectWith('schema-invalid', `${pointer.slice(1)} ${detail}`, [{ pointer, detail }]);
      return { error: new InvalidInput(error, httpPart) };
    }
    const parsed = parseInput(schema, input ?? (httpPart === 'body' ? undefined : {}));
    return parsed.ok ? { value: parsed.value } : { error: new InvalidInput(parsed.error, httpPart) };
  };

/** Responses are validated too, so that undocumented fields are never sent. */
export const serializeByZod =
  ({ schema }: { schema: unknown }) =>
  (data: unknown): string =>
    JSON.stringify((schema as z.ZodType).parse(data));
