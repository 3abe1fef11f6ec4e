import { useEffect, useState } from 'preact/hooks';
import { currentUrl, updateQueryParams } from '../../app/router.ts';
import { texts } from '../../i18n/texts.ts';

export const LOG_PAGE_SIZE = 100;
/** Removes the position in either log from an address. */
export const FIRST_LOG_PAGE = { before: undefined, after: undefined };

export const queryParam = (name: string): string | undefined => currentUrl.value.searchParams.get(name) ?? undefined;

/** The logs know a user as `operator:ana`, but show only `ana`. Telltale's own changes are by `system`. */
export function actorParam(name: string): string | undefined {
  const text = queryParam(name);
  return text === undefined || text === 'system' || text.includes(':') ? text : `operator:${text}`;
}

/** A text filter whose value is stored in the URL's query. */
export function LogFilter({ name, label }: { readonly name: string; readonly label: string }) {
  const applied = queryParam(name) ?? '';
  const [text, setText] = useState(applied);
  useEffect(() => setText(applied), [applied]);
  return (
    <input
      class="input"
      aria-label={label}
      placeholder={label}
      value={text}
      onInput={(event) => setText(event.currentTarget.value)}
      onChange={(event) => updateQueryParams({ ...FIRST_LOG_PAGE, [name]: event.currentTarget.value.trim() })}
    />
  );
}

interface OlderButtonProps {
  readonly param: keyof typeof FIRST_LOG_PAGE;
  readonly next: string | null | undefined;
}

export function OlderButton({ param, next }: OlderButtonProps) {
  if (typeof next !== 'string') return null;
  return (
    <div class="body">
      <button class="btn" onClick={() => updateQueryParams({ [param]: next })}>
        {texts.value.security.older}
      </button>
    </div>
  );
}
