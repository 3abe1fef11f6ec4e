import { signal } from '@preact/signals';
import { changeWarnings } from '../api/api.ts';
import { ApiError } from '../api/api-error.ts';
import { currentUser } from '../api/session.ts';
import { publicDrillTexts } from '../i18n/public-drill.ts';
import { texts } from '../i18n/texts.ts';

interface Toast {
  readonly text: string;
  /** If set, the toast shows an Undo button that calls this function. */
  readonly undo?: (() => void) | undefined;
}

const currentToast = signal<Toast | undefined>(undefined);
const TOAST_DURATION_MS = 8000;
let timer: ReturnType<typeof setTimeout> | undefined;

export function showToast(text: string, undo?: () => void): void {
  clearTimeout(timer);
  currentToast.value = { text, undo };
  timer = setTimeout(() => (currentToast.value = undefined), TOAST_DURATION_MS);
}

/** For a view in which an earlier toast would seem to be about something else. An offer to undo stays. */
export function dismissPlainToast(): void {
  if (currentToast.peek()?.undo === undefined) currentToast.value = undefined;
}

export function describeError(error: unknown): string {
  const t = texts.value.problem;
  if (!(error instanceof ApiError)) return t.failed(error instanceof Error ? error.message : String(error));
  if (error.problem === undefined) return t.unreachable;
  if (error.problem.code === 'reauthentication-needed') return texts.value.profile.signInAgain;
  if (error.problem.code === 'drill-at-night') return texts.value.drills.nightRejected(texts.value.drills.atNight);
  if (error.problem.code === 'drill-running') return publicDrillTexts.value.alreadyRunning;
  if (error.problem.code === 'earthquake-active') return publicDrillTexts.value.earthquakeActive;
  if (error.status === 404) return t.notFound;
  return error.status === 403 ? t.notAllowed : t.failed(error.message);
}

let errorToast: Toast | undefined;

export function showErrorToast(error: unknown): void {
  showToast(describeError(error));
  errorToast = currentToast.peek();
}

export function Toasts() {
  const toast = currentToast.value;
  return (
    <div role="status" class="toasts">
      {currentUser.value && changeWarnings.value.length > 0 && (
        <div class="toast warning">
          <div>
            {changeWarnings.value.map((warning) => (
              <p key={warning}>{warning}</p>
            ))}
          </div>
          <button class="btn" onClick={() => (changeWarnings.value = [])}>
            {texts.value.devices.close}
          </button>
        </div>
      )}
      {toast !== undefined && (
        <div class="toast">
          {toast.text}
          {toast.undo !== undefined && (
            <button
              class="btn"
              onClick={() => {
                currentToast.value = undefined;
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

/** Wraps an action so that its error is shown in a toast instead of being thrown. */
export function withErrorToast<Args extends unknown[]>(
  action: (...args: Args) => Promise<void> | void,
): (...args: Args) => Promise<void> {
  return async (...args) => {
    // The error of an earlier attempt would seem to belong to this one.
    if (currentToast.peek() === errorToast) currentToast.value = undefined;
    try {
      await action(...args);
    } catch (error) {
      showErrorToast(error);
    }
  };
}
