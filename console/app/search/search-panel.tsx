import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { searchTexts } from '../../i18n/search.ts';
import { MAX_TEXT_LENGTH } from '../../pages/devices/device-form.ts';
import { useSearchResults } from './use-search-results.ts';
import './search-panel.css';

/** Follows the ARIA combobox pattern. Its options are links, so the router treats them like any other. */
export function SearchPanel({ initialText, close }: { readonly initialText: string; readonly close: () => void }) {
  const t = searchTexts.value;
  const id = useId();
  const input = useRef<HTMLInputElement>(null);
  const [text, setText] = useState(initialText);
  const [chosenIndex, setChosenIndex] = useState(0);
  const { results, state } = useSearchResults(text.trim());
  const hasResults = results.length > 0;
  const activeIndex = Math.min(chosenIndex, results.length - 1);
  const activeId = `${id}-${activeIndex}`;
  useLayoutEffect(() => input.current?.focus(), []);
  useEffect(() => {
    document.getElementById(activeId)?.scrollIntoView({ block: 'nearest' });
  }, [activeId]);

  const move = (step: number): void => {
    if (hasResults) setChosenIndex((activeIndex + step + results.length) % results.length);
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    if (event.isComposing) return;
    if (event.key === 'ArrowDown') move(1);
    else if (event.key === 'ArrowUp') move(-1);
    else if (event.key === 'Enter') document.getElementById(activeId)?.click();
    else return;
    event.preventDefault();
  };

  return (
    <div class="search-panel">
      <div class="search-bar">
        <label class="search">
          <Icon name="search" />
          <input
            ref={input}
            class="input"
            role="combobox"
            autocomplete="off"
            autocapitalize="none"
            spellcheck={false}
            enterkeyhint="go"
            maxLength={MAX_TEXT_LENGTH}
            placeholder={t.label}
            aria-label={t.label}
            aria-autocomplete="list"
            aria-expanded={hasResults}
            aria-controls={`${id}-list`}
            aria-activedescendant={hasResults ? activeId : undefined}
            value={text}
            onInput={(event) => {
              setText(event.currentTarget.value);
              setChosenIndex(0);
            }}
            onKeyDown={onKeyDown}
          />
        </label>
        <button class="btn bare square" aria-label={t.close} onClick={close}>
          <Icon name="cross" />
        </button>
      </div>
      <div id={`${id}-list`} role="listbox" aria-label={t.results} hidden={!hasResults}>
        {results.map(({ href, icon, name, detail, run }, index) => (
          <a
            key={href}
            id={`${id}-${index}`}
            href={href}
            role="option"
            tabIndex={-1}
            aria-selected={index === activeIndex}
            onClick={(event) => {
              if (run !== undefined) event.preventDefault();
              run?.();
              close();
            }}
          >
            <Icon name={icon} />
            <span>{name}</span> <small>{detail}</small>
          </a>
        ))}
      </div>
      <p role="status">{state === 'complete' ? t.count(results.length) : t[state]}</p>
    </div>
  );
}
