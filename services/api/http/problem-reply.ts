import type { FastifyReply } from 'fastify';
import { OPERATION_ERROR_STATUS } from '../../../contracts/operations/error-codes.ts';
import type { ApiProblem } from '../../../contracts/api/problems.ts';
import type { OperationError } from '../../../control/outcome.ts';

/** The title depends only on the code; specifics go in `detail`. */
const titleOf = (code: string): string => `${code.charAt(0).toUpperCase()}${code.slice(1).replaceAll('-', ' ')}`;

export function problemOf(
  status: number,
  code: string,
  more: Partial<Omit<ApiProblem, 'status' | 'code'>> = {},
): ApiProblem {
  return { type: `urn:telltale:problem:${code}`, title: titleOf(code), status, code, ...more };
}

export async function sendProblem(reply: FastifyReply, problem: ApiProblem): Promise<FastifyReply> {
  if (problem.status === 401) void reply.header('www-authenticate', 'Bearer');
  if (problem.retry_after_s !== undefined) void reply.header('retry-after', String(Math.ceil(problem.retry_after_s)));
  return await reply
    .status(problem.status)
    .header('cache-control', 'no-store')
    .type('application/problem+json')
    .serializer(JSON.stringify)
    .send(problem);
}

export async function sendOperationError(reply: FastifyReply, error: OperationError): Promise<FastifyReply> {
  const { code, detail, errors, challenge, retryAfterS } = error;
  return await sendProblem(
    reply,
    problemOf(OPERATION_ERROR_STATUS[code], code, {
      detail,
      ...(errors !== undefined && { errors: [...errors] }),
      ...(challenge !== undefined && { challenge }),
      ...(retryAfterS !== undefined && { retry_after_s: retryAfterS }),
    }),
  );
}
