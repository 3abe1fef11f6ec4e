import { useEffect, useRef } from 'preact/hooks';
import { setQuery } from '../app/router.ts';
import { Icon } from './icon.tsx';

const TYPED_MS = 250;

interface SearchProps {
  readonly text: string;
  readonly label: string;
  readonly hint: string;
}

/** Narrows the list below it, by `text` in the address. */
export function Search({ text, label, hint }: SearchProps) {
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  const search = (wanted: string): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => setQuery({ text: wanted.trim(), pages: undefined }), TYPED_MS);
  };
  return (
    <label class="search">
      <Icon name="search" />
      <input
        class="input"
        type="search"
        placeholder={hint}
        aria-label={label}
        defaultValue={text}
        onInput={(event) => search(event.currentTarget.value)}
      />
    </label>
  );
}
