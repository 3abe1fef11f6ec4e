import { ApiError } from '../../api/api-error.ts';
import { currentUrl } from '../../app/router.ts';
import { describeError } from '../../app/toast.tsx';
import { texts } from '../../i18n/texts.ts';

/** @param messages error texts by problem code, whose meaning depends on the form */
export function describeAuthError(error: unknown, messages: Readonly<Record<string, string>>): string {
  if (!(error instanceof ApiError) || error.problem === undefined) return describeError(error);
  const { code, retry_after_s: retryAfterS, detail } = error.problem;
  if (error.status === 429) return texts.value.signIn.tooMany(Math.ceil(retryAfterS ?? 60));
  return messages[code] ?? detail ?? describeError(error);
}

/** Explains the `?refused=` with which the API redirects after a failed single sign-on. */
export function describeSsoError(): string | undefined {
  const reason = currentUrl.value.searchParams.get('refused');
  return Object.entries(texts.value.signIn.ssoErrors).find(([code]) => code === reason)?.[1];
}
