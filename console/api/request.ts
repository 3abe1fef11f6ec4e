import type { z } from 'zod';
import { apiProblemSchema } from '../../contracts/api/problems.ts';
import { ignoringUnknownFields } from '../../core/unknown-fields.ts';
import { ApiError } from './api-error.ts';

export interface RequestOptions {
  readonly method?: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
  readonly body?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

export interface ApiResponse<T> {
  readonly data: T;
  readonly etag: string | null;
}

const REQUEST_TIMEOUT_MS = 20_000;

/**
 * Sends an unauthenticated request and validates the response against `schema`. Throws `ApiError` on HTTP and network
 * errors.
 */
export async function request<Schema extends z.ZodType>(
  schema: Schema,
  path: string,
  { method = 'GET', body, headers, signal, timeoutMs = REQUEST_TIMEOUT_MS }: RequestOptions = {},
): Promise<ApiResponse<z.output<Schema>>> {
  const deadline = AbortSignal.timeout(timeoutMs);
  let response: Response;
  try {
    response = await fetch(path, {
      method,
      headers: { ...headers, ...(body !== undefined && { 'content-type': 'application/json' }) },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]),
      redirect: 'error',
    });
  } catch (error) {
    if (signal?.aborted === true) throw error;
    throw new ApiError(undefined);
  }
  if (!response.ok) throw new ApiError(await problemOf(response));
  const content: unknown = response.status === 204 ? undefined : await response.json();
  return { data: ignoringUnknownFields(schema).parse(content), etag: response.headers.get('etag') };
}

async function problemOf(response: Response): Promise<ApiError['problem']> {
  const { status, statusText } = response;
  const parsed = apiProblemSchema.safeParse(await response.json().catch(() => undefined));
  return parsed.success ? parsed.data : { type: 'about:blank', title: statusText, status, code: `http-${status}` };
}
