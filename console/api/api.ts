import { signal } from '@preact/signals';
import type { AccessPolicy, Endpoint } from '../../contracts/api/endpoint.ts';
import { ApiError } from './api-error.ts';
import { request, type ApiResponse, type ReplyOf, type RequestInput } from './request.ts';
import { getAccessToken, discardAccessToken, missingCredential, type MissingCredential } from './session.ts';
import { urlOf, type UrlInput } from './url.ts';

/** An endpoint that needs a signed-in user and responds with JSON, or with no content. */
export type JsonEndpoint = Endpoint<AccessPolicy> & { readonly type?: never };

/** Makes the input an optional argument if it has no required field. */
export type InputArgument<Input> = object extends Input ? [input?: Input] : [input: Input];

/** The warnings of the latest change that can leave values unwatched. `Toasts` shows them until they are dismissed. */
export const changeWarnings = signal<readonly string[]>([]);

/**
 * Sends an authenticated request and returns the body with its ETag. After a 401, retries once with a new access token.
 */
export async function callApiWithEtag<Declared extends JsonEndpoint>(
  endpoint: Declared,
  input: NoInfer<RequestInput<Declared>>,
): Promise<ApiResponse<ReplyOf<Declared>>> {
  const attempt = async (): Promise<ApiResponse<ReplyOf<Declared>>> => {
    const authorization = `Bearer ${await getAccessToken()}`;
    try {
      const response = await request(endpoint, input, authorization);
      const reply: unknown = response.data;
      if (endpoint.warns) changeWarnings.value = (reply as { readonly warnings?: string[] }).warnings ?? [];
      return response;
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

export async function callApi<Declared extends JsonEndpoint>(
  endpoint: Declared,
  ...[input]: InputArgument<RequestInput<Declared>>
): Promise<ReplyOf<Declared>> {
  return (await callApiWithEtag(endpoint, (input ?? {}) as RequestInput<Declared>)).data;
}

/** Returns the body of a GET endpoint as it was sent, for saving it as a file. */
export async function fetchApiText<Declared extends Endpoint<AccessPolicy>>(
  endpoint: Declared,
  input: NoInfer<UrlInput<Declared>>,
): Promise<string> {
  const headers = { authorization: `Bearer ${await getAccessToken()}` };
  const response = await fetch(urlOf(endpoint, input), { headers });
  if (response.ok) return await response.text();
  const { status, statusText: title } = response;
  throw new ApiError({ type: 'about:blank', title, status, code: `http-${status}` });
}
