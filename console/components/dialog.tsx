import type { ComponentChildren } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { explain } from '../app/toast.tsx';
import { texts } from '../i18n/texts.ts';

interface DialogProps {
  readonly title: string;
  /** What it is for, or what comes of it. */
  readonly hint?: string;
  /** What the button says that does it. */
  readonly action: string;
  /** What the button says that leaves all as it is; null where there is nothing to leave. */
  readonly keep?: string | null;
  /** Something else that can be done here. */
  readonly other?: { readonly text: string; readonly run: () => Promise<void> } | undefined;
  /** Fails when it cannot be done: the dialog says why, and what was typed stays. */
  readonly run: (given: FormData) => Promise<void> | void;
  readonly closed: () => void;
  /** Fields. */
  readonly children?: ComponentChildren;
}

/** Stands above the page until something is done or left; then `closed` takes it away. */
export function Dialog(props: DialogProps) {
  const { title, hint, action, keep = texts.value.frame.cancel, other, run, closed, children } = props;
  const id = useId();
  const own = useRef<HTMLDialogElement>(null);
  /** A message of the page would lie below. */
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
      setFailure(explain(error));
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
            <button type="button" class="btn" disabled={isBusy} onClick={() => void attempt(other.run)}>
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
