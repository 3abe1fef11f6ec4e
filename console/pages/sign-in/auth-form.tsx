import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { useAction } from '../../components/use-action.ts';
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
  readonly children?: ComponentChildren;
}

export function AuthForm({ title, action, submit, messages = {}, problem, children }: AuthFormProps) {
  const { run, isBusy, error } = useAction((failure) => describeAuthError(failure, messages));
  const element = useRef<HTMLFormElement>(null);
  // `autofocus` works only once per document, and these forms replace each other.
  useLayoutEffect(() => element.current?.querySelector('input')?.focus(), []);
  const attempt = async (form: HTMLFormElement): Promise<void> => {
    const hasSucceeded = await run(() => submit(new FormData(form)));
    if (!hasSucceeded) form.querySelector<HTMLInputElement>('[autocomplete=current-password]')?.select();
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
      <AuthError text={error ?? problem} />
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
