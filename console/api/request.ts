import type { z } from 'zod';
import type { DeepReadonly, Endpoint } from '../../contracts/api/endpoint.ts';
import { apiProblemSchema } from '../../contracts/api/problems.ts';
import { ignoringUnknownFields } from '../../core/unknown-fields.ts';
import { ApiError } from './api-error.ts';
import { urlOf, type UrlInput } from './url.ts';

export type BodyOf<Declared> = Declared extends { body: infer Schema } ? DeepReadonly<z.input<Schema>> : never;
export type ReplyOf<Declared> =
  | (Declared extends { reply: infer Schema } ? z.output<Schema> : undefined)
  | (Declared extends { otherReply: infer Schema } ? z.output<Schema> : never);

interface RequestOptions {
  readonly headers?: Readonly<Record<string, string>>;
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

export type RequestInput<Declared> = UrlInput<Declared> &
  (Declared extends { body: unknown } ? { readonly body: BodyOf<Declared> } : { readonly body?: never }) &
  RequestOptions;

export interface ApiResponse<T> {
  readonly data: T;
  readonly etag: string | null;
}

const REQUEST_TIMEOUT_MS = 20_000;

/** The latest pending change to each URL. */
const pendingChanges = new Map<
  string,
  { readonly content: string; readonly response: Promise<ApiResponse<unknown>> }
>();

/**
 * Sends a request, which is anonymous without `authorization`, and validates the response. Throws `ApiError` on HTTP and network errors.
 * A change that repeats a pending one, as after a double click, shares its response instead of being sent again.
 */
export async function request<Declared extends Endpoint>(
  endpoint: Declared,
  input: NoInfer<RequestInput<Declared>>,
  authorization?: string,
): Promise<ApiResponse<ReplyOf<Declared>>> {
  const { body, headers, signal }: RequestOptions & { body?: unknown } = input;
  if (endpoint.method === 'GET' || signal !== undefined) return await send(endpoint, input, authorization);
  const url = urlOf(endpoint, input);
  const content = JSON.stringify([endpoint.method, body, headers, authorization]);
  const earlier = pendingChanges.get(url);
  if (earlier?.content === content) return (await earlier.response) as ApiResponse<ReplyOf<Declared>>;
  const response = send(endpoint, input, authorization);
  pendingChanges.set(url, { content, response });
  try {
    return await response;
  } finally {
    if (pendingChanges.get(url)?.response === response) pendingChanges.delete(url);
  }
}

async function send<Declared extends Endpoint>(
  endpoint: Declared,
  input: NoInfer<RequestInput<Declared>>,
  authorization: string | undefined,
): Promise<ApiResponse<ReplyOf<Declared>>> {
  const { body, headers, signal, timeoutMs = REQUEST_TIMEOUT_MS }: RequestOptions & { body?: unknown } = input;
  const deadline = AbortSignal.timeout(timeoutMs);
  let response: Response;
  try {
    response = await fetch(urlOf(endpoint, input), {
      method: endpoint.method,
      headers: {
        ...headers,
        ...(endpoint.warns && { 'accept-language': document.documentElement.lang }),
        ...(authorization !== undefined && { authorization }),
        ...(body !== undefined && { 'content-type': 'application/json' }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
      signal: signal === undefined ? deadline : AbortSignal.any([signal, deadline]),
      redirect: 'error',
    });
  } catch (error) {
    if (signal?.aborted === true) throw error;
    throw new ApiError(undefined);
  }
  if (!response.ok) throw new ApiError(await problemOf(response));
  const schema = response.status === 200 ? (endpoint.otherReply ?? endpoint.reply) : endpoint.reply;
  const data: unknown = schema && ignoringUnknownFields(schema).parse(await response.json());
  return { data: data as ReplyOf<Declared>, etag: response.headers.get('etag') };
}

async function problemOf(response: Response): Promise<ApiError['problem']> {
  const { status, statusText } = response;
  const parsed = apiProblemSchema.safeParse(await response.json().catch(() => undefined));
  return parsed.success ? parsed.data : { type: 'about:blank', title: statusText, status, code: `http-${status}` };
}
