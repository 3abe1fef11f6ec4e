import { ApiError } from './api-error.ts';
import { getAccessToken } from './session.ts';

/** Sends an authenticated GET and returns the raw response body, for downloads. */
export async function fetchApiText(path: string): Promise<string> {
  const response = await fetch(path, { headers: { authorization: `Bearer ${await getAccessToken()}` } });
  if (response.ok) return await response.text();
  const { status, statusText: title } = response;
  throw new ApiError({ type: 'about:blank', title, status, code: `http-${status}` });
}
