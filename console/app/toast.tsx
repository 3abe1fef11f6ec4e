import { signal } from '@preact/signals';
import { ApiError } from '../api/api-error.ts';
import { texts } from '../i18n/texts.ts';

interface Toast {
  readonly text: string;
  /** The way back. */
  readonly undo?: (() => void) | undefined;
}

const shown = signal<Toast | undefined>(undefined);
const SHOWN_MS = 8000;
let timer: ReturnType<typeof setTimeout> | undefined;

export function tell(text: string, undo?: () => void): void {
  clearTimeout(timer);
  shown.value = { text, undo };
  timer = setTimeout(() => (shown.value = undefined), SHOWN_MS);
}

export function explain(error: unknown): string {
  const t = texts.value.problem;
  if (!(error instanceof ApiError)) return t.failed(error instanceof Error ? error.message : String(error));
  if (error.problem === undefined) return t.unreachable;
  if (error.problem.code === 'reauthentication-needed') return texts.value.profile.signInAgain;
  if (error.status === 404) return t.notFound;
  return error.status === 403 ? t.notAllowed : t.failed(error.message);
}

/** What a person did has not worked, and does not show any longer. */
export function tellFailure(error: unknown): void {
  tell(explain(error));
}

export function Toasts() {
  const toast = shown.value;
  return (
    <div role="status" class="toasts">
      {toast !== undefined && (
        <div class="toast">
          {toast.text}
          {toast.undo !== undefined && (
            <button
              class="btn"
              onClick={() => {
                shown.value = undefined;
                toast.undo?.();
              }}
            >
              {texts.value.alert.undo}
            </button>
          )}
        </div>
      )}
    </div>
  );
}
