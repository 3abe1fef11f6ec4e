import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { describeAuthError } from './auth-errors.ts';

interface AuthFormProps {
  readonly title: string;
  /** Label of the submit button; undefined for none. */
  readonly action: string | undefined;
  readonly submit: (data: FormData) => Promise<void>;
  /** Error messages by problem code. */
  readonly messages?: Readonly<Record<string, string>>;
  /** An initial error message, shown until a submission fails with another. */
  readonly problem?: string | undefined;
  readonly children: ComponentChildren;
}

export function AuthForm({ title, action, submit, messages = {}, problem, children }: AuthFormProps) {
  const [failure, setFailure] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  const element = useRef<HTMLFormElement>(null);
  // `autofocus` works only once per document, and these forms replace each other.
  useLayoutEffect(() => element.current?.querySelector('input')?.focus(), []);
  const attempt = async (form: HTMLFormElement): Promise<void> => {
    setBusy(true);
    try {
      await submit(new FormData(form));
      setFailure(undefined);
    } catch (error) {
      setFailure(describeAuthError(error, messages));
      form.querySelector<HTMLInputElement>('[autocomplete=current-password]')?.select();
    } finally {
      setBusy(false);
    }
  };
  return (
    <form
      ref={element}
      onSubmit={(event) => {
        event.preventDefault();
        void attempt(event.currentTarget);
      }}
    >
      <h1>{title}</h1>
      <AuthError text={failure ?? problem} />
      {children}
      {action !== undefined && (
        <button class="btn main" disabled={isBusy}>
          {action}
        </button>
      )}
    </form>
  );
}

export function AuthError({ text }: { readonly text: string | undefined }) {
  if (text === undefined) return null;
  return (
    <p class="problem" role="alert">
      <Icon name="cross" />
      <span>{text}</span>
    </p>
  );
}
