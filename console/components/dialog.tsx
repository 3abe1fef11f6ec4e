import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { texts } from '../i18n/texts.ts';
import { Form } from './form.tsx';
import { useAction } from './use-action.ts';

interface DialogProps {
  readonly title: string;
  readonly hint?: string;
  readonly submitLabel: string;
  readonly isSubmitDisabled?: boolean;
  /** Label of the cancel button; null hides the button. */
  readonly cancelLabel?: string | null;
  /** An additional button, such as Delete. */
  readonly secondaryAction?: { readonly text: string; readonly onSubmit: () => Promise<void> } | undefined;
  /** If this throws, the dialog stays open with its input and shows the error. */
  readonly onSubmit: (form: FormData) => Promise<void> | void;
  /** Turns an error into the message at the foot of the form. */
  readonly describeError?: (error: unknown) => string;
  readonly onClose: () => void;
  readonly children?: ComponentChildren;
}

/** A modal form. It closes after a successful submit or on cancel, and then calls `onClose`, which must unmount it. */
export function Dialog(props: DialogProps) {
  const {
    title,
    hint,
    submitLabel,
    cancelLabel = texts.value.frame.cancel,
    secondaryAction,
    onSubmit,
    onClose,
  } = props;
  const id = useId();
  const element = useRef<HTMLDialogElement>(null);
  // Errors are shown inline because a toast would be hidden behind the modal.
  const { run, isBusy, error } = useAction(props.describeError);
  useEffect(() => element.current?.showModal(), []);
  const close = (): void => element.current?.close();
  const runAndClose = async (task: () => Promise<void> | void): Promise<void> => {
    if (await run(task)) close();
  };
  return (
    <dialog ref={element} class="dialog" aria-labelledby={id} onClose={onClose}>
      <Form onSubmit={(form) => runAndClose(() => onSubmit(form))}>
        <h2 id={id}>{title}</h2>
        {hint !== undefined && <p>{hint}</p>}
        {props.children}
        {error !== undefined && <p role="alert">{error}</p>}
        <div class="actions">
          {secondaryAction !== undefined && (
            <button
              type="button"
              class="btn"
              disabled={isBusy}
              onClick={() => void runAndClose(secondaryAction.onSubmit)}
            >
              {secondaryAction.text}
            </button>
          )}
          {cancelLabel !== null && (
            <button type="button" class="btn" onClick={close}>
              {cancelLabel}
            </button>
          )}
          <button class="btn main" disabled={isBusy || props.isSubmitDisabled}>
            {submitLabel}
          </button>
        </div>
      </Form>
    </dialog>
  );
}

interface ConfirmButtonProps extends Omit<DialogProps, 'onClose'> {
  readonly label: string;
  readonly class?: string;
  readonly 'aria-label'?: string;
}

/** A button that opens a `Dialog`, typically to confirm a destructive action. */
export function ConfirmButton({
  label,
  class: className = 'btn',
  'aria-label': ariaLabel,
  ...dialog
}: ConfirmButtonProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <button type="button" class={className} aria-label={ariaLabel} onClick={() => setOpen(true)}>
        {label}
      </button>
      {isOpen && <Dialog {...dialog} onClose={() => setOpen(false)} />}
    </>
  );
}
