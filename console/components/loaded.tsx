import type { ComponentChildren } from 'preact';
import type { Resource } from '../api/use-resource.ts';
import { texts } from '../i18n/texts.ts';
import { LoadFailure } from './trouble.tsx';

interface LoadedProps<T> {
  readonly from: Pick<Resource<T>, 'data' | 'error' | 'reload'>;
  readonly children: (data: T) => ComponentChildren;
}

/** What a page has asked for, once it is there; before that a word that it comes, or why it does not. */
export function Loaded<T>({ from: { data, error, reload }, children }: LoadedProps<T>) {
  const found = data.value;
  if (found !== undefined) return <>{children(found)}</>;
  if (error.value !== undefined) return <LoadFailure error={error.value} reload={reload} />;
  return (
    <p class="loading" aria-busy="true">
      {texts.value.problem.loading}
    </p>
  );
}

interface ListedProps<Item, T extends { readonly items: readonly Item[] }> extends Pick<LoadedProps<T>, 'from'> {
  /** In place of a list of nothing. */
  readonly empty: ComponentChildren;
  readonly children: (items: T['items']) => ComponentChildren;
}

/** A table or a list in each of its states. */
export function Listed<Item, T extends { readonly items: readonly Item[] }>({
  from,
  empty,
  children,
}: ListedProps<Item, T>) {
  return <Loaded from={from}>{({ items }) => (items.length === 0 ? empty : children(items))}</Loaded>;
}

/** In place of a page whose subject is on its way, or did not come. */
export function WaitingPage({ error, reload }: { readonly error: unknown; readonly reload: () => void }) {
  return (
    <main id="main" class="page" tabIndex={-1} aria-busy={error === undefined} aria-label={texts.value.problem.loading}>
      {error !== undefined && <LoadFailure error={error} reload={reload} />}
    </main>
  );
}

interface EmptyProps {
  readonly title: string;
  readonly hint?: string | undefined;
  /** The one next step. */
  readonly children?: ComponentChildren;
}

/** What it means that nothing is here. */
export function Empty({ title, hint, children }: EmptyProps) {
  return (
    <div class="empty">
      <h2>{title}</h2>
      {hint !== undefined && <p>{hint}</p>}
      {children}
    </div>
  );
}
