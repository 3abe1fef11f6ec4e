import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { describeError } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';

interface DialogProps {
  readonly title: string;
  /** Explanatory text below the title. */
  readonly hint?: string;
  /** Label of the submit button. */
  readonly submitLabel: string;
  /** Label of the cancel button; null hides the button. */
  readonly cancelLabel?: string | null;
  /** An additional button, such as Delete. */
  readonly secondaryAction?: { readonly text: string; readonly onSubmit: () => Promise<void> } | undefined;
  /** If this throws, the dialog stays open with its input and shows the error. */
  readonly onSubmit: (given: FormData) => Promise<void> | void;
  readonly closed: () => void;
  /** The form fields. */
  readonly children?: ComponentChildren;
}

/** A modal form. It closes after a successful submit or on cancel, and then calls `onClose`, which must unmount it. */
export function Dialog(props: DialogProps) {
  const {
    title,
    hint,
    submitLabel: action,
    cancelLabel: keep = texts.value.frame.cancel,
    secondaryAction: other,
    onSubmit: run,
    closed,
    children,
  } = props;
  const id = useId();
  const own = useRef<HTMLDialogElement>(null);
  /** Errors are shown inline because a toast would be hidden behind the modal. */
  const [failure, setFailure] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  useEffect(() => own.current?.showModal(), []);
  const close = (): void => own.current?.close();
  const attempt = async (what: () => Promise<void> | void): Promise<void> => {
    setBusy(true);
    try {
      await what();
      close();
    } catch (error) {
      setFailure(describeError(error));
      setBusy(false);
    }
  };
  return (
    <dialog ref={own} class="dialog" aria-labelledby={id} onClose={closed}>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          const given = new FormData(event.currentTarget);
          if (!isBusy) void attempt(() => run(given));
        }}
      >
        <h2 id={id}>{title}</h2>
        {hint !== undefined && <p>{hint}</p>}
        {children}
        {failure !== undefined && <p role="alert">{failure}</p>}
        <div class="do">
          {other !== undefined && (
            <button type="button" class="btn" disabled={isBusy} onClick={() => void attempt(other.onSubmit)}>
              {other.text}
            </button>
          )}
          {keep !== null && (
            <button type="button" class="btn" onClick={close}>
              {keep}
            </button>
          )}
          <button class="btn main" disabled={isBusy}>
            {action}
          </button>
        </div>
      </form>
    </dialog>
  );
}
