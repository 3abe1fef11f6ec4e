import { useRef, useState } from 'preact/hooks';
import { texts } from '../i18n/texts.ts';
import { Icon } from './icon.tsx';

const COPIED_FEEDBACK_MS = 2000;

/** The Clipboard API needs a secure context. The fallback leaves the text selected, so it can also be copied manually. */
async function copyContents(element: HTMLElement): Promise<boolean> {
  if (isSecureContext) {
    await navigator.clipboard.writeText(element.textContent);
    return true;
  }
  getSelection()?.selectAllChildren(element);
  // oxlint-disable-next-line typescript/no-deprecated -- the only way to copy over plain HTTP
  return document.execCommand('copy');
}

interface CopyableCodeProps {
  readonly text: string;
  /** Copying is the next step, so its button is the page's main one. */
  readonly isMain?: boolean;
}

export function CopyableCode({ text, isMain = false }: CopyableCodeProps) {
  const t = texts.value.devices;
  const [isCopied, setCopied] = useState(false);
  const code = useRef<HTMLElement>(null);
  const copy = async (): Promise<void> => {
    setCopied(code.current !== null && (await copyContents(code.current)));
    setTimeout(() => setCopied(false), COPIED_FEEDBACK_MS);
  };
  const label = isCopied ? t.copied : t.copy;
  return (
    <div class={isMain ? 'command with-main' : 'command'}>
      <code ref={code}>{text}</code>
      <button
        type="button"
        class={isMain ? 'btn main' : 'btn bare square'}
        aria-label={label}
        onClick={() => void copy().catch(() => undefined)}
      >
        <Icon name={isCopied ? 'check' : 'copy'} />
        {isMain && label}
      </button>
    </div>
  );
}
