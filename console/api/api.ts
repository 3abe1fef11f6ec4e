import type { z } from 'zod';
import { ApiError } from './api-error.ts';
import { request, type ApiResponse, type RequestOptions } from './request.ts';
import { getAccessToken, discardAccessToken, missingCredential, type MissingCredential } from './session.ts';

/**
 * Sends an authenticated request and returns the body with its ETag. After a 401, retries once with a new access token.
 */
export async function callApiWithEtag<Schema extends z.ZodType>(
  schema: Schema,
  path: string,
  options: RequestOptions = {},
): Promise<ApiResponse<z.output<Schema>>> {
  const attempt = async (): Promise<ApiResponse<z.output<Schema>>> => {
    const authorization = `Bearer ${await getAccessToken()}`;
    try {
      return await request(schema, path, { ...options, headers: { ...options.headers, authorization } });
    } catch (error) {
      if (isMissingCredentialError(error)) missingCredential.value = error.problem.code;
      throw error;
    }
  };
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof ApiError) || error.status !== 401) throw error;
    discardAccessToken();
    return await attempt();
  }
}

function isMissingCredentialError(error: unknown): error is { readonly problem: { readonly code: MissingCredential } } {
  return error instanceof ApiError && ['password-missing', 'second-factor-missing'].includes(error.problem?.code ?? '');
}

export async function callApi<Schema extends z.ZodType>(
  schema: Schema,
  path: string,
  options?: RequestOptions,
): Promise<z.output<Schema>> {
  return (await callApiWithEtag(schema, path, options)).data;
}

type QueryValue = string | number | boolean | undefined | readonly string[];

/** Appends query parameters to a path, omitting undefined and empty values. */
export function withQuery(path: string, parameters: Readonly<Record<string, QueryValue>>): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(parameters)) {
    if (value === undefined || value === '') continue;
    for (const one of typeof value === 'object' ? value : [value]) query.append(name, String(one));
  }
  const text = query.toString();
  return text === '' ? path : `${path}?${text}`;
}

export async function fetchApiText(path: string): Promise<string> {
  const response = await fetch(path, { headers: { authorization: `Bearer ${await getAccessToken()}` } });
  if (response.ok) return await response.text();
  const { status, statusText: title } = response;
  throw new ApiError({ type: 'about:blank', title, status, code: `http-${status}` });
}
