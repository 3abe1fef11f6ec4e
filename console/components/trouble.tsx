import { ApiError } from '../api/api-error.ts';
import { explain } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';

/** In place of what could not be loaded. */
export function LoadFailure({ error, reload }: { readonly error: unknown; readonly reload: () => void }) {
  const isMissing = error instanceof ApiError && error.status === 404;
  return (
    <div class="empty" role="alert">
      <p>{explain(error)}</p>
      {!isMissing && (
        <button class="btn" onClick={reload}>
          {texts.value.problem.tryAgain}
        </button>
      )}
    </div>
  );
}
