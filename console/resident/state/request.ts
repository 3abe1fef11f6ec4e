const TIMEOUT_MS = 10_000;

export type Answer<T> =
  | { readonly ok: true; readonly data: T; readonly serverMs: number; readonly headers: Headers }
  /** `status` is 0 without an answer. */
  | { readonly ok: false; readonly status: number; readonly code?: string | undefined };

/** A GET, or with a body a POST. Replies are not validated, because the schemas would triple the page's size. */
export async function request<T>(path: string, body?: object): Promise<Answer<T>> {
  const post = body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), TIMEOUT_MS);
  try {
    const response = await fetch(path, { cache: 'no-cache', signal: abort.signal, ...post });
    const data: unknown = response.status === 204 ? null : await response.json();
    if (!response.ok) return { ok: false, status: response.status, code: (data as { code?: string }).code };
    const { headers } = response;
    return { ok: true, data: data as T, serverMs: Date.parse(headers.get('date') ?? ''), headers };
  } catch {
    return { ok: false, status: 0 };
  } finally {
    clearTimeout(timer);
  }
}
