import { useEffect, useRef } from 'preact/hooks';
import { updateQueryParams } from '../app/router.ts';
import { Icon } from './icon.tsx';

const DEBOUNCE_MS = 250;

interface SearchProps {
  readonly text: string;
  readonly label: string;
  readonly hint: string;
}

export function SearchFilter({ text, label, hint }: SearchProps) {
  const timer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  useEffect(() => () => clearTimeout(timer.current), []);
  const search = (query: string): void => {
    clearTimeout(timer.current);
    timer.current = setTimeout(() => updateQueryParams({ text: query.trim(), pages: undefined }), DEBOUNCE_MS);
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
