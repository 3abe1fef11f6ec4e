import { ApiError } from '../api/api-error.ts';
import { describeError } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';

/** Shows a loading error, with a retry button unless the resource does not exist. */
export function LoadFailure({ error, reload }: { readonly error: unknown; readonly reload: () => void }) {
  const isMissing = error instanceof ApiError && error.status === 404;
  return (
    <div class="empty" role="alert">
      <p>{describeError(error)}</p>
      {!isMissing && (
        <button class="btn" onClick={reload}>
          {texts.value.problem.tryAgain}
        </button>
      )}
    </div>
  );
}
