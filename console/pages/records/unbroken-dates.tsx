import { toChildArray, type ComponentChild, type RenderableProps } from 'preact';

const DATE = /(\d{4}-\d{2}-\d{2})/;

/** Keeps lines from breaking at the hyphens of a date. Unlike a non-breaking hyphen, this leaves the text searchable. */
export function UnbrokenDates({ children }: RenderableProps<object>) {
  const parts = toChildArray(children).flatMap<ComponentChild>((child) =>
    typeof child === 'string' ? child.split(DATE) : [child],
  );
  return (
    <>
      {parts.map((part, index) =>
        typeof part === 'string' && DATE.test(part) ? (
          <span key={index} class="nowrap">
            {part}
          </span>
        ) : (
          part
        ),
      )}
    </>
  );
}
