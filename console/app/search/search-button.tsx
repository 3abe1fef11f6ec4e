import { signal } from '@preact/signals';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Icon } from '../../components/icon.tsx';
import { texts } from '../../i18n/texts.ts';
import { lazy } from '../lazy.tsx';
import './search-button.css';

/** What is typed while the panel's code loads. */
const earlyText = signal('');

const SearchPanel = lazy(
  async () => (await import('./search-panel.tsx')).SearchPanel,
  () => (
    <input
      class="input"
      autocomplete="off"
      aria-label={texts.value.frame.search}
      onInput={(event) => (earlyText.value = event.currentTarget.value)}
    />
  ),
);

const IS_APPLE = /Mac|iPhone|iPad/.test(navigator.userAgent);

const isShortcut = (event: KeyboardEvent): boolean =>
  (event.ctrlKey || event.metaKey) && !event.shiftKey && !event.altKey && event.key.toLowerCase() === 'k';

/** Opens the search for devices, sites and pages. It looks like a field where the header has room for one. */
export function SearchButton() {
  // Each opening has its own dialog, because one that has closed reports it a frame later, possibly after the next opening.
  const [openCount, setOpenCount] = useState(0);
  const [lastClosed, setLastClosed] = useState(0);
  const open = (): void => {
    earlyText.value = '';
    setOpenCount((count) => count + 1);
  };
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      if (!isShortcut(event)) return;
      event.preventDefault();
      // Leaving the page would discard the input of an open dialog.
      if (document.querySelector('dialog:modal') === null) open();
    };
    addEventListener('keydown', onKeyDown);
    return () => removeEventListener('keydown', onKeyDown);
  }, []);
  return (
    <>
      <button
        class="search-button"
        aria-haspopup="dialog"
        aria-keyshortcuts="Control+K Meta+K"
        data-shortcut={IS_APPLE ? '⌘ K' : 'Ctrl K'}
        onPointerEnter={SearchPanel.preload}
        onClick={open}
      >
        <Icon name="search" />
        <span>{texts.value.frame.search}</span>
      </button>
      {openCount > lastClosed && <SearchDialog key={openCount} onClose={() => setLastClosed(openCount)} />}
    </>
  );
}

function SearchDialog({ onClose }: { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = (): void => dialog.current?.close();
  // A click on the backdrop has the dialog as its target.
  const closeFromBackdrop = (event: MouseEvent): void => {
    if (event.target === dialog.current) close();
  };
  return (
    <dialog
      ref={dialog}
      class="dialog search-dialog"
      aria-label={texts.value.frame.search}
      onClose={onClose}
      onClick={closeFromBackdrop}
    >
      <SearchPanel initialText={earlyText.value} close={close} />
    </dialog>
  );
}
