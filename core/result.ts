/** Success or an expected failure, as returned by parsers and checks. Unexpected errors are thrown instead. */
export type Result<T, E> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: E };

export function successResult<T>(value: T): { readonly ok: true; readonly value: T } {
  return { ok: true, value };
}

export function failureResult<E>(error: E): { readonly ok: false; readonly error: E } {
  return { ok: false, error };
}
